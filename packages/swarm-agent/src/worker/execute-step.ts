import type { Task, TaskStatus } from "@waggle/swarm-state";
import { withScope } from "@waggle/swarm-state/internal";
import type { AgentClock } from "../clock.ts";
import { textOf, textOfExit } from "../errors.ts";
import type { AgentLogger } from "../events.ts";
import type { Controller, StepOptions, TaskExit } from "../executor.ts";
import type { Transition } from "./status-tracker.ts";
import type { Step } from "./step.ts";
import { mayBeWorker, untilListening } from "./until-listening.ts";
import { type MissingDiskOf, untilDisksAreMounted } from "./until-mounted.ts";
import { type NotReady, untilReady } from "./until-ready.ts";

/** What the steps of a task wait for and notify, besides its controller. */
export interface StepHooks {
  readonly clock: AgentClock;
  readonly logger?: AgentLogger | undefined;
  readonly onServing?: StepOptions["onServing"];
  readonly whyNotReady?: ((task: Task) => Promise<NotReady | undefined>) | undefined;
  /** As `Executor.missingDiskOf`. */
  readonly missingDiskOf?: MissingDiskOf | undefined;
  /** As `AgentOptions.admit`. */
  readonly admit?: ((task: Task, options: StepOptions) => Promise<void>) | undefined;
  /** The task stays `ready` until this resolves. */
  readonly beforeStart?: ((task: Task, options: StepOptions) => Promise<void>) | undefined;
}

export interface StepContext extends StepHooks {
  /** The task as it is assigned now. */
  readonly task: () => Task;
  readonly status: () => TaskStatus;
  readonly controller: () => Promise<Controller>;
  /** Whether an earlier agent began to start the task. */
  readonly wasStarting: boolean;
  readonly onPaused: (isPaused: boolean) => void;
  readonly onListens: (listens: boolean) => void;
}

/** Does the work of one step, and resolves to the state that the task has reached. */
export async function executeStep(
  step: Exclude<Step, "none">,
  context: StepContext,
  options: StepOptions,
): Promise<Transition> {
  const { task, controller, clock, missingDiskOf, onServing } = context;
  const { signal } = options;
  const current = (): Task => ({ ...task(), status: context.status() });
  const untilMounted = (): Promise<void> | undefined =>
    missingDiskOf && untilDisksAreMounted({ task: current(), clock, missingDiskOf }, options);
  switch (step) {
    case "accept":
      await controller();
      return { state: "accepted" };
    case "begin-prepare":
      return { state: "preparing" };
    case "prepare":
      await untilMounted();
      await (await controller()).prepare(options);
      return { state: "ready" };
    case "begin-start":
      await context.beforeStart?.(current(), options);
      await untilMounted();
      await context.admit?.(task(), options);
      return { state: "starting" };
    case "start":
      // The machine may have been rebooted since the earlier agent checked the disks.
      if (context.wasStarting) await untilMounted();
      await context.admit?.(task(), options);
      return start(await controller(), context, options);
    case "wait":
      // Lets the executor record the task's disks. A task from before 0.12.0 has no such record.
      missingDiskOf?.(current(), { signal }).catch((error: unknown) => {
        if (signal.aborted) return;
        const fields = { taskId: task().id, error: textOf(error) };
        context.logger?.warn("could not record the disks of a running task", fields);
      });
      return exited(await wait(await controller(), context, options));
    case "shutdown":
      onServing?.(false);
      await (await controller()).shutdown({ signal, stopCause: task().stopCause });
      return { state: "shutdown" };
  }
}

async function start(
  controller: Controller,
  { task, clock, whyNotReady: why }: StepContext,
  options: StepOptions,
): Promise<Transition> {
  await controller.start(options);
  const started = { controller, clock, task: task() };
  const exit = why && (await untilReady({ ...started, whyNotReady: () => why(task()) }, options));
  return exit === undefined ? { state: "running" } : exited(exit);
}

function wait(
  controller: Controller,
  { task, status, clock, onServing, onPaused, onListens }: StepContext,
  { signal, onVolumes }: StepOptions,
): Promise<TaskExit> {
  const ended = controller.wait({ signal, onServing, onVolumes, onPaused });
  if (!mayBeWorker({ ...task(), status: status() })) return ended;
  return withScope(signal, (scope) => {
    void untilListening({ controller, clock, onListens }, scope.signal);
    return ended;
  });
}

function exited(exit: TaskExit): Transition {
  if (exit.exitCode === 0) return { state: "complete" };
  return { state: "failed", error: textOfExit(exit), reason: "non-zero-exit" };
}
