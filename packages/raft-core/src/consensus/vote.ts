import { NO_NODE } from "../ids.ts";
import type { VoteMessage } from "../messages.ts";
import type { RaftTrace, VoteRefusal } from "../trace.ts";
import { obstacleToCampaign } from "./campaign.ts";
import { envelope, send } from "./outbox.ts";
import type { CoreState } from "./state.ts";

/**
 * Answers a vote request of the current term, or a pre-vote for a later one. Learners vote too: a
 * learner may have been promoted without knowing it yet. Its vote counts only where it is a voter.
 */
export function answerVote(state: CoreState, message: VoteMessage): void {
  const pre = message.type === "pre-vote";
  const refusal = whyRefused(state, message);
  const reject = refusal !== undefined;
  traceAnswer(state, message, refusal);
  send(state, {
    ...envelope(state, message.from),
    // A grant names the requested term, so that a pre-candidate can match it to its own request.
    term: reject ? state.term : message.term,
    type: pre ? "pre-vote-response" : "vote-response",
    reject,
  });
  if (!reject && !pre) {
    state.electionElapsed = 0;
    state.vote = message.from;
  }
}

function whyRefused(state: CoreState, message: VoteMessage): VoteRefusal | undefined {
  const { vote, leader, term, log } = state;
  const repeated = vote === message.from;
  const laterPreVote = message.type === "pre-vote" && message.term > term;
  if (!repeated && !laterPreVote) {
    if (vote !== NO_NODE) return "already-voted";
    if (leader !== NO_NODE) return "leader-known";
  }
  if (!log.isUpToDate(message.index, message.logTerm)) return "log-behind";
  return isOutranked(state, message) ? "priority" : undefined;
}

/**
 * True when this node should lead instead of the candidate: both logs are equal, this node has the
 * higher priority, and it may campaign itself. Refusing a vote is always safe. It cannot block
 * elections either: in any live quorum, the member with the most up-to-date log and, among equals,
 * the highest priority is never outranked.
 */
function isOutranked(state: CoreState, message: VoteMessage): boolean {
  if (message.transfer || message.priority >= state.priority) return false;
  const { lastIndex, lastTerm } = state.log;
  if (message.index > lastIndex || message.logTerm > lastTerm) return false;
  return obstacleToCampaign(state) === undefined;
}

/**
 * Refuses a pre-vote for an earlier term; the candidate learns the current one from the response.
 */
export function refuseEarlierPreVote(state: CoreState, message: VoteMessage): void {
  traceAnswer(state, message, "earlier-term");
  send(state, { ...envelope(state, message.from), type: "pre-vote-response", reject: true });
}

/**
 * Traces a vote request that is ignored because this node heard from a leader recently (thesis,
 * 4.2.3).
 */
export function ignoreForLease(state: CoreState, message: VoteMessage): void {
  const { trace, electionTicks } = state.options;
  const remainingTicks = electionTicks - state.electionElapsed;
  trace?.({ ...voteTraceFields(state, message), type: "vote-ignored", remainingTicks });
}

function traceAnswer(
  state: CoreState,
  message: VoteMessage,
  refusal: VoteRefusal | undefined,
): void {
  const { trace } = state.options;
  const granted = refusal === undefined;
  trace?.({ ...voteTraceFields(state, message), type: "vote-answered", granted, refusal });
}

/** The vote request and this node's state, for a trace. */
function voteTraceFields(
  state: CoreState,
  { from, type, index, logTerm }: VoteMessage,
): Omit<Extract<RaftTrace, { readonly type: "vote-answered" }>, "type" | "granted" | "refusal"> {
  const { term, vote, log } = state;
  const { lastIndex, lastTerm } = log;
  const pre = type === "pre-vote";
  return { candidate: from, pre, term, vote, lastIndex, lastTerm, index, logTerm };
}
