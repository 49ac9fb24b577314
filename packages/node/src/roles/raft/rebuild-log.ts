import { setImmediate as nextTurn } from "node:timers/promises";
import { type Entry, logIndex, NO_NODE, nodeId, term } from "@waggle/raft-core";
import type { RaftStore } from "@waggle/raft-storage";
import { type KnownManager, recoverCluster } from "@waggle/swarm-manager";
import { createSwarmStore, type SwarmStore } from "@waggle/swarm-state";
import { wallClock } from "../../base/clock.ts";
import { RECOVERY_INDEX_GAP, REPLAY_TURN_MS } from "../limits.ts";
import { type LogKeys, openLog } from "./open-log.ts";

export interface RebuildLogOptions {
  /** Directory of the log that lost its quorum. It is not changed. */
  readonly from: string;
  /** Directory of the new log. */
  readonly to: string;
  readonly keys: LogKeys;
  /** This node in the new group, with a Raft id that no member ever had. */
  readonly self: KnownManager;
}

/**
 * Writes the log of a new Raft group with this node as its only member. It has the state after all entries of the old log,
 * also of those that are not known to be committed: the lost members may have committed them. Its term and index are higher
 * than any that the old group can have used. Nothing refers to the new log yet when this resolves.
 * @throws the store's error if the old log is damaged or the disk is full; ControlError if the log has no such state.
 */
export async function rebuildLog({ from, ...target }: RebuildLogOptions): Promise<void> {
  const state = createDetachedState();
  const old = await openLog(from, () => target.keys);
  let last: Pick<Entry, "index" | "term">;
  try {
    last = await replay(old, state.store);
  } finally {
    await old.close();
  }
  await state.writeLog({ ...target, last }, () => recoverCluster(state.store, target.self));
}

/** The log of a new Raft group. */
interface NewLog extends Omit<RebuildLogOptions, "from"> {
  /** The last entry of the old group that is known. */
  readonly last: { readonly index: number; readonly term: number };
}

/** A store without a Raft group, from which a new group can start. */
export interface DetachedState {
  /** Empty at first. */
  readonly store: SwarmStore;
  /** Lets `change` write to the store, then saves its state as the snapshot of a new log. */
  writeLog(log: NewLog, change: () => Promise<unknown>): Promise<void>;
}

export function createDetachedState(): DetachedState {
  let index = 0;
  const store = createSwarmStore({
    proposer: {
      propose: async (data) => {
        await Promise.resolve();
        index += 1;
        store.apply(index, data);
        return index;
      },
    },
    now: wallClock.now,
  });
  return {
    store,
    writeLog: async (log, change) => {
      index = log.last.index + RECOVERY_INDEX_GAP;
      store.startLeading();
      await change();
      await saveAsLog(store, log);
    },
  };
}

async function saveAsLog(store: SwarmStore, { to, keys, self, last }: NewLog): Promise<void> {
  const next = await openLog(to, () => keys);
  try {
    const metadata = {
      index: logIndex(store.view().index),
      term: term(last.term + 1),
      confState: {
        voters: [nodeId(self.raftId)],
        learners: [],
        votersOutgoing: [],
        learnersNext: [],
        autoLeave: false,
      },
    };
    await next.saveSnapshot(metadata, store.snapshot(), { truncateLog: true });
    const hardState = { term: metadata.term, vote: NO_NODE, commit: metadata.index };
    await next.append({ hardState, entries: [], sync: true });
  } finally {
    await next.close();
  }
}

/** Applies the whole log to an empty store. Returns the last index and the highest term in it. */
async function replay(log: RaftStore, store: SwarmStore): Promise<Pick<Entry, "index" | "term">> {
  const { hardState, snapshot, entries } = log.initial();
  const reader = await log.openSnapshot();
  try {
    // The first snapshot of a group is empty.
    if (reader !== undefined && reader.byteLength > 0) {
      await store.restore(reader.metadata.index, reader.chunks());
    }
  } finally {
    await reader?.close();
  }
  const base = snapshot?.index ?? 0;
  let turnEndMs = performance.now() + REPLAY_TURN_MS;
  for (const { index, kind, data } of entries) {
    if (index <= base || kind !== "normal" || data.byteLength === 0) continue;
    store.apply(index, data);
    if (performance.now() < turnEndMs) continue;
    await nextTurn();
    turnEndMs = performance.now() + REPLAY_TURN_MS;
  }
  const lastEntry = entries.at(-1);
  return {
    index: logIndex(Math.max(base, lastEntry?.index ?? 0)),
    term: term(Math.max(hardState?.term ?? 0, snapshot?.term ?? 0, lastEntry?.term ?? 0)),
  };
}
