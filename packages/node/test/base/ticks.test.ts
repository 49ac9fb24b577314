import { createScheduler } from "@waggle/simkit";
import { expect, test, vi } from "vitest";
import { createTicks } from "../../src/base/ticks.ts";

function setup(swarmSize: number) {
  const time = createScheduler();
  const setTimer = (delayMs: number, call: () => void) => time.schedule(delayMs, call);
  const ticks = createTicks({ setTimer }, () => swarmSize);
  /** Returns the seconds at which the check has run. */
  const every = (intervalMs: number): number[] => {
    const runs: number[] = [];
    const check = (): void => {
      runs.push(time.now() / 1_000);
      ticks.setTimer(intervalMs, check);
    };
    ticks.setTimer(intervalMs, check);
    return runs;
  };
  return { time, ticks, every };
}

test.each([
  { nodes: 32, often: [5, 10, 15, 20, 25, 30], rare: [15, 30] },
  { nodes: 64, often: [10, 20, 30], rare: [20] },
])("among $nodes nodes, checks that begin apart run together", ({ nodes, often, rare }) => {
  const { time, every } = setup(nodes);
  const first = every(5_000);
  time.runUntil(1_700);
  const second = every(15_000);
  time.runUntil(30_000);
  expect([first, second, time.eventsRun]).toEqual([often, rare, often.length]);
});

test("a delay that is no multiple of a tick is exact", () => {
  const { time, every } = setup(64);
  const runs = every(2_000);
  time.runUntil(7_000);
  expect(runs).toEqual([2, 4, 6]);
});

test("a check may cancel another in the same tick; the ticks end with the last check, and start again", () => {
  const { time, ticks, every } = setup(1);
  const cancelled = vi.fn();
  ticks.setTimer(5_000, () => cancel());
  const cancel = ticks.setTimer(5_000, cancelled);
  time.runUntil(61_000);
  expect(cancelled).not.toHaveBeenCalled();
  expect(time.eventsRun).toBe(2);
  const runs = every(5_000);
  time.runUntil(70_000);
  expect(runs).toEqual([66]);
});
