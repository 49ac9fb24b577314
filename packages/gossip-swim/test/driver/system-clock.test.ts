import { expect, test } from "vitest";
import { createSystemClock } from "../../src/driver/system-clock.ts";

const clock = createSystemClock();

test("no timer fires before its time, whatever part of a millisecond it ends at", async () => {
  const early: number[] = [];
  for (let turn = 0; turn < 100; turn += 1) {
    const dueMs = clock.now() + 1 + turn / 100;
    await new Promise<void>((resolve) => clock.setTimer(dueMs - clock.now(), resolve));
    if (clock.now() < dueMs) early.push(dueMs);
  }
  expect(early).toEqual([]);
});

test("a very long or infinite timeout does not fire at once", async () => {
  const fired: number[] = [];
  const cancels = [1e10, Infinity].map((delayMs) =>
    clock.setTimer(delayMs, () => fired.push(delayMs)),
  );
  await new Promise<void>((resolve) => clock.setTimer(5, resolve));
  for (const cancel of cancels) cancel();
  expect(fired).toEqual([]);
});
