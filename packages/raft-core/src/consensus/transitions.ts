import { type LogIndex, NO_NODE, type NodeId, type Term } from "../ids.ts";
import { assert } from "../internal/assert.ts";
import { Inflights } from "../progress/inflights.ts";
import { Progress } from "../progress/progress.ts";
import type { Role } from "../ready.ts";
import { appendLocal } from "./append-local.ts";
import { inflightLimitsOf } from "./inflight-limits.ts";
import type { CoreState } from "./state.ts";

const NO_INDEX = 0 as LogIndex;

/** Progress of a peer about which nothing is known yet. */
export function freshProgress(
  state: CoreState,
  id: NodeId,
  start: { readonly match: LogIndex; readonly next: LogIndex; readonly recentlyActive: boolean },
): Progress {
  return new Progress({ ...start, inflights: new Inflights(inflightLimitsOf(state, id)) });
}

function reset(state: CoreState, term: Term): void {
  assert(term >= state.term, "the term went back");
  // Keep the vote within a term: a member votes only once in it (Raft paper, figure 2).
  if (term !== state.term) {
    state.term = term;
    state.vote = NO_NODE;
  }
  state.leader = NO_NODE;
  state.electionElapsed = 0;
  state.heartbeatElapsed = 0;
  drawElectionTimeout(state);
  state.transferee = NO_NODE;
  state.votes.clear();
  state.pendingChangeIndex = NO_INDEX;
  state.uncommittedBytes = 0;
  state.reads.clear();
  const last = state.log.lastIndex;
  for (const id of state.progress.keys()) {
    const match = id === state.id ? last : NO_INDEX;
    const next = (last + 1) as LogIndex;
    state.progress.set(id, freshProgress(state, id, { match, next, recentlyActive: false }));
  }
}

/** Draws a new random timeout in [electionTicks, 2 × electionTicks). */
export function drawElectionTimeout(state: CoreState): void {
  const { electionTicks, random } = state.options;
  state.electionTimeout = electionTicks + Math.floor(random() * electionTicks);
}

function enter(state: CoreState, role: Role): void {
  state.role = role;
  state.options.trace?.({ type: "role", role, term: state.term, leader: state.leader });
}

/** Becomes a follower of `leader`, or of no known leader, in this term or a later one. */
export function becomeFollower(state: CoreState, term: Term, leader: NodeId): void {
  reset(state, term);
  state.leader = leader;
  enter(state, "follower");
}

/** Becomes a pre-candidate. Term and vote stay, because a pre-vote promises nothing. */
export function becomePreCandidate(state: CoreState): void {
  assert(state.role !== "leader", "a leader does not campaign");
  state.votes.clear();
  state.leader = NO_NODE;
  enter(state, "pre-candidate");
}

/**
 * Enters the next term as a candidate that votes for itself. The vote counts once it is durable.
 */
export function becomeCandidate(state: CoreState): void {
  assert(state.role !== "leader", "a leader does not campaign");
  reset(state, (state.term + 1) as Term);
  state.vote = state.id;
  enter(state, "candidate");
}

/** Becomes leader and appends an empty entry. Committing that entry commits all earlier ones. */
export function becomeLeader(state: CoreState): void {
  assert(state.role !== "follower", "a follower does not lead without an election");
  reset(state, state.term);
  state.leader = state.id;
  const own = state.progress.get(state.id);
  assert(own !== undefined, "a leader is a member");
  own.becomeReplicate();
  own.recentlyActive = true;
  // The log may contain an unapplied membership change, which only a scan could find. So allow no
  // new change until everything is applied.
  state.pendingChangeIndex = state.log.lastIndex;
  state.role = "leader";
  appendLocal(state, [{ kind: "normal", data: new Uint8Array(0) }]);
  enter(state, "leader");
}
