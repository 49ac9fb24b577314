import { getEventListeners } from "node:events";
import { expect, test, vi } from "vitest";
import { type PeriodicWork, runPeriodically, sleep } from "../../src/internal.ts";
import { createManualClock } from "../work/manual-clock.ts";

type Work = (periodic: PeriodicWork, clock: ReturnType<typeof createManualClock>) => unknown;

/** Runs `work` with an interval of 100 ms. `runs` has the time at which each run started. */
function start(work: Work = () => undefined, { immediate = false } = {}) {
  const clock = createManualClock();
  const parent = new AbortController();
  const warn = vi.fn();
  const runs: number[] = [];
  const context = { clock, logger: { warn }, signal: parent.signal, immediate };
  const periodic = runPeriodically(context, "count", 100, (own) => {
    runs.push(clock.now());
    return work(own, clock);
  });
  return { clock, parent, warn, runs, periodic };
}

const take30Ms: Work = (_, clock) => sleep(clock, 30);

test("the interval is the pause before each run, so runs never overlap", async () => {
  const { clock, runs } = start(take30Ms);
  await clock.advance(400);
  expect(runs).toEqual([100, 230, 360]);
});

test("an immediate run starts during the call", async () => {
  const { clock, runs } = start(undefined, { immediate: true });
  expect(runs).toEqual([0]);
  await clock.advance(100);
  expect(runs).toEqual([0, 100]);
});

test("an error is logged once, and again after another error or a success", async () => {
  const outcomes = ["full", "full", "gone", "full", undefined, "full", "full"];
  const { clock, warn, runs } = start(() => {
    const message = outcomes.shift();
    if (message === "gone") return Promise.reject(new Error(message));
    if (message !== undefined) throw new Error(message);
    return undefined;
  });
  await clock.advance(800);
  expect(runs).toHaveLength(8);
  expect(warn.mock.calls).toEqual(
    ["full", "gone", "full", "full"].map((error) => ["could not count", { error }]),
  );
});

test("a wake-up ends the pause, and several during a run cause one more run", async () => {
  const { clock, runs, periodic } = start(take30Ms);
  await clock.advance(10);
  periodic.wake();
  await clock.advance(10);
  periodic.wake();
  periodic.wake();
  await clock.advance(200);
  expect(runs).toEqual([10, 40, 170]);
});

test.each(["signal", "stop"])("%s ends a pause, and leaves no timer or listener", async (way) => {
  const { clock, parent, runs, periodic } = start();
  await clock.advance(150);
  if (way === "signal") parent.abort();
  else periodic.stop();
  await periodic.ended;
  periodic.wake();
  expect(clock.timers()).toBe(0);
  expect(getEventListeners(parent.signal, "abort")).toEqual([]);
  await clock.advance(500);
  expect(runs).toEqual([100]);
});

test("a stop waits for the current run, and does not log its interruption", async () => {
  const { clock, warn, periodic } = start(async ({ signal }, clock) => {
    await sleep(clock, 30);
    signal.throwIfAborted();
  });
  const endedAt = periodic.ended.then(clock.now);
  await clock.advance(110);
  periodic.stop();
  await clock.advance(500);
  expect(await endedAt).toBe(130);
  expect(warn).not.toHaveBeenCalled();
});

test("the first run can stop the work", async () => {
  const { runs, periodic } = start(({ stop }) => stop(), { immediate: true });
  await periodic.ended;
  expect(runs).toEqual([0]);
});

test("nothing runs if the signal is already aborted", async () => {
  const work = vi.fn();
  const context = { clock: createManualClock(), logger: console, signal: AbortSignal.abort() };
  await runPeriodically({ ...context, immediate: true }, "count", 100, work).ended;
  await runPeriodically(context, "count", 100, work).ended;
  expect(work).not.toHaveBeenCalled();
});

test("the clock's timers for checks are preferred", async () => {
  const [exact, shared] = [createManualClock(), createManualClock()];
  const clock = { ...exact, setCheckTimer: shared.setTimer.bind(shared) };
  const periodic = runPeriodically({ clock, logger: console }, "count", 100, () => undefined);
  expect([exact.timers(), shared.timers()]).toEqual([0, 1]);
  periodic.stop();
  await periodic.ended;
});
