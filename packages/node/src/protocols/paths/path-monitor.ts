import type { NodeCondition } from "@waggle/swarm-state";
import type { OverlayPath, UsedPaths } from "../../task-networks/overlay/used-paths.ts";
import { PATH_LOOKUPS_MAX, PATH_NODES_PER_ROUND, PATH_SUSPECTS_MAX } from "./limits.ts";

/** Rounds that must confirm a fault, without a success between them, before it is reported. */
const PATH_CONFIRMATIONS = 3;
/** Rounds between two diagnoses of a reported fault. */
const PATH_REDIAGNOSIS_ROUNDS = 6;

/**
 * - `blocked`: no packet of the network arrives.
 * - `mtu`: only small packets arrive.
 * - `unreachable`: the node's own port does not answer either.
 */
type PathFault = "blocked" | "mtu" | "unreachable";

/** The measurements of a path. A rejection means that its state is unknown. */
export interface PathProbes {
  /** The cheap check: whether the other node answers a full-size packet. */
  ping(path: OverlayPath): Promise<boolean>;
  /** Finds out what happens to the packets of this node. */
  diagnose(path: OverlayPath): Promise<PathFault | "open">;
}

export interface PathMonitorOptions {
  readonly paths: UsedPaths;
  readonly probes: PathProbes;
  readonly isAlive: (nodeId: string) => boolean;
  readonly random: () => number;
  /** The UDP ports that carry the networks. */
  readonly ports: { readonly plain: number; readonly encrypted: number };
}

interface Suspect {
  readonly path: OverlayPath;
  readonly fault: PathFault;
  readonly confirmations: number;
}

/** Decides which overlay paths to check, and which are faulty. Each round has a bounded cost. */
export class PathMonitor {
  readonly #options: PathMonitorOptions;
  /** By {@link tunnelOf}. */
  readonly #suspects = new Map<string, Suspect>();
  /** The nodes that the current pass has not visited. */
  #unvisited: string[] = [];
  #round = 0;

  constructor(options: PathMonitorOptions) {
    this.#options = options;
  }

  /** Checks the suspected paths and a few others, and resolves to the faults. Never rejects. */
  async runRound(): Promise<NodeCondition[]> {
    const { paths, isAlive } = this.#options;
    this.#round += 1;
    const due = new Map(this.#nextPaths().map((path) => [tunnelOf(path), path]));
    for (const [tunnel, { path }] of this.#suspects) {
      const used = paths.to(path.nodeId).filter((each) => tunnelOf(each) === tunnel);
      const current = used.find(({ networkId }) => networkId === path.networkId) ?? used[0];
      if (current !== undefined && isAlive(path.nodeId)) due.set(tunnel, current);
      else this.#suspects.delete(tunnel);
    }
    await Promise.allSettled(Array.from(due.values(), (path) => this.#check(path)));
    return [...this.#suspects.values()]
      .filter(({ confirmations }) => confirmations >= PATH_CONFIRMATIONS)
      .map((each) => ({
        kind: "path",
        subject: tunnelOf(each.path),
        message: this.#describe(each),
      }));
  }

  /** One network for each tunnel to the next nodes. The random order spreads the load. */
  #nextPaths(): OverlayPath[] {
    const { paths, isAlive, random } = this.#options;
    const takeAny = <T>(items: T[]): T[] => items.splice(Math.floor(random() * items.length), 1);
    if (this.#unvisited.length === 0) this.#unvisited = paths.nodeIds();
    const byNode: OverlayPath[][] = [];
    for (let count = 0; count < PATH_LOOKUPS_MAX && byNode.length < PATH_NODES_PER_ROUND; count++) {
      const [nodeId] = takeAny(this.#unvisited);
      if (nodeId === undefined) break;
      const used = isAlive(nodeId) ? paths.to(nodeId) : [];
      if (used.length > 0) byNode.push(used);
    }
    return byNode.flatMap((used) => [
      ...takeAny(used.filter(({ isEncrypted }) => isEncrypted)),
      ...takeAny(used.filter(({ isEncrypted }) => !isEncrypted)),
    ]);
  }

  async #check(path: OverlayPath): Promise<void> {
    const { probes } = this.#options;
    const tunnel = tunnelOf(path);
    if (await probes.ping(path)) {
      this.#suspects.delete(tunnel);
      return;
    }
    const { confirmations = 0 } = this.#suspects.get(tunnel) ?? {};
    const hasRoom = (): boolean => confirmations > 0 || this.#suspects.size < PATH_SUSPECTS_MAX;
    const isDue = confirmations < PATH_CONFIRMATIONS || this.#round % PATH_REDIAGNOSIS_ROUNDS === 0;
    if (!isDue || !hasRoom()) return;
    const fault = await probes.diagnose(path);
    if (fault === "open") this.#suspects.delete(tunnel);
    else if (hasRoom()) {
      this.#suspects.set(tunnel, { path, fault, confirmations: confirmations + 1 });
    }
  }

  #describe({ path: { host, networkName, isEncrypted }, fault }: Suspect): string {
    const port = this.#options.ports[isEncrypted ? "encrypted" : "plain"];
    const lost = `packets of the overlay network ${networkName} do not reach ${host}`;
    switch (fault) {
      case "blocked":
        return `${lost}. Check that the firewalls allow UDP port ${port}`;
      case "mtu":
        return `large ${lost}, but small ones do. Check the MTU between the nodes`;
      case "unreachable":
        return `${host} answers neither in the overlay network ${networkName} nor on its node port. Check the routes and firewalls between the nodes`;
    }
  }
}

/** All plain networks take the same route to a node, and so do all encrypted ones. */
function tunnelOf({ nodeId, isEncrypted }: OverlayPath): string {
  return `${nodeId}/${isEncrypted ? "encrypted" : "plain"}`;
}
