import { expect, it, vi } from "vitest";
import { createMonotonicClock } from "../../src/system/clock.ts";

it("counts the time while the machine was suspended", () => {
  let awakeMs = 5_000;
  let uptimeMs = 900_000;
  const now = createMonotonicClock(
    () => awakeMs,
    () => uptimeMs,
    () => 1e12 + uptimeMs,
  );
  expect(now()).toBe(5_000);
  uptimeMs += 3_600_000;
  awakeMs += 1_000;
  uptimeMs += 1_000;
  expect(now()).toBe(3_606_000);
  awakeMs += 10;
  expect(now()).toBe(3_606_010);
});

it("reads the uptime only after a jump of the wall clock, and ignores a clock that was set", () => {
  let [awakeMs, setByMs] = [0, 0];
  const uptimeMs = vi.fn(() => awakeMs);
  const now = createMonotonicClock(
    () => awakeMs,
    uptimeMs,
    () => awakeMs + setByMs,
  );
  awakeMs += 60_000;
  expect([now(), uptimeMs.mock.calls.length]).toEqual([60_000, 1]);
  setByMs = 3_600_000;
  expect([now(), now(), uptimeMs.mock.calls.length]).toEqual([60_000, 60_000, 2]);
});
