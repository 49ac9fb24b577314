import { expect, test } from "vitest";
import { createDialPacer } from "../../../src/protocols/logs/dial-pacer.ts";
import { systemClock } from "../../../src/system/clock.ts";

test("dials take turns, and those of a client that has left are skipped", async () => {
  let nowMs = 0;
  const untilTurn = createDialPacer({
    ...systemClock,
    setTimer: (delayMs, run) => {
      const endMs = nowMs + delayMs;
      return systemClock.setTimer(0, () => {
        nowMs = endMs;
        run();
      });
    },
  });
  const dial = (signal?: AbortSignal) =>
    untilTurn(signal).then(
      () => nowMs,
      () => "aborted",
    );
  const times = await Promise.all([dial(), dial(AbortSignal.abort()), dial(), dial()]);
  expect(times).toEqual([3, "aborted", 6, 9]);
});
