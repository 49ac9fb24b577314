import { confChangeOf } from "./codec/conf-change.ts";
import { ReadQueue } from "./consensus/read-queue.ts";
import type { CoreState } from "./consensus/state.ts";
import { installConfiguration } from "./consensus/switch-configuration.ts";
import { drawElectionTimeout } from "./consensus/transitions.ts";
import { changesFault } from "./consensus/validate.ts";
import { RaftOptionsError, isRaftError } from "./errors.ts";
import { type LogIndex, NO_NODE } from "./ids.ts";
import { openLog, openVote } from "./log/open.ts";
import { applyChange } from "./membership/changer.ts";
import { EMPTY_CONFIGURATION, confStateOf, votersOf } from "./membership/configuration.ts";
import { configurationOf } from "./membership/restore.ts";
import { type RaftOptions, resolveOptions } from "./options.ts";

/** Creates the state of a follower from its store. @throws RaftOptionsError. */
export function openState(options: RaftOptions): CoreState {
  const resolved = resolveOptions(options);
  const { initial } = options;
  const { snapshot, entries } = initial;
  const fault = changesFault(entries, resolved.wireFormat);
  if (fault !== undefined) throw new RaftOptionsError("invalid-initial-state", "initial", fault);
  const log = openLog(initial, resolved.applied, {
    applyingBytesMax: resolved.maxCommittedBytesPerReady,
    durableOnly: resolved.asyncStorageWrites,
    trace: resolved.trace,
  });
  const state: CoreState = {
    id: resolved.id,
    options: resolved,
    log,
    ...openVote(initial, log),
    role: "follower",
    leader: NO_NODE,
    configuration: EMPTY_CONFIGURATION,
    priority: resolved.priority,
    confState: confStateOf(EMPTY_CONFIGURATION),
    supersededConfiguration: undefined,
    progress: new Map(),
    inflightLimits: new Map(),
    votes: new Map(),
    electionElapsed: 0,
    heartbeatElapsed: 0,
    electionTimeout: resolved.electionTicks,
    transferee: NO_NODE,
    pendingChangeIndex: 0 as LogIndex,
    uncommittedBytes: 0,
    reads: new ReadQueue(),
    readStates: [],
    outbox: { messages: [], afterPersist: [], waitingAppends: new Map() },
  };
  if (snapshot !== undefined) installConfiguration(state, configurationOf(snapshot.confState));
  replayAppliedChanges(state, snapshot?.index ?? 0);
  drawElectionTimeout(state);
  traceStart(state);
  return state;
}

function traceStart({ options, confState, configuration, log, term, role }: CoreState): void {
  options.trace?.({ type: "members", confState });
  options.trace?.({ type: "role", role, term, leader: NO_NODE });
  const { committed: commit, applied, lastIndex, lastTerm } = log;
  const voters = votersOf(configuration);
  options.trace?.({ type: "started", voters, term, commit, applied, lastIndex, lastTerm });
}

/**
 * Replays the membership changes between the snapshot and the applied index, because the snapshot
 * lists only the members as of its own index.
 */
function replayAppliedChanges(state: CoreState, base: number): void {
  const from = (base + 1) as LogIndex;
  const entries =
    from > state.log.applied ? [] : (state.log.entriesFrom(from, Infinity)?.entries ?? []);
  for (const entry of entries) {
    if (entry.index > state.log.applied) return;
    const change = confChangeOf(entry, state.options.wireFormat);
    if (change === undefined) continue;
    try {
      installConfiguration(state, applyChange(state.configuration, change));
    } catch (error) {
      // This change was also refused when it was first applied, because the result depends only on
      // the members.
      if (!isRaftError(error)) throw error;
    }
  }
}
