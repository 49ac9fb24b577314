import type { SwarmStore } from "@waggle/swarm-state";
import { requireMember } from "../authority/issue.ts";
import { revokeManagerKeys } from "../authority/node-key.ts";
import { ControlError } from "../errors.ts";
import type { RaftPort } from "../ports/raft.ts";
import type { PeerDirectory } from "./peer-directory.ts";

/** What {@link retireMember} needs. */
export interface RetireMemberOptions {
  readonly store: SwarmStore;
  readonly raft: Pick<RaftPort, "status" | "removeMember">;
  readonly peers: Pick<PeerDirectory, "all">;
}

/**
 * Removes the Raft member of a node that has lost its log. The node keeps its role and its keys, so
 * it can then join the group with a new id, as after a promotion. Runs on the leader, and can be
 * repeated.
 * @throws ControlError `unavailable` if the member still responds; the errors of Raft and of the
 *   store.
 */
export async function retireMember(
  { store, raft, peers }: RetireMemberOptions,
  nodeId: string,
): Promise<void> {
  requireMember(store.view(), nodeId);
  // These include members whose addition is not in the state yet.
  for (const { raftId } of peers.all().filter((peer) => peer.nodeId === nodeId)) {
    const { id, core } = raft.status();
    if (raftId === id || core.peers.some((peer) => peer.id === raftId && peer.recentlyActive)) {
      throw new ControlError(
        "unavailable",
        `the Raft member of node ${nodeId} still answers. Another machine may use its identity`,
      );
    }
    await raft.removeMember(raftId);
  }
  await store.update((tx) => {
    const before = requireMember(tx, nodeId);
    if (before.manager === undefined) return;
    const node = { ...before, manager: undefined };
    tx.update(node.spec.role === "worker" ? revokeManagerKeys(tx, node) : node);
  });
}
