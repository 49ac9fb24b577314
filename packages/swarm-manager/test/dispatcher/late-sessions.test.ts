import { expect, test, vi } from "vitest";
import { LateSessionWatch } from "../../src/dispatcher/late-sessions.ts";
import type { LateSessions } from "../../src/index.ts";
import { createManualClock } from "../support/manual-clock.ts";

const session = { nodeId: "n", sessionId: "s" };

function setUp(lagMs = 0) {
  const clock = createManualClock();
  const leader = {
    isAway: false,
    silences: [] as number[],
    reports: 0,
    reportLateSessions({ sessions }: LateSessions): Promise<void> {
      if (this.isAway) return Promise.reject(new Error("no leader"));
      this.reports += 1;
      this.silences.push(...sessions.map(({ silentMs }) => silentMs));
      return Promise.resolve();
    },
  };
  const setTimer = vi.fn((ms: number, call: () => void) => clock.setTimer(ms + lagMs, call));
  const watch = new LateSessionWatch({ managerId: "m", leader, clock: { ...clock, setTimer } });
  watch.add(session);
  return { clock, leader, watch, setTimer };
}

test("a silence is reported while it grows, and its end until the leader has it", async () => {
  const { clock, leader, watch } = setUp();
  await clock.advance(9_000);
  watch.heard(session);
  leader.isAway = true;
  await clock.advance(2_000);
  leader.isAway = false;
  await clock.advance(3_000);
  expect(leader.silences).toEqual([7_500, 8_000, 8_500, 0]);
  expect(watch.remove(session)).toBe(4_500);
  expect(clock.timers).toBe(0);
});

test("a slow manager does not count its own delay as silence", async () => {
  const { clock, leader } = setUp(3_000);
  await clock.advance(30_000);
  expect(leader.silences).toEqual([]);
});

test("while agents answer, the only wake-ups are those for the regular reports", async () => {
  const { clock, leader, watch, setTimer } = setUp();
  for (let beat = 0; beat < 12; beat += 1) {
    await clock.advance(5_000);
    watch.heard(session);
  }
  expect(leader.reports).toBe(30);
  expect(setTimer).toHaveBeenCalledTimes(31);
});

test.each([600, 1_100, 1_600, 2_100, 2_499])(
  "a session that was last heard at %i ms is late at the first tick 7.5 s after the next one",
  async (heardAtMs) => {
    const { clock, leader, watch } = setUp();
    await clock.advance(heardAtMs);
    watch.heard(session);
    await clock.advance(500 - (heardAtMs % 500) + 7_499);
    expect(leader.silences).toEqual([]);
    await clock.advance(1);
    expect(leader.silences).toEqual([7_500]);
  },
);
