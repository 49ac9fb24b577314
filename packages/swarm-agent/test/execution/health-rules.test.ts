import { orAborted } from "@waggle/swarm-state/internal";
import { expect, test } from "vitest";
import { silentLogger } from "../../src/events.ts";
import { tolerateUnhealthyStart } from "../../src/execution/health-rules.ts";
import { SLOW_START_MS_MAX } from "../../src/limits.ts";
import { createManualClock } from "../support/clock.ts";
import { testTask } from "../support/tasks.ts";

function stayUnhealthy(signal: AbortSignal) {
  const clock = createManualClock();
  const task = testTask({ service: { name: "web", labels: { "waggle.compose": "true" } } });
  const untilChanged = (until: AbortSignal) => orAborted(new Promise(() => undefined), until);
  const wait = tolerateUnhealthyStart(
    { task, clock, logger: silentLogger, output: "", untilChanged },
    { signal },
  );
  return { clock, wait };
}

test("a task that never becomes healthy is given up at the deadline", async () => {
  const { clock, wait } = stayUnhealthy(new AbortController().signal);
  let isOver = false;
  void wait.then(() => (isOver = true));
  await clock.advance(SLOW_START_MS_MAX - 1);
  expect(isOver).toBe(false);
  await clock.advance(1);
  expect(await wait).toBeUndefined();
  expect(clock.pending()).toBe(0);
});

test("a stop of such a task is no failure of its check", async () => {
  const stop = new AbortController();
  const { wait } = stayUnhealthy(stop.signal);
  stop.abort();
  await expect(wait).rejects.toThrow(/abort/);
});
