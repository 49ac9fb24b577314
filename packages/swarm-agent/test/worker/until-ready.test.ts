import { expect, onTestFinished, test } from "vitest";
import { READY_WAIT_MS_MAX } from "../../src/limits.ts";
import { TaskRunner } from "../../src/worker/task-runner.ts";
import { READY_CHECK_MS } from "../../src/worker/until-ready.ts";
import { createManualClock, settle } from "../support/clock.ts";
import { createScriptedController } from "../support/controllers.ts";
import { testTask } from "../support/tasks.ts";

/** A task that has started, and is not ready. */
async function setup(task = testTask()) {
  const [clock, controller] = [createManualClock(), createScriptedController()];
  const port = { isOpen: false, failure: "" };
  const states = new Set<string>();
  const runner = new TaskRunner({
    task,
    status: task.status,
    clock,
    resolve: () => Promise.resolve(controller),
    persist: () => Promise.resolve(),
    conditions: () => [],
    onStatus: ({ state }) => states.add(state),
    whyNotReady: () =>
      Promise.resolve(
        port.failure ? { failure: port.failure } : port.isOpen ? undefined : "its port is closed",
      ),
  });
  onTestFinished(() => runner.release());
  await settle();
  await clock.advance(READY_CHECK_MS);
  expect(runner.status()).toMatchObject({ state: "starting", message: "its port is closed" });
  return { runner, clock, controller, port, states };
}

test("a task runs once it is ready, and its later exit is seen", async () => {
  const { runner, clock, controller, port } = await setup();
  port.isOpen = true;
  await clock.advance(READY_CHECK_MS);
  expect(runner.status()).toMatchObject({ state: "running", message: "started" });
  controller.exit(0);
  await settle();
  expect(runner.status().state).toBe("complete");
});

test("a task that ends before it is ready never counts as running", async () => {
  const { runner, controller, states } = await setup();
  controller.exit(3);
  await settle();
  expect(runner.status()).toMatchObject({ state: "failed", error: "task: non-zero exit (3)" });
  expect(states).not.toContain("running");
});

test("a task that does not become ready is killed, and has the reason as its error", async () => {
  const { runner, clock, controller } = await setup();
  await clock.advance(READY_WAIT_MS_MAX);
  const error = "not ready within 300 s: its port is closed";
  expect(runner.status()).toMatchObject({ state: "failed", error });
  expect(controller.calls).toContain("terminate");
});

test("a task can be stopped while it is not ready", async () => {
  const { runner } = await setup();
  await runner.stop();
  expect(runner.status().state).toBe("shutdown");
});

test("wrong answers count after the start period, and fail the task a minute later", async () => {
  const times = { intervalMs: 0, timeoutMs: 0, startPeriodMs: 20_000, startIntervalMs: 0 };
  const { runner, clock, port } = await setup(
    testTask({}, { healthCheck: { test: [], retries: 0, ...times } }),
  );
  const answer = async (failure: string, seconds: number) => {
    port.failure = failure;
    for (let second = 0; second < seconds; second++) await clock.advance(1_000);
    return runner.status();
  };
  expect((await answer("503", 15)).reason).toBeUndefined();
  expect(await answer("503", 10)).toMatchObject({ reason: "unhealthy-start", message: "503" });
  const status = await answer("500", 5);
  expect(status.message).toBe("500");
  // A changed status would restart the deadline of the deployment.
  expect(await answer("503", 5)).toEqual(status);
  expect((await answer("500", 50)).error).toMatch(/^not ready within 8\d s: 500$/);
});
