import type { LogIndex, NodeId } from "../ids.ts";
import { assert } from "../internal/assert.ts";
import { EMPTY_PAGE, type EntryPage } from "../log/raft-log.ts";
import type { AppendMessage } from "../messages.ts";
import type { Progress } from "../progress/progress.ts";
import { envelope, send } from "./outbox.ts";
import { encodeRound } from "./read-round.ts";
import type { CoreState, WaitingAppend } from "./state.ts";
import { peerStatus } from "./status.ts";

/**
 * Sends the next entries to a peer, or a snapshot, unless the peer is paused. An empty append,
 * which only carries the commit index, is sent only with `sendIfEmpty`. True when something was
 * sent.
 */
export function maybeSendAppend(state: CoreState, to: NodeId, sendIfEmpty: boolean): boolean {
  const peer = state.progress.get(to);
  if (peer === undefined || to === state.id || peer.paused) return false;
  const previous = (peer.next - 1) as LogIndex;
  const logTerm = state.log.termAt(previous);
  const windowFull = peer.state === "replicate" && peer.inflights.full;
  const page = windowFull
    ? EMPTY_PAGE
    : state.log.entriesFrom(peer.next, state.options.maxBytesPerAppend);
  if (logTerm === undefined || page === undefined) return sendSnapshot(state, to, peer);
  const { entries, bytes } = page;
  if (entries.length === 0 && !sendIfEmpty) return false;
  const waiting = state.outbox.waitingAppends.get(to);
  if (waiting !== undefined && joinWaiting(state, peer, waiting, page)) return true;
  const commit = state.log.committed;
  const append: AppendMessage = {
    ...envelope(state, to),
    type: "append",
    index: previous,
    logTerm,
    entries,
    commit,
  };
  queueAppend(state, append, bytes);
  peer.sent(entries.length, bytes);
  peer.sentCommit(commit);
  return true;
}

function sendSnapshot(state: CoreState, to: NodeId, peer: Progress): boolean {
  // Send no snapshot to a silent peer: it would only block the transfer. Try again when the peer
  // answers.
  const { trace } = state.options;
  if (!peer.recentlyActive) {
    trace?.({ type: "snapshot-deferred", to });
    return false;
  }
  const metadata = state.log.snapshot;
  assert(
    metadata !== undefined && metadata.index >= state.log.firstIndex - 1,
    "the log was compacted beyond its snapshot",
  );
  const { firstIndex, committed: commit } = state.log;
  const { index, term } = metadata;
  trace?.({
    type: "snapshot-sent",
    peer: peerStatus(state, to, peer),
    firstIndex,
    commit,
    index,
    term,
  });
  peer.becomeSnapshot(index);
  trace?.({ type: "peer-paused", peer: peerStatus(state, to, peer) });
  send(state, {
    ...envelope(state, to),
    type: "snapshot",
    snapshot: { metadata, data: new Uint8Array(0) },
  });
  return true;
}

/** Sends an append to every peer, even an empty one, so that all learn the commit index. */
export function broadcastAppend(state: CoreState): void {
  for (const id of state.progress.keys()) maybeSendAppend(state, id, true);
}

/** Sends a heartbeat with the current read round to every peer. */
export function broadcastHeartbeat(state: CoreState): void {
  const context = encodeRound(state.reads.round);
  for (const [id, peer] of state.progress) {
    if (id === state.id) continue;
    // Never send a commit index beyond the entries that the peer is known to have.
    const commit = Math.min(peer.match, state.log.committed) as LogIndex;
    send(state, { ...envelope(state, id), type: "heartbeat", commit, context });
    peer.sentCommit(commit);
  }
}

/** Sends appends to a peer until its in-flight window is full or it has all entries. */
export function fillWindow(state: CoreState, to: NodeId): void {
  while (maybeSendAppend(state, to, false));
}

/** Queues an append. With `batchAppends`, later entries may still join it. */
function queueAppend(state: CoreState, append: AppendMessage, bytes: number): void {
  if (!state.options.batchAppends) {
    send(state, append);
    return;
  }
  const message = { ...append, entries: [...append.entries] };
  send(state, message);
  state.outbox.waitingAppends.set(append.to, { message, bytes });
}

/**
 * Adds a page and the commit index to the append that waits for a replicating peer. False when the
 * page does not follow that append, or when both together are too large for one message.
 */
function joinWaiting(
  state: CoreState,
  peer: Progress,
  waiting: WaitingAppend,
  page: EntryPage,
): boolean {
  const { message, bytes } = waiting;
  const { log, options } = state;
  if (peer.state !== "replicate" || message.term !== state.term) return false;
  const last = message.index + message.entries.length;
  if (last !== peer.next - 1 || bytes + page.bytes > options.maxBytesPerAppend) return false;
  // The peer left `replicate` and came back since this append was queued. That cleared its
  // in-flight window, so the append is no longer counted there and must not grow.
  if (message.entries.length > 0 && peer.inflights.last !== last) return false;
  if (message.entries.length === 0) peer.sent(page.entries.length, page.bytes);
  else peer.sentMore(page.entries.length, page.bytes);
  for (const entry of page.entries) message.entries.push(entry);
  message.commit = log.committed;
  waiting.bytes += page.bytes;
  peer.sentCommit(message.commit);
  return true;
}
