import { setImmediate, setTimeout } from "node:timers/promises";
import { createLocalProposer, createSwarmStore } from "@waggle/swarm-state";
import type { SwarmStore } from "@waggle/swarm-state";
import { clock } from "./planning-swarm.ts";
import { watchEventLoop } from "./processor-time.ts";

/**
 * Restores a snapshot of the store into a new one. Returns the longest pause of the event loop, in
 * CPU time.
 */
export async function measureRestore(store: SwarmStore): Promise<number> {
  const chunks: Uint8Array[] = [];
  for await (const chunk of store.snapshot()) chunks.push(chunk);
  async function* readFromDisk(): AsyncGenerator<Uint8Array> {
    for (const chunk of chunks) yield await setImmediate(chunk);
  }
  const follower = createSwarmStore({ proposer: createLocalProposer(), now: () => clock.now() });
  const stopWatching = watchEventLoop();
  await follower.restore(store.view().index, readFromDisk());
  // Lets the watch see the last event-loop iteration.
  await setTimeout(5);
  return stopWatching();
}
