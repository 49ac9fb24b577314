import { type LogIndex, NO_NODE } from "../ids.ts";
import { confStateOf, isVoter, membersOf } from "../membership/configuration.ts";
import type { Configuration } from "../membership/configuration.ts";
import { advanceCommit } from "./commit.ts";
import { maybeSendAppend } from "./replicate.ts";
import { answerConfirmedReads } from "./serve-read.ts";
import type { CoreState } from "./state.ts";
import { abortTransfer } from "./transfer.ts";
import { becomeFollower, freshProgress } from "./transitions.ts";

/** Activates a configuration after a membership change or a restored snapshot. */
export function switchConfiguration(state: CoreState, configuration: Configuration): void {
  installConfiguration(state, configuration);
  state.options.trace?.({ type: "members", confState: state.confState });
  if (state.role !== "leader") return;
  if (!isVoter(configuration, state.id)) {
    if (state.options.stepDownOnRemoval) becomeFollower(state, state.term, NO_NODE);
    return;
  }
  // A smaller quorum may already have stored more than is committed. New peers are sent an append
  // immediately.
  if (!advanceCommit(state)) {
    for (const id of state.progress.keys()) maybeSendAppend(state, id, false);
  }
  answerConfirmedReads(state);
  if (state.transferee !== NO_NODE && !isVoter(configuration, state.transferee)) {
    abortTransfer(state);
  }
}

/** Replaces the configuration; members that stay keep their progress. */
export function installConfiguration(state: CoreState, configuration: Configuration): void {
  const last = state.log.lastIndex;
  const progress: CoreState["progress"] = new Map();
  for (const id of membersOf(configuration)) {
    const known = state.progress.get(id);
    // A new peer counts as active until the next quorum check; otherwise that check could depose
    // the leader immediately. No entry counts as matching, not even for a leader that was removed
    // and added again: the end of its own log may not be durable yet.
    const fresh = {
      match: 0 as LogIndex,
      next: Math.max(last, 1) as LogIndex,
      recentlyActive: true,
    };
    progress.set(id, known ?? freshProgress(state, id, fresh));
  }
  state.configuration = configuration;
  state.confState = confStateOf(configuration);
  state.progress = progress;
  for (const id of state.inflightLimits.keys()) {
    if (!progress.has(id)) state.inflightLimits.delete(id);
  }
}
