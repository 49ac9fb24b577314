import type { AppendResponse, HeartbeatResponse } from "../messages.ts";
import type { Progress } from "../progress/progress.ts";
import { advanceCommit } from "./commit.ts";
import { decodeRound } from "./read-round.ts";
import { fillWindow, maybeSendAppend } from "./replicate.ts";
import { answerConfirmedReads } from "./serve-read.ts";
import type { CoreState } from "./state.ts";
import { peerStatus } from "./status.ts";
import { continueTransfer } from "./transfer.ts";

/** Updates the progress of a peer from its response to an append. */
export function handleAppendResponse(
  state: CoreState,
  peer: Progress,
  message: AppendResponse,
): void {
  peer.recentlyActive = true;
  if (message.reject) handleRefusal(state, peer, message);
  else handleAcknowledgement(state, peer, message);
}

function handleRefusal(state: CoreState, peer: Progress, message: AppendResponse): void {
  const { trace } = state.options;
  const { from, index, logTerm: hintTerm } = message;
  let hint = message.rejectHint;
  trace?.({ type: "append-refused", from, index, hint, hintTerm });
  // The peer named a term. Skip this log's entries of later terms, which the peer cannot have
  // (thesis, 5.3 note).
  if (message.logTerm > 0) hint = state.log.findConflict(hint, message.logTerm).index;
  if (!peer.refuse(message.index, hint)) return;
  trace?.({ type: "peer-decreased", peer: peerStatus(state, from, peer) });
  if (peer.state === "replicate") peer.becomeProbe();
  maybeSendAppend(state, message.from, true);
}

function handleAcknowledgement(state: CoreState, peer: Progress, message: AppendResponse): void {
  const { from, index } = message;
  const reached = peer.acknowledge(index) || (peer.match === index && peer.state === "probe");
  if (!reached) return;
  leaveWaitingState(state, peer, message);
  if (!advanceCommit(state) && from !== state.id && peer.canBumpCommit(state.log.committed)) {
    maybeSendAppend(state, from, true);
  }
  if (from !== state.id) fillWindow(state, from);
  continueTransfer(state, from);
}

function leaveWaitingState(
  state: CoreState,
  peer: Progress,
  { from, index }: AppendResponse,
): void {
  switch (peer.state) {
    case "probe":
      peer.becomeReplicate();
      return;
    case "snapshot":
      // Resume once the peer's log connects to the leader's, whichever snapshot brought it there.
      if (peer.match + 1 < state.log.firstIndex) return;
      state.options.trace?.({ type: "peer-recovered", peer: peerStatus(state, from, peer) });
      peer.becomeProbe();
      peer.becomeReplicate();
      return;
    case "replicate":
      peer.inflights.freeTo(index);
      return;
  }
}

/** Handles the response to a heartbeat: resumes a paused peer and confirms a read round. */
export function handleHeartbeatResponse(
  state: CoreState,
  peer: Progress,
  message: HeartbeatResponse,
): void {
  peer.recentlyActive = true;
  peer.resume();
  if (peer.match < state.log.lastIndex || peer.state === "probe") {
    maybeSendAppend(state, message.from, true);
  }
  const round = decodeRound(message.context) ?? 0;
  if (round === 0) return;
  state.reads.acknowledge(message.from, round);
  answerConfirmedReads(state);
}
