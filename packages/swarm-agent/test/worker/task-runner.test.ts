import { expect, onTestFinished, test, vi } from "vitest";
import type { Task, TaskStatus } from "@waggle/swarm-state";
import { ExecutorError } from "../../src/errors.ts";
import type { Controller, TaskExit } from "../../src/executor.ts";
import type { StepHooks } from "../../src/worker/execute-step.ts";
import { TaskRunner } from "../../src/worker/task-runner.ts";
import { createManualClock, type ManualClock, settle } from "../support/clock.ts";
import { createScriptedController } from "../support/controllers.ts";
import { testTask } from "../support/tasks.ts";

interface Setup {
  readonly runner: TaskRunner;
  readonly clock: ManualClock;
  readonly seen: string[];
  readonly persisted: string[];
}

function setup(
  controller: Controller | ExecutorError,
  task: Task = testTask(),
  status: TaskStatus = task.status,
  hooks: Partial<StepHooks> = {},
): Setup {
  const clock = createManualClock();
  const seen: string[] = [];
  const persisted: string[] = [];
  const text = ({ state, message, error, container }: TaskStatus): string =>
    [state, message, error, container?.pid].filter((part) => part !== "" && part).join(" | ");
  const runner = new TaskRunner({
    ...hooks,
    task,
    status,
    clock,
    resolve: () =>
      controller instanceof ExecutorError
        ? Promise.reject(controller)
        : Promise.resolve(controller),
    persist: (next) => {
      persisted.push(next.state);
      return Promise.resolve();
    },
    conditions: () => [],
    onStatus: (next) => seen.push(text(next)),
  });
  onTestFinished(() => runner.release());
  return { runner, clock, seen, persisted };
}

test("the message of a running task shows a pause", async () => {
  const scripted = createScriptedController();
  const wait: Controller["wait"] = (options) => {
    for (const isPaused of [false, true, true, false]) options.onPaused?.(isPaused);
    return scripted.wait(options);
  };
  const { seen } = setup({ ...scripted, wait });
  await settle();
  expect(seen.slice(4)).toEqual(
    ["started", "paused", "started"].map((it) => `running | ${it} | 42`),
  );
});

test("a single task of a Compose service reports whether it listens, until it does", async () => {
  const listens = vi.fn<() => Promise<boolean>>().mockRejectedValueOnce(new Error("unknown"));
  listens.mockResolvedValueOnce(false).mockResolvedValueOnce(false).mockResolvedValue(true);
  const task = { ...testTask(), service: { name: "api", labels: { "waggle.compose": "true" } } };
  const { runner, clock, seen } = setup({ ...createScriptedController(), listens }, task);
  const reported = [];
  for (const ms of [0, 250, 500, 1_000, 60_000]) {
    await settle();
    await clock.advance(ms);
    await settle();
    reported.push(runner.status().listens);
  }
  expect(reported).toEqual([undefined, false, false, true, true]);
  expect([listens.mock.calls.length, seen.slice(4).length]).toEqual([4, 3]);
});

test("a running task whose disks cannot be recorded keeps running, with a warning", async () => {
  const task = testTask();
  const logger = { debug: vi.fn(), info: vi.fn(), warn: vi.fn(), error: vi.fn() };
  const hooks = { logger, missingDiskOf: () => Promise.reject(new Error("no access")) };
  const running = { ...task.status, state: "running" } as const;
  const { runner } = setup(createScriptedController(), task, running, hooks);
  await settle();
  expect(runner.status().state).toBe("running");
  expect(logger.warn.mock.calls).toEqual([
    ["could not record the disks of a running task", { taskId: task.id, error: "no access" }],
  ]);
});

test("from assigned to complete", async () => {
  const controller = createScriptedController();
  const { seen, persisted } = setup(controller);
  await settle();
  expect(controller.calls).toEqual(["prepare", "start", "wait"]);
  controller.exit(0);
  await settle();
  expect(seen).toEqual([
    "accepted | accepted",
    "preparing | preparing",
    "ready | prepared",
    "starting | starting",
    "running | started | 42",
    "complete | finished | 42",
  ]);
  expect(persisted).toEqual(["starting", "running", "complete"]);
});

test("a non-zero exit code fails the task and keeps the last message", async () => {
  const controller = createScriptedController();
  const { seen, runner } = setup(controller);
  await settle();
  controller.exit(3);
  await settle();
  expect(seen.at(-1)).toBe("failed | started | task: non-zero exit (3) | 42");
  expect(runner.status().reason).toBe("non-zero-exit");
});

test("the status has the reason of a step's progress, and then that of its error", async () => {
  const started = Promise.withResolvers<undefined>();
  const start: Controller["start"] = ({ onProgress }) => {
    onProgress?.("some words", "unhealthy-start");
    return started.promise;
  };
  const { runner } = setup({ ...createScriptedController(), start });
  await settle();
  expect(runner.status()).toMatchObject({ state: "starting", reason: "unhealthy-start" });
  started.reject(new ExecutorError("start-failed", "other words", { reason: "not-started" }));
  await settle();
  expect(runner.status()).toMatchObject({ state: "failed", reason: "not-started" });
});

test("the reason of an exit is reported with its code, and is read only after a failure", async () => {
  for (const [exitCode, last] of [
    [137, "failed | started | task: non-zero exit (137): out of memory"],
    [0, "complete | finished"],
  ] as const) {
    const wait = (): Promise<TaskExit> => Promise.resolve({ exitCode, reason: "out of memory" });
    const { seen } = setup({ ...createScriptedController(), status: () => undefined, wait });
    await settle();
    expect(seen.at(-1)).toBe(last);
  }
});

test("progress is the status message during its step, and ports are part of the status", async () => {
  const fetched = Promise.withResolvers<undefined>();
  const reports: ((message: string) => void)[] = [];
  const port = { name: "", protocol: "tcp", targetPort: 80, publishMode: "host" } as const;
  const ports = [{ ...port, publishedPort: 49_153 }];
  const controller = createScriptedController({
    prepare: async ({ onProgress }) => {
      reports.push(onProgress!);
      onProgress!("pulling x: 1 of 2 MB");
      onProgress!("pulling x: 1 of 2 MB");
      await fetched.promise;
    },
  });
  const { runner, seen, persisted } = setup({ ...controller, ports: () => ports });
  await settle();
  expect(seen.slice(1)).toEqual(["preparing | preparing", "preparing | pulling x: 1 of 2 MB"]);
  fetched.resolve(undefined);
  await settle();
  reports[0]!("too late");
  expect(seen.slice(3)).toEqual([
    "ready | prepared",
    "starting | starting",
    "running | started | 42",
  ]);
  expect(runner.status().ports).toEqual(ports);
  expect(persisted).toEqual(["starting", "running"]);
});

test("a task without an executor is rejected", async () => {
  const { seen } = setup(new ExecutorError("spec-unsupported", "no engine here"));
  await settle();
  expect(seen).toEqual(["rejected | scheduler assigned task to node | no engine here"]);
});

test("a failed preparation rejects, a failed start fails and terminates what it left", async () => {
  const error = new ExecutorError("start-failed", "starting container failed: no");
  const prepares = setup(createScriptedController({ prepare: () => Promise.reject(error) }));
  const controller = createScriptedController({ start: () => Promise.reject(error) });
  const starts = setup(controller);
  await settle();
  expect(prepares.seen.at(-1)).toBe("rejected | preparing | starting container failed: no");
  expect(starts.seen.at(-1)).toBe("failed | starting | starting container failed: no");
  expect(controller.calls).toEqual(["prepare", "start", "terminate"]);
});

test("a temporary error is retried after a pause, with its text in the status", async () => {
  let left = 2;
  const controller = createScriptedController({
    prepare: () => {
      left -= 1;
      return left < 0
        ? Promise.resolve()
        : Promise.reject(new ExecutorError("temporary", "not now"));
    },
  });
  const { clock, seen } = setup(controller);
  await settle();
  expect(seen.at(-1)).toBe("preparing | preparing | not now");
  await clock.advance(999);
  expect(controller.calls).toEqual(["prepare"]);
  await clock.advance(1);
  expect(controller.calls).toEqual(["prepare", "prepare"]);
  await clock.advance(2000);
  expect(seen.at(-1)).toBe("running | started | 42");
});

test("desired ready holds the task until it is to run", async () => {
  const controller = createScriptedController();
  const task = testTask({ desiredState: "ready" });
  const { runner, seen } = setup(controller, task);
  await settle();
  expect(seen.at(-1)).toBe("ready | prepared");
  runner.assign({ ...task, version: 2, desiredState: "running" });
  await settle();
  expect(seen.at(-1)).toBe("running | started | 42");
  runner.assign({ ...task, version: 3, desiredState: "ready" });
  await settle();
  expect(controller.calls).toEqual(["prepare", "start", "wait"]);
});

test("shutdown interrupts the running step", async () => {
  const controller = createScriptedController({
    prepare: ({ signal }) =>
      new Promise((_, reject) => {
        signal.addEventListener("abort", () => reject(new Error("aborted")));
      }),
  });
  const task = testTask();
  const { runner, seen } = setup(controller, task);
  await settle();
  runner.assign({ ...task, version: 2, desiredState: "shutdown" });
  await settle();
  expect(controller.calls).toEqual(["prepare", "shutdown"]);
  expect(seen.at(-1)).toBe("shutdown | shutdown");
});

test("a shutdown is not interrupted by remove", async () => {
  const stopped = Promise.withResolvers<undefined>();
  const controller = createScriptedController({ shutdown: () => stopped.promise });
  const task = testTask();
  const { runner, seen } = setup(controller, task);
  await settle();
  runner.assign({ ...task, version: 2, desiredState: "shutdown" });
  await settle();
  const removed = runner.remove();
  await settle();
  stopped.resolve(undefined);
  await removed;
  expect(controller.calls).toEqual(["prepare", "start", "wait", "shutdown", "remove"]);
  expect(seen.at(-1)).toBe("running | started | 42");
});

test("remove stops and removes the task without a report", async () => {
  const controller = createScriptedController();
  const { runner, seen } = setup(controller);
  await settle();
  await runner.remove();
  expect(controller.calls).toEqual(["prepare", "start", "wait", "shutdown", "remove"]);
  expect(seen.at(-1)).toBe("running | started | 42");
});

test("a controller is released if its removal fails, so that it keeps no stream open", async () => {
  const failure = new ExecutorError("temporary", "the Docker Engine does not answer");
  const controller = createScriptedController();
  const { runner } = setup({ ...controller, remove: () => Promise.reject(failure) });
  await settle();
  await expect(runner.remove()).rejects.toBe(failure);
  expect(controller.calls.slice(-2)).toEqual(["shutdown", "release"]);
});

test("release does not stop a running task", async () => {
  const controller = createScriptedController();
  const { runner, seen } = setup(controller);
  await settle();
  await runner.release();
  expect(controller.calls).toEqual(["prepare", "start", "wait", "release"]);
  expect(seen.at(-1)).toBe("running | started | 42");
});

test("a restored running task keeps waiting, with its own status instead of the assignment's", async () => {
  const controller = createScriptedController();
  const task = testTask();
  const { seen } = setup(controller, task, {
    ...task.status,
    state: "running",
    message: "started",
  });
  await settle();
  expect(controller.calls).toEqual(["wait"]);
  controller.lose(new ExecutorError("exit-unknown", "gone"));
  await settle();
  expect(seen).toEqual(["failed | started | gone"]);
});

test("an ended task does nothing more, except to be removed", async () => {
  const controller = createScriptedController();
  const task = testTask();
  const { runner, seen } = setup(controller, task, { ...task.status, state: "failed" });
  await settle();
  expect(controller.calls).toEqual([]);
  await runner.stop();
  await runner.remove();
  expect(controller.calls).toEqual(["remove"]);
  expect(seen).toEqual([]);
});
