import { defaultClusterSpec, STATE_VERSION } from "@waggle/swarm-state";
import type { Availability, Cluster, Node, SwarmStore } from "@waggle/swarm-state";
import { ControlError, precondition, throwAsControlError } from "../errors.ts";
import { type NewClusterSettings, validateNewCluster } from "../control/validate/cluster.ts";

/** Options of {@link initialiseCluster}. */
export interface InitialiseClusterOptions extends NewClusterSettings {
  /** The first manager. It must already be the only member of the Raft group. */
  readonly node: {
    readonly id: string;
    readonly raftId: number;
    /** Address of its transport: `host:port`. */
    readonly address: string;
    /** Default: unknown until the node's first session. */
    readonly hostname?: string | undefined;
    readonly availability: Availability;
  };
  /**
   * Returns a new id of 25 characters `[0-9a-z]`. It must not be predictable: join secrets are made
   * with it too.
   */
  readonly newId: () => string;
}

/**
 * Writes the first transaction of a swarm: the cluster object with its join secrets, and the first
 * manager's node.
 * @throws ControlError `failed-precondition` if the swarm already exists, and the errors of every
 *   write.
 */
export async function initialiseCluster(
  store: SwarmStore,
  { node, newId, spec = defaultClusterSpec(), addressPool, dataPathPort }: InitialiseClusterOptions,
): Promise<Cluster> {
  validateNewCluster({ spec, addressPool, dataPathPort });
  const id = newId();
  const joinSecrets = { worker: newId(), manager: newId() };
  await store
    .update((tx) => {
      if (tx.count("cluster") > 0) {
        throw precondition("the swarm is already initialised");
      }
      tx.create<Cluster>({
        kind: "cluster",
        id,
        spec,
        joinSecrets,
        stateVersion: STATE_VERSION,
        addressPool,
        dataPathPort,
      });
      tx.create<Node>({
        kind: "node",
        id: node.id,
        spec: { name: "", labels: {}, role: "manager", availability: node.availability },
        description: undefined,
        hostname: node.hostname,
        status: { state: "unknown", message: "", address: node.address },
        manager: { raftId: node.raftId, address: node.address, stateVersion: STATE_VERSION },
      });
    })
    .catch(throwAsControlError);
  const cluster = store.view().get("cluster", id);
  if (cluster === undefined) {
    throw new ControlError("unknown-outcome", "the cluster object was deleted again");
  }
  return cluster;
}
