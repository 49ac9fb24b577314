import { isStoreError, type StateFork, type SwarmStore, type View } from "@waggle/swarm-state";
import { oneAtATime } from "@waggle/swarm-state/internal";
import { type Clock, yieldToEventLoop } from "../../clock.ts";

/** Yields to the event loop. `undefined` if the view would change meanwhile. */
export type Pause = (() => Promise<void>) | undefined;

const queues = new WeakMap<SwarmStore, ReturnType<typeof oneAtATime>>();

/**
 * Reads a long list from a fork, which gives a consistent snapshot. If no fork is free, reads it
 * without yielding. Long lists are read one at a time, so that they leave the other forks to
 * `explain` and plans.
 */
export function readInSlices<T>(
  store: SwarmStore,
  clock: Clock,
  read: (view: View, pause: Pause) => Promise<T[]>,
): Promise<T[]> {
  const enqueue = queues.getOrInsertComputed(store, oneAtATime);
  return enqueue(async () => {
    const fork = tryFork(store, clock);
    try {
      if (fork === undefined) return await read(store.view(), undefined);
      return await read(fork.view(), () => yieldToEventLoop(clock));
    } finally {
      fork?.close();
    }
  });
}

function tryFork(store: SwarmStore, clock: Clock): StateFork | undefined {
  try {
    return store.fork({ now: () => clock.now() });
  } catch (error) {
    if (isStoreError(error) && error.code === "busy") return undefined;
    throw error;
  }
}
