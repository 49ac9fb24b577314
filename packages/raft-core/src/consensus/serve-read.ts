import { type LogIndex, NO_NODE } from "../ids.ts";
import { jointIndex } from "../quorum/joint.ts";
import { envelope, send } from "./outbox.ts";
import { isQuorumActive } from "./quorum-active.ts";
import type { ReadRequest } from "./read-queue.ts";
import { broadcastHeartbeat } from "./replicate.ts";
import type { CoreState } from "./state.ts";

/** Handles a read request on the leader, from itself or from a peer. */
export function serveRead(state: CoreState, request: ReadRequest): void {
  if (admit(state, request)) broadcastHeartbeat(state);
}

/** Starts the reads that waited for the first commit of the term, all in one round. */
export function releasePostponedReads(state: CoreState): void {
  if (!hasCommittedInTerm(state)) return;
  let waits = false;
  for (const request of state.reads.takePostponed()) waits = admit(state, request) || waits;
  if (waits) broadcastHeartbeat(state);
}

/**
 * Whether the leader has committed an entry in its term. Until then, it may not know every
 * committed entry (thesis, 6.4).
 */
function hasCommittedInTerm({ log, term }: CoreState): boolean {
  return log.termAt(log.committed) === term;
}

/** Accepts a read. True when it must wait for responses of peers. */
function admit(state: CoreState, request: ReadRequest): boolean {
  const { log, reads, options } = state;
  if (!hasCommittedInTerm(state)) {
    reads.postpone(request);
    return false;
  }
  if (options.readMode === "lease" && holdsLease(state)) {
    answer(state, request, log.committed);
    return false;
  }
  reads.wait({ ...request, index: log.committed });
  reads.acknowledge(state.id, reads.newest);
  // If this node alone is a quorum, no response will come: confirm the read now.
  answerConfirmedReads(state);
  return reads.round > 0;
}

/**
 * True while the leader holds a lease: a quorum answered since the last quorum check, and its
 * members elect no other leader within an election timeout. There is no lease during a transfer,
 * because its election ignores leases. Without a lease, a round of heartbeats confirms the read.
 */
function holdsLease(state: CoreState): boolean {
  return state.transferee === NO_NODE && isQuorumActive(state);
}

/** Answers the reads that a quorum has confirmed. */
export function answerConfirmedReads(state: CoreState): void {
  const round = jointIndex(state.configuration, (id) => state.reads.acknowledgedBy(id));
  for (const read of state.reads.takeConfirmed(round)) answer(state, read, read.index);
}

function answer(state: CoreState, { from, context }: ReadRequest, index: LogIndex): void {
  if (from === state.id) state.readStates.push({ index, context });
  else if (state.progress.has(from)) {
    send(state, { ...envelope(state, from), type: "read-index-response", index, context });
  } else state.options.trace?.({ type: "read-refused", from, reason: "not-a-member" });
}
