import { setTimeout as sleep } from "node:timers/promises";
import type { LocalNode } from "@waggle/local-swarm/testing";
import { median } from "../figures.ts";
import { longestPause, termOf } from "../orchestration/managers.ts";
import { watchMemory } from "../watch-memory.ts";

const WRITE_INTERVAL_MS = 200;

/** What some work has done to the leader. */
export interface LeaderCost {
  readonly growthMb: number;
  /** The longest turn of its event loop, in CPU time. */
  readonly pauseMs: number;
  readonly medianWriteMs: number;
  readonly slowestWriteMs: number;
  readonly failedWrites: number;
  readonly elections: number;
}

/** Runs `work`, while a client changes the swarm's labels five times a second. */
export async function watchLeader<T>(
  leader: LocalNode,
  work: () => Promise<T>,
): Promise<[T, LeaderCost]> {
  const term = await termOf(leader);
  await longestPause(leader);
  const growth = await watchMemory(leader.pid!);
  const done = new AbortController();
  const [result, writes] = await Promise.all([
    work().finally(() => done.abort()),
    writeUntil(leader, done.signal),
  ]);
  const cost = {
    ...writes,
    growthMb: await growth(),
    pauseMs: await longestPause(leader),
    elections: (await termOf(leader)) - term,
  };
  return [result, cost];
}

async function writeUntil({ client }: LocalNode, signal: AbortSignal) {
  const writesMs: number[] = [];
  let failedWrites = 0;
  while (!signal.aborted) {
    const startMs = performance.now();
    const Labels = { written: String(startMs) };
    await client.swarm.update((spec) => ({ ...spec, Labels })).catch(() => failedWrites++);
    writesMs.push(performance.now() - startMs);
    await sleep(WRITE_INTERVAL_MS);
  }
  return { medianWriteMs: median(writesMs), slowestWriteMs: Math.max(...writesMs), failedWrites };
}
