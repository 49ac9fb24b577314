import { expect, onTestFinished, test } from "vitest";
import { silentLogger } from "../../src/events.ts";
import { UsageMeter } from "../../src/worker/usage-meter.ts";
import { createManualClock } from "../support/clock.ts";

/** Each task uses half a processor. `hung` never answers, and `broken` fails. */
function setup(...ids: string[]) {
  const clock = createManualClock(0);
  const running = new Set(ids);
  const reads: string[] = [];
  const stopped = new AbortController();
  onTestFinished(() => stopped.abort());
  const meter = new UsageMeter({
    running: () => [...running],
    read: async (id) => {
      reads.push(id);
      if (id === "hung") await new Promise(() => undefined);
      if (id === "broken") throw new Error("the Engine is away");
      return { cpuMs: clock.now() / 2, memoryBytes: clock.now() };
    },
    clock,
    logger: silentLogger,
    signal: stopped.signal,
  });
  const usageOf = async (...wanted: string[]) => {
    const usage = meter.usageOf(wanted);
    await clock.advance(2_500);
    return usage;
  };
  return { clock, running, reads, usageOf };
}

test("a new task is measured twice, so that its first report has its CPU use", async () => {
  const { usageOf } = setup("web");
  expect(await usageOf("web", "unknown")).toEqual([
    { taskId: "web", current: { cpu: 0.5, memoryBytes: 500 }, history: [] },
  ]);
});

test("requests at the same time share their measurements", async () => {
  const { usageOf, reads } = setup("web");
  await Promise.all([usageOf("web"), usageOf("web"), usageOf("web")]);
  expect(reads).toEqual(["web", "web"]);
});

test("the history has the last ten minutes", async () => {
  const { clock, usageOf } = setup("web");
  await clock.advance(3_600_000);
  const [{ history } = { history: [] }] = await usageOf("web");
  expect(history).toHaveLength(60);
  expect(history.at(0)).toEqual({ cpu: 0.5, memoryBytes: 3_010_000 });
  expect(history.at(-1)).toEqual({ cpu: 0.5, memoryBytes: 3_600_000 });
});

test("an ended task keeps its history for ten minutes", async () => {
  const { clock, running, usageOf } = setup("web");
  await clock.advance(20_000);
  running.clear();
  await clock.advance(10_000);
  expect(await usageOf("web")).toEqual([
    { taskId: "web", current: null, history: [null, { cpu: 0.5, memoryBytes: 20_000 }, null] },
  ]);
  await clock.advance(600_000);
  expect(await usageOf("web")).toEqual([]);
});

test("a task that cannot be measured does not hold up the others", async () => {
  const { clock, usageOf } = setup("hung", "broken", "web");
  await clock.advance(33_000);
  expect(await usageOf("hung", "broken", "web")).toMatchObject([
    { current: null, history: [null, null, null] },
    { current: null, history: [null, null, null] },
    { current: { cpu: 0.5 }, history: [null, { cpu: 0.5 }, { cpu: 0.5 }] },
  ]);
});
