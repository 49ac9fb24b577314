import { expect, test } from "vitest";
import { reconnectDelayMs, ReconnectPacer } from "../../src/session/backoff.ts";

test("the first retry is immediate, then the pause doubles from 100 ms to 8 s", () => {
  const longest = Array.from({ length: 11 }, (_, failures) => reconnectDelayMs(failures, () => 1));
  expect(longest).toEqual([0, 0, 100, 200, 400, 800, 1600, 3200, 6400, 8000, 8000]);
  expect(reconnectDelayMs(1e6, () => 1)).toBe(8000);
});

test("jitter takes at most half of the pause", () => {
  expect(reconnectDelayMs(5, () => 0)).toBe(400);
});

test.each([
  { retryAfterMs: 8_000, durationMs: 18_000, pausesS: [8, 8, 16, 32, 48, 48] },
  { retryAfterMs: 8_000, durationMs: 10, pausesS: [8, 8, 8, 8, 8, 8] },
  { retryAfterMs: 1_000, durationMs: 18_000, pausesS: [4, 4, 4, 4, 4, 4] },
])(
  "an agent that is asked to return in $retryAfterMs ms after $durationMs ms pauses $pausesS s",
  ({ retryAfterMs, durationMs, pausesS }) => {
    const pacer = new ReconnectPacer(() => 1);
    const outcome = { kind: "lost", opened: false, reason: "busy", retryAfterMs } as const;
    const attempt = { outcome, durationMs, hasUntriedManagers: false, swarmSize: 4_096 };
    expect(pausesS.map(() => pacer.pauseMsAfter(attempt) / 1_000)).toEqual(pausesS);
  },
);
