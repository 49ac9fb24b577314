import { expect, test } from "vitest";
import { Backoff, sleep, withDeadline } from "../../src/internal.ts";
import { createManualClock } from "../work/manual-clock.ts";

test("a sleep ends after its delay, or when its signal is aborted, and leaves no timer", async () => {
  const clock = createManualClock();
  const abort = new AbortController();
  const ended: string[] = [];
  void sleep(clock, 10, abort.signal).then(() => ended.push("short"));
  void sleep(clock, 99, abort.signal).then(() => ended.push("long"));
  await clock.advance(10);
  expect(ended).toEqual(["short"]);
  abort.abort();
  await sleep(clock, 99, abort.signal);
  expect([ended, clock.timers()]).toEqual([["short", "long"], 0]);
});

test("a deadline aborts the work", async () => {
  const clock = createManualClock();
  const work = withDeadline(clock, 10, (signal) => sleep(clock, 99, signal).then(clock.now));
  await clock.advance(99);
  expect(await work).toBe(10);
});

test("work whose parent is aborted already starts with an aborted signal", async () => {
  const clock = createManualClock();
  const reason = (signal: AbortSignal) => Promise.resolve(signal.reason as unknown);
  expect(await withDeadline(clock, 10, reason, AbortSignal.abort("ended"))).toBe("ended");
  expect(clock.timers()).toBe(0);
});

test("a backoff doubles up to its limit, and starts again after a success", () => {
  const backoff = new Backoff(100, 500);
  const delays = Array.from({ length: 2_000 }, () => backoff.next());
  expect([...new Set(delays)]).toEqual([100, 200, 400, 500]);
  backoff.reset();
  expect(backoff.next()).toBe(100);
});
