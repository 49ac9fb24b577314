import { NO_NODE, type NodeId } from "../ids.ts";
import type { Message, VoteMessage } from "../messages.ts";
import { stepCandidate } from "./candidate.ts";
import { stepFollower } from "./follower.ts";
import { stepLeader } from "./leader.ts";
import { answerStaleLeader } from "./receive.ts";
import type { CoreState } from "./state.ts";
import { becomeFollower } from "./transitions.ts";
import { answerVote, ignoreForLease, refuseEarlierPreVote } from "./vote.ts";

/** Handles a validated message: first its term, then its content, depending on the role. */
export function stepMessage(state: CoreState, message: Message): void {
  const termless =
    message.type === "propose" || message.type === "read-index" || message.term === 0;
  if (!termless && message.term > state.term && !handleLaterTerm(state, message)) return;
  if (!termless && message.term < state.term) {
    answerEarlierTerm(state, message);
    return;
  }
  if (message.type === "vote" || message.type === "pre-vote") answerVote(state, message);
  else stepRole(state, message);
}

function stepRole(state: CoreState, message: Message): void {
  switch (state.role) {
    case "follower":
      stepFollower(state, message);
      return;
    case "pre-candidate":
    case "candidate":
      stepCandidate(state, message);
      return;
    case "leader":
      stepLeader(state, message);
      return;
  }
}

/** Handles a message of a later term. False when the message must be dropped. */
function handleLaterTerm(state: CoreState, message: Message): boolean {
  switch (message.type) {
    case "vote":
    case "pre-vote":
      if (isProtectedByLease(state, message)) {
        ignoreForLease(state, message);
        return false;
      }
      if (message.type === "vote") enterTerm(state, message, NO_NODE);
      return true;
    case "pre-vote-response":
      // A granted pre-vote names the requested term, which no node has entered yet. A refusal names
      // a later term that its sender is in.
      if (message.reject) enterTerm(state, message, NO_NODE);
      return true;
    case "append":
    case "heartbeat":
    case "snapshot":
      enterTerm(state, message, message.from);
      return true;
    default:
      enterTerm(state, message, NO_NODE);
      return true;
  }
}

function enterTerm(state: CoreState, message: Message, leader: NodeId): void {
  traceTerm(state, message, "later-term");
  becomeFollower(state, message.term, leader);
}

function traceTerm(
  { options, term }: CoreState,
  message: Message,
  type: "later-term" | "earlier-term",
): void {
  const { from, term: messageTerm } = message;
  const seen = { message: message.type, from, term, messageTerm };
  options.trace?.(type === "later-term" ? { type, ...seen } : { type, ...seen });
}

function isProtectedByLease(state: CoreState, message: VoteMessage): boolean {
  const { checkQuorum, electionTicks } = state.options;
  if (message.transfer || !checkQuorum || state.leader === NO_NODE) return false;
  return state.electionElapsed < electionTicks;
}

function answerEarlierTerm(state: CoreState, message: Message): void {
  const { checkQuorum, preVote } = state.options;
  switch (message.type) {
    case "append":
    case "heartbeat":
      // Without this answer, a leader that was cut off and a member with a later term would wait
      // for each other forever.
      if (checkQuorum || preVote) answerStaleLeader(state, message.from);
      else traceTerm(state, message, "earlier-term");
      return;
    case "pre-vote":
      refuseEarlierPreVote(state, message);
      return;
    default:
      traceTerm(state, message, "earlier-term");
  }
}
