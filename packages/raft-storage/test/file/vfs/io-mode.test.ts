import { expect, it } from "vitest";
import { IoModeSelector } from "../../../src/file/vfs/io-mode.ts";
import {
  BLOCKING_PAUSE_MS,
  BLOCKING_PAUSE_MS_MAX,
  BLOCKING_SAMPLES,
  BLOCKING_STALL_MS,
} from "../../../src/index.ts";

function feed(pace: IoModeSelector, tookMs: readonly number[], nowMs: number): void {
  for (const took of tookMs) pace.record(took, nowMs);
}
const fast = Array.from({ length: BLOCKING_SAMPLES }, () => 0.2);
const slow = Array.from({ length: BLOCKING_SAMPLES }, () => 2.5);

it("keeps a fixed mode", () => {
  for (const mode of ["blocking", "background"] as const) {
    const pace = new IoModeSelector(mode);
    feed(pace, [...fast, ...slow, 100], 0);
    expect(pace.blocking).toBe(mode === "blocking");
  }
});

it("uses blocking calls for a fast disk, and never for a slow one", () => {
  const pace = new IoModeSelector("auto");
  expect(pace.blocking).toBe(false);
  feed(pace, slow, 0);
  expect(pace.blocking).toBe(false);
  feed(pace, fast.slice(1), 0);
  expect(pace.blocking).toBe(false);
  // What waited for our own event loop does not count against the disk.
  feed(pace, [30], 0);
  expect(pace.blocking).toBe(true);
});

it("pauses blocking calls after a stall, longer each time, and resets after a quiet period", () => {
  const pace = new IoModeSelector("auto");
  const stallAt = (nowMs: number): void => {
    feed(pace, fast, nowMs);
    expect(pace.blocking, `at ${nowMs}`).toBe(true);
    pace.record(BLOCKING_STALL_MS, nowMs);
    expect(pace.blocking).toBe(false);
  };
  let nowMs = BLOCKING_PAUSE_MS_MAX + 1;
  stallAt(nowMs);
  for (const pauseMs of [1, 2, 4, 8, 16, 32, 60, 60].map((times) => times * BLOCKING_PAUSE_MS)) {
    feed(pace, fast, nowMs + pauseMs - 1);
    expect(pace.blocking, `before ${pauseMs} are over`).toBe(false);
    nowMs += pauseMs;
    stallAt(nowMs);
  }
  nowMs += 3 * BLOCKING_PAUSE_MS_MAX;
  stallAt(nowMs);
  stallAt(nowMs + BLOCKING_PAUSE_MS);
});
