import type { SnapshotTransfer } from "../diagnostics.ts";
import type { Metrics } from "../metrics.ts";
import type { RaftNode, RaftNodeStatus } from "../node.ts";

type Read = (status: RaftNodeStatus) => number;

/** Help text and value by name. */
const GAUGES: Readonly<Record<string, readonly [help: string, read: Read]>> = {
  raft_has_leader: [
    "1 if this node runs and knows the leader, else 0",
    ({ state, leader }) => Number(state === "running" && leader !== undefined),
  ],
  raft_is_leader: [
    "1 if this node is the leader, else 0",
    ({ state, leader, id }) => Number(state === "running" && leader === id),
  ],
  raft_commit_index: ["Index of the last committed entry", (node) => node.core.commit],
  raft_applied_index: ["Index of the last applied entry", (node) => node.applied],
  raft_state_differing_members: [
    "Members whose state hash differs",
    (node) => node.stateCheck.difference?.members.length ?? 0,
  ],
  raft_state_agreed_index: [
    "Last index at which all members had the same state hash",
    (node) => node.stateCheck.agreedIndex ?? 0,
  ],
  raft_pending_proposals: ["Proposals without a result", (node) => node.pendingProposals],
  raft_pending_proposal_bytes: [
    "Bytes of proposals without a result",
    (node) => node.pendingProposalBytes,
  ],
  raft_pending_reads: ["Linearizable reads in progress", (node) => node.pendingReads],
  raft_pending_writes: ["Log writes that are not durable", (node) => node.storage.pendingRequests],
  raft_pending_write_bytes: [
    "Bytes of entries that are not durable",
    (node) => node.storage.pendingBytes,
  ],
  raft_apply_queue_entries: [
    "Committed entries that wait for the state machine",
    (node) => node.applyQueueEntries,
  ],
  raft_apply_queue_bytes: [
    "Bytes of committed entries that wait for the state machine",
    (node) => node.applyQueueBytes,
  ],
  raft_outbound_bytes: ["Bytes of messages in the send queues", (node) => node.outboundBytes],
  raft_snapshot_sending_bytes: [
    "Total size of the snapshots that are being sent",
    sumOf("sending", "byteLength"),
  ],
  raft_snapshot_sending_done_bytes: [
    "Bytes already sent of these snapshots",
    sumOf("sending", "doneBytes"),
  ],
  raft_snapshot_receiving_bytes: [
    "Total size of the snapshots that are being received",
    sumOf("receiving", "byteLength"),
  ],
  raft_snapshot_receiving_done_bytes: [
    "Bytes already received of these snapshots",
    sumOf("receiving", "doneBytes"),
  ],
};

/** Registers all gauges. */
export function registerGauges(metrics: Metrics, node: Pick<RaftNode, "status">): void {
  for (const [name, [help, read]] of Object.entries(GAUGES)) {
    metrics.gauge(name, help, () => read(node.status()));
  }
}

function sumOf(direction: SnapshotTransfer["direction"], what: "byteLength" | "doneBytes"): Read {
  return ({ snapshotTransfers }) =>
    snapshotTransfers
      .filter((transfer) => transfer.direction === direction)
      .reduce((sum, transfer) => sum + transfer[what], 0);
}
