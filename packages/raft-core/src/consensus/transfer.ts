import type { UnsupportedTransfer } from "../errors.ts";
import { NO_NODE, type NodeId } from "../ids.ts";
import { isVoter } from "../membership/configuration.ts";
import type { Progress } from "../progress/progress.ts";
import { envelope, send } from "./outbox.ts";
import { maybeSendAppend } from "./replicate.ts";
import type { CoreState } from "./state.ts";

/** Asks the leader to transfer leadership to `to`. False when no leader is known. */
export function forwardTransfer(state: CoreState, to: NodeId): boolean {
  const { leader, role, term } = state;
  if (leader !== NO_NODE) {
    send(state, { ...envelope(state, leader), from: to, type: "transfer-leader" });
    return true;
  }
  if (role === "follower") {
    state.options.trace?.({ type: "transfer-ignored", to, term, reason: "no-leader" });
  }
  return false;
}

/**
 * Starts a leadership transfer to `to` (thesis, 3.10). It ends after one election timeout at the
 * latest. A repeated call for the same node changes nothing. Returns why the transfer is refused;
 * undefined when it runs.
 */
export function startTransfer(state: CoreState, to: NodeId): UnsupportedTransfer | undefined {
  const reason = transferObstacle(state, to);
  const peer = state.progress.get(to);
  if (reason !== undefined || peer === undefined) {
    ignoreTransfer(state, to, reason ?? "not-a-member");
    return reason ?? "not-a-member";
  }
  if (state.transferee === to) {
    ignoreTransfer(state, to, "in-progress");
    return undefined;
  }
  abortTransfer(state, "superseded");
  state.electionElapsed = 0;
  state.transferee = to;
  state.options.trace?.({ type: "transfer", to, term: state.term, outcome: "started" });
  if (peer.match === state.log.lastIndex) sendTimeoutNow(state, to, "at-once");
  else maybeSendAppend(state, to, true);
  return undefined;
}

function transferObstacle(state: CoreState, to: NodeId): UnsupportedTransfer | undefined {
  if (!state.progress.has(to)) return "not-a-member";
  if (!isVoter(state.configuration, to)) return "learner";
  return to === state.id ? "already-leader" : undefined;
}

/**
 * The voter that can take over soonest. Prefers peers that answered recently, then those in state
 * `replicate`, then the longest matching log, then the lowest id. Undefined when no other voter
 * stays.
 */
export function bestTransferee({ configuration, progress, id }: CoreState): NodeId | undefined {
  let best: { readonly node: NodeId; readonly peer: Progress } | undefined;
  // Ids ascend, so the lowest of equal peers wins.
  for (const [node, peer] of progress) {
    if (node === id || !configuration.incoming.has(node)) continue;
    if (best === undefined || isBetter(peer, best.peer)) best = { node, peer };
  }
  return best?.node;
}

function isBetter(one: Progress, other: Progress): boolean {
  if (one.recentlyActive !== other.recentlyActive) return one.recentlyActive;
  const isReplicating = one.state === "replicate";
  return isReplicating === (other.state === "replicate") ? one.match > other.match : isReplicating;
}

/** Asks the transferee to campaign once it has acknowledged the whole log. */
export function continueTransfer(state: CoreState, from: NodeId): void {
  if (from !== state.transferee) return;
  if (state.progress.get(from)?.match === state.log.lastIndex) {
    sendTimeoutNow(state, from, "caught-up");
  }
}

/** Ends the current transfer, if any. */
export function abortTransfer(
  state: CoreState,
  outcome: "aborted" | "superseded" = "aborted",
): void {
  const { term, transferee } = state;
  if (transferee === NO_NODE) return;
  state.options.trace?.({ type: "transfer", to: transferee, term, outcome });
  state.transferee = NO_NODE;
}

function ignoreTransfer(
  { options, term }: CoreState,
  to: NodeId,
  reason: UnsupportedTransfer | "in-progress",
): void {
  options.trace?.({ type: "transfer-ignored", to, term, reason });
}

function sendTimeoutNow(state: CoreState, to: NodeId, when: "at-once" | "caught-up"): void {
  send(state, { ...envelope(state, to), type: "timeout-now" });
  state.options.trace?.({ type: "timeout-now-sent", to, when });
}
