import { setTimeout } from "node:timers/promises";
import { createControlApi } from "@waggle/swarm-manager";
import type { TaskSelection } from "@waggle/swarm-manager";
import type { SwarmStore } from "@waggle/swarm-state";
import { clock, newId } from "./planning-swarm.ts";
import { processorMs, watchEventLoop } from "./processor-time.ts";

/**
 * CPU time of the control API in milliseconds. The Engine API then sends the list in short time
 * slices.
 */
export interface ListFigures {
  /** 100 tasks from the middle of the list. */
  readonly pageMs: number;
  /** With a desired state that no task has. */
  readonly filteredMs: number;
  /** The longest pause of the event loop while all tasks are read. */
  readonly allPauseMs: number;
}

const ROUNDS = 20;

/** Measures lists of tasks. */
export async function measureLists(store: SwarmStore): Promise<ListFigures> {
  const api = createControlApi({
    store,
    clock,
    newId,
    barrier: () => Promise.resolve(),
    managers: () => new Map(),
    membership: { canRemoveManager: () => true },
  });
  const meanOf = async (selection: TaskSelection): Promise<number> => {
    const startMs = processorMs();
    for (let round = 0; round < ROUNDS; round++) await api.listTasks(selection);
    return (processorMs() - startMs) / ROUNDS;
  };
  const stopWatching = watchEventLoop();
  const all = await api.listTasks();
  // Lets the watch see the last event-loop iteration.
  await setTimeout(5);
  return {
    allPauseMs: stopWatching(),
    pageMs: await meanOf({ after: all[all.length >> 1]?.id, limit: 100 }),
    filteredMs: await meanOf({ desiredStates: ["ready"] }),
  };
}
