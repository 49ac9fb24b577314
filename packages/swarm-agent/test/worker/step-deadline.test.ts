import { expect, onTestFinished, test } from "vitest";
import type { NodeCondition, Task } from "@waggle/swarm-state";
import { ExecutorError } from "../../src/errors.ts";
import type { Controller } from "../../src/executor.ts";
import { STEP_SILENCE_MS_MAX, TERMINATE_TIMEOUT_MS } from "../../src/limits.ts";
import { TaskRunner } from "../../src/worker/task-runner.ts";
import { createManualClock } from "../support/clock.ts";
import { createScriptedController } from "../support/controllers.ts";
import { id, testTask } from "../support/tasks.ts";

const notNow = (): Promise<never> => Promise.reject(new ExecutorError("temporary", "not now"));
/** It ignores its signal too. */
const hang = (): Promise<never> => new Promise(() => undefined);

const container = testTask(
  { addresses: [{ networkId: id("front"), address: "10.0.0.2" }] },
  { image: "nginx", stopGracePeriodMs: 0 },
);

function setup(
  methods: Partial<Controller>,
  conditions: readonly NodeCondition[] = [],
  task: Task = container,
) {
  const clock = createManualClock();
  const controller = { ...createScriptedController(), ...methods };
  const runner = new TaskRunner({
    task,
    status: task.status,
    clock,
    resolve: () => Promise.resolve(controller),
    persist: () => Promise.resolve(),
    onStatus: () => undefined,
    conditions: () => conditions,
  });
  onTestFinished(() => runner.release());
  const after = async (ms: number): Promise<string> => {
    await clock.advance(ms);
    const { state, error } = runner.status();
    return error === "" ? state : `${state}: ${error}`;
  };
  return { runner, clock, controller, after };
}

test.each([
  ["prepare", "preparing: not now", "rejected: not prepared within 63 s: not now"],
  ["start", "starting: not now", "failed: not started within 63 s: not now"],
])("%s is not retried forever", async (step, waiting, ended) => {
  const { after } = setup({ [step]: notNow });
  expect(await after(60_000)).toBe(waiting);
  expect(await after(3_000)).toBe(ended);
});

test.each<[Omit<NodeCondition, "message">, boolean, boolean]>([
  [{ kind: "disk" }, true, true],
  [{ kind: "disk", subject: "engine" }, true, false],
  [{ kind: "engine" }, true, false],
  [{ kind: "network" }, true, false],
  [{ kind: "network", subject: id("front") }, true, false],
  [{ kind: "network", subject: id("back") }, false, false],
  [{ kind: "port", subject: "80/tcp" }, false, false],
])(
  "the condition %j shortens the wait of the tasks that it concerns",
  async (condition, ...concerns) => {
    for (const [index, task] of [container, testTask()].entries()) {
      const { after } = setup({ prepare: notNow }, [{ ...condition, message: "broken" }], task);
      expect(await after(15_000)).toBe(
        concerns[index] === true
          ? "rejected: not prepared within 15 s: not now; broken"
          : "preparing: not now",
      );
    }
  },
);

test("a step that hangs is aborted, and the task ends even if the step does not", async () => {
  const signals: AbortSignal[] = [];
  const { after } = setup({ prepare: ({ signal }) => (signals.push(signal), hang()) });
  expect(await after(STEP_SILENCE_MS_MAX - 1)).toBe("preparing");
  expect(await after(1)).toBe("rejected: not prepared within 360 s: it made no progress");
  expect(signals.map(({ aborted }) => aborted)).toEqual([true]);
});

test("a step that makes progress is not aborted, also with a condition", async () => {
  let report: ((message: string) => void) | undefined;
  const { after } = setup({ prepare: ({ onProgress }) => ((report = onProgress), hang()) }, [
    { kind: "disk", message: "full" },
  ]);
  for (let round = 0; round < 100; round += 1) {
    expect(await after(10_000)).toBe("preparing");
    report!("pulling");
  }
  expect(await after(15_000)).toBe("rejected: not prepared within 15 s: full");
});

test("the start period of a health check and the grace period are not shortened", async () => {
  const hourMs = 3_600_000;
  const times = { intervalMs: 1, timeoutMs: 1, startIntervalMs: 0, startPeriodMs: hourMs };
  const healthCheck = { ...times, test: ["CMD", "true"], retries: 1 };
  const starting = setup({ start: hang }, [], testTask({}, { healthCheck }));
  expect(await starting.after(hourMs)).toBe("starting");
  expect(await starting.after(hourMs)).toMatch(/^failed: not started/);

  const task = testTask({ desiredState: "shutdown" }, { stopGracePeriodMs: hourMs });
  const stopping = setup({ shutdown: hang }, [], task);
  expect(await stopping.after(hourMs)).toBe("assigned");
  expect(await stopping.after(hourMs)).toMatch(/not stopped/);
});

test.each([notNow, hang])("a task that cannot be stopped still ends", async (shutdown) => {
  const conditions = [{ kind: "engine", message: "frozen" } as const];
  const { after, runner } = setup({ shutdown, terminate: hang }, conditions);
  expect(await after(0)).toBe("running");
  const stopped = runner.stop();
  expect(await after(15_000 + TERMINATE_TIMEOUT_MS)).toMatch(
    /^failed: not stopped within 15 s, so it may still run: .*frozen$/,
  );
  await stopped;
});

test("a task that runs has no deadline, but one that has ended does", async () => {
  const status = { containerId: "c", pid: 42, exitCode: undefined as number | undefined };
  const { after } = setup({ wait: notNow, status: () => status }, [
    { kind: "disk", message: "full" },
  ]);
  expect(await after(3_600_000)).toBe("running: not now");
  status.exitCode = 1;
  expect(await after(32_000)).toMatch(/^failed: not cleaned up/);
});
