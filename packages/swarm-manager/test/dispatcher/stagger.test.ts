import { expect, test } from "vitest";
import { stagger } from "../../src/dispatcher/stagger.ts";
import { createManualClock } from "../support/manual-clock.ts";

const DURATION_MS = 1_000;

function setup(count: number) {
  const clock = createManualClock();
  const done: number[] = [];
  const items = Array.from({ length: count }, (_, item) => item);
  const stop = stagger(items, (item) => done.push(item), { clock, durationMs: DURATION_MS });
  return { clock, done, items, stop };
}

test("many items are spread evenly over the time, in order", async () => {
  const { clock, done, items } = setup(995);
  expect(done).toHaveLength(100);
  await clock.advance(DURATION_MS / 2);
  expect(done).toHaveLength(600);
  await clock.advance(DURATION_MS / 2);
  expect(done).toEqual(items);
  expect(clock.timers).toBe(0);
});

test("few items run one by one, and no timer remains", async () => {
  const { clock, done } = setup(2);
  expect(done).toEqual([0]);
  await clock.advance(DURATION_MS);
  expect(done).toEqual([0, 1]);
  expect(setup(0).clock.timers).toBe(0);
});

test("pending items can be dropped", async () => {
  const { clock, done, stop } = setup(100);
  stop();
  await clock.advance(DURATION_MS);
  expect(done).toHaveLength(10);
});
