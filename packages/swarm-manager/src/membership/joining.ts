import type {
  Availability,
  ManagerMembership,
  Node,
  SwarmStore,
  Transaction,
} from "@waggle/swarm-state";
import { deleteNode, revokeManagerKeys } from "../authority/node-key.ts";
import { precondition, throwAsControlError } from "../errors.ts";
import { requireEncryptionForJoin } from "../rules/network-encryption.ts";
import { requireObject } from "../require.ts";

/**
 * A machine's request to join the swarm. It comes through the join protocol, not through the
 * control API.
 */
export interface JoinRequest {
  readonly role: "worker" | "manager";
  readonly availability: Availability;
  readonly hostname: string;
  /** Address of the joining node's transport: `host:port`. */
  readonly address: string;
  /** The `STATE_VERSION` of the joining machine's release. Default 1. */
  readonly stateVersion?: number | undefined;
  /**
   * PKCS#10 as PEM, for which `JoinService.register` issues the node's first certificate. Default:
   * it issues none.
   */
  readonly certificateRequest?: string | undefined;
}

/**
 * Registers a machine that joins the swarm. Runs on the leader. The node's state is `unknown` until
 * its agent opens a session. A manager becomes a Raft member with {@link setManagerMembership}.
 * @throws ControlError `failed-precondition`, `no-leader`, `unavailable`, `unknown-outcome`
 */
export async function addNode(
  store: SwarmStore,
  request: JoinRequest,
  options: {
    readonly newId: () => string;
    /** Makes further changes in the transaction that has created the node. */
    readonly onCreated?: ((tx: Transaction, nodeId: string) => void) | undefined;
  },
): Promise<Node> {
  const id = options.newId();
  await store
    .update((tx) => {
      requireEncryptionForJoin(tx);
      tx.create<Node>({
        kind: "node",
        id,
        spec: { name: "", labels: {}, role: request.role, availability: request.availability },
        description: undefined,
        hostname: request.hostname,
        status: { state: "unknown", message: "", address: request.address },
        manager: undefined,
      });
      options.onCreated?.(tx, id);
    })
    .catch(throwAsControlError);
  return requireObject(store.view(), "node", id);
}

/**
 * Records that a node is a member of the Raft group, or with `undefined` that it no longer is. The
 * latter revokes its certificates as a manager.
 * @throws ControlError `not-found`, `no-leader`, `unavailable`, `unknown-outcome`
 */
export async function setManagerMembership(
  store: SwarmStore,
  nodeId: string,
  membership: ManagerMembership | undefined,
): Promise<void> {
  await store
    .update((tx) => {
      const node = { ...requireObject(tx, "node", nodeId), manager: membership };
      tx.update(membership === undefined ? revokeManagerKeys(tx, node) : node);
    })
    .catch(throwAsControlError);
}

/**
 * Removes a node of {@link addNode} whose join failed. Fails if the node has had a session or is a
 * Raft member. Does nothing if the node does not exist.
 * @throws ControlError `failed-precondition`, `no-leader`, `unavailable`, `unknown-outcome`
 */
export async function withdrawNode(store: SwarmStore, nodeId: string): Promise<void> {
  await store
    .update((tx) => {
      const node = tx.get("node", nodeId);
      if (node === undefined) return;
      if (node.manager !== undefined || node.description !== undefined) {
        throw precondition(`node ${nodeId} is part of the swarm`);
      }
      deleteNode(tx, node);
    })
    .catch(throwAsControlError);
}
