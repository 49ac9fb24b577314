import { expect, it } from "vitest";
import { createCallBatcher } from "../../src/loop/call-batcher.ts";
import {
  BATCHED_CALLS_MAX,
  CALL_BATCH_WAIT_MS,
  UNBATCHED_CALLS_PER_SECOND,
} from "../../src/limits.ts";
import { createManualClock } from "../support/manual-clock.ts";

function setup() {
  const clock = createManualClock();
  const gather = createCallBatcher(clock);
  let passed = 0;
  const pass = async (): Promise<void> => {
    await gather();
    passed += 1;
  };
  /** Returns how many of all callers have passed after the time. */
  const call = async (count: number, thenMs = 0): Promise<number> => {
    for (let at = 0; at < count; at += 1) void pass();
    await clock.advance(thenMs);
    return passed;
  };
  return { clock, call };
}

it("lets rare callers pass at once", async () => {
  const { call, clock } = setup();
  for (let count = 1; count <= 30; count += 1) {
    expect(await call(1)).toBe(count);
    await clock.advance(2_000 / UNBATCHED_CALLS_PER_SECOND);
  }
});

it("lets frequent callers pass together, when the first has waited long enough", async () => {
  const { call } = setup();
  const free = await call(UNBATCHED_CALLS_PER_SECOND);
  expect(free).toBe(UNBATCHED_CALLS_PER_SECOND);
  expect(await call(2, CALL_BATCH_WAIT_MS - 1)).toBe(free);
  expect(await call(1, 1)).toBe(free + 3);
  await call(0, 5_000);
  expect(await call(1)).toBe(free + 4);
});

it("does not let a full group wait", async () => {
  const { call, clock } = setup();
  const free = await call(UNBATCHED_CALLS_PER_SECOND);
  expect(await call(BATCHED_CALLS_MAX - 1)).toBe(free);
  expect(await call(1)).toBe(free + BATCHED_CALLS_MAX);
  expect(clock.timers).toBe(0);
});
