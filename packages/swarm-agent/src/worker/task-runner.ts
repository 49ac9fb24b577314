import { hasEnded, taskStateRank } from "@waggle/swarm-state";
import type { DesiredState, NodeCondition, Task, TaskState, TaskStatus } from "@waggle/swarm-state";
import {
  assert,
  Backoff,
  isPaused,
  orAborted,
  orTimeout,
  sleep,
  withResolvers,
} from "@waggle/swarm-state/internal";
import type { AgentClock } from "../clock.ts";
import { type ExecutorError, isExecutorError, textOf, textOfExit } from "../errors.ts";
import type { Controller, StepOptions, TaskExit } from "../executor.ts";
import {
  ERROR_TEXT_CHARS_MAX,
  STEP_RETRY_MS_MAX,
  STEP_RETRY_MS_MIN,
  TERMINATE_TIMEOUT_MS,
} from "../limits.ts";
import { StepDeadline } from "./step-deadline.ts";
import { laterDesired, nextStep, type Step } from "./step.ts";
import { type MissingDiskOf, untilDisksAreMounted } from "./until-mounted.ts";
import { type NotReady, untilReady } from "./until-ready.ts";

export interface TaskRunnerOptions {
  readonly task: Task;
  /** The initial status: the recorded one, or that of the assignment. */
  readonly status: TaskStatus;
  /** Whether to prepare the task, but not to start it before the next `assign`. */
  readonly isHeld?: boolean | undefined;
  readonly clock: AgentClock;
  /** Creates the controller. Rejects if no executor supports the task. */
  readonly resolve: (task: Task) => Promise<Controller>;
  /** Called before `onStatus`. Must not reject. */
  readonly persist: (status: TaskStatus) => Promise<void>;
  readonly onStatus: (status: TaskStatus) => void;
  readonly onServing?: StepOptions["onServing"];
  /** The current conditions of the node. They shorten the deadlines of steps. */
  readonly conditions: () => readonly NodeCondition[];
  readonly whyNotReady?: ((task: Task) => Promise<NotReady | undefined>) | undefined;
  /** As `Executor.missingDiskOf`. */
  readonly missingDiskOf?: MissingDiskOf | undefined;
  /** As `AgentOptions.admit`. */
  readonly admit?: ((task: Task, options: StepOptions) => Promise<void>) | undefined;
  /** The task stays `ready` until this resolves. */
  readonly beforeStart?: ((task: Task, options: StepOptions) => Promise<void>) | undefined;
}

const messages: Partial<Record<TaskState, string>> = {
  accepted: "accepted",
  preparing: "preparing",
  ready: "prepared",
  starting: "starting",
  running: "started",
  complete: "finished",
  shutdown: "shutdown",
};

/** Brings one task to its desired state, step by step. Starts immediately. */
export class TaskRunner {
  readonly #options: TaskRunnerOptions;
  #task: Task;
  #status: TaskStatus;
  #desired: DesiredState;
  #controller: Promise<Controller> | undefined;
  #abort = new AbortController();
  #released = false;
  #silent = false;
  readonly #backoff = new Backoff(STEP_RETRY_MS_MIN, STEP_RETRY_MS_MAX);
  #deadline: StepDeadline | undefined;
  /** Fails the current attempt of a step. */
  #failAttempt: ((error: unknown) => void) | undefined;
  #wake: () => void = () => undefined;
  /** Resolved when the task has a final state, or the runner was released. */
  readonly #ended = withResolvers<undefined>();
  readonly #loop: Promise<void>;

  constructor(options: TaskRunnerOptions) {
    this.#options = options;
    this.#task = options.task;
    this.#status = options.status;
    const { desiredState } = options.task;
    this.#desired = options.isHeld === true && desiredState === "running" ? "ready" : desiredState;
    this.#loop = this.#run();
  }

  task = (): Task => this.#task;
  status = (): TaskStatus => this.#status;

  /** Whether the task is assigned to run, and was not stopped. */
  isWanted = (): boolean => this.#task.desiredState === "running" && !isStopDesired(this.#desired);
  isHeld = (): boolean => this.isWanted() && this.#desired === "ready";
  /** Whether the task should stop, and has not ended yet. */
  isStopping = (): boolean => isStopDesired(this.#desired) && !hasEnded({ status: this.#status });

  /** Returns the controller, and creates it if necessary. */
  controller = (): Promise<Controller> => {
    if (this.#controller !== undefined) return this.#controller;
    const made = this.#options.resolve({ ...this.#task, status: this.#status });
    this.#controller = made;
    made.catch(() => {
      if (this.#controller === made) this.#controller = undefined;
    });
    return made;
  };

  /** Updates the task. Its desired state never goes back. */
  assign(task: Task): void {
    this.#task = task;
    // The managers consider the task ended and may have replaced it, so stop the locally restarted
    // instance.
    if (hasEnded(task) && this.#status.localRestarts !== undefined) this.#desire("shutdown");
    this.#desire(task.desiredState);
  }

  /** Shows why the task does not run. */
  explain(text: string): void {
    const message = text.slice(0, ERROR_TEXT_CHARS_MAX);
    if (message === this.#status.message) return;
    this.#status = { ...this.#status, message };
    if (!this.#silent) this.#options.onStatus(this.#status);
  }

  /** Stops the task. Resolves when it has reached a final state. */
  async stop(): Promise<void> {
    this.#desire("shutdown");
    await this.#untilFinal();
  }

  /** Kills the task, which fails with this error. Has no effect between two steps. */
  fail(error: ExecutorError): void {
    this.#failAttempt?.(error);
  }

  /** Stops the task and deletes its data. Reports no more statuses. */
  async remove(keepLog?: () => Promise<void>): Promise<void> {
    this.#silent = true;
    this.#desire("remove");
    await this.#untilFinal();
    // If the runner was released meanwhile, the next agent removes the task.
    if (this.#released) return;
    await this.#end();
    const controller = await this.controller().catch(() => undefined);
    try {
      if (controller !== undefined && keepLog !== undefined) await keepLog();
      await controller?.remove({ keepsVolumes: this.#task.keptVolumes !== undefined });
    } catch (error) {
      // The worker forgets this runner, and removes what is left without a controller.
      await controller?.release();
      throw error;
    }
  }

  /** Closes the controller. The task continues. */
  async release(): Promise<void> {
    await this.#end();
    await (await this.#created())?.release();
  }

  async #end(): Promise<void> {
    this.#released = true;
    this.#interrupt();
    await this.#loop;
  }

  #desire(desired: DesiredState): void {
    const later = laterDesired(this.#desired, desired);
    if (later === this.#desired) return;
    const stopping = isStopDesired(this.#desired);
    this.#desired = later;
    // Both `shutdown` and `remove` stop the task, so a running shutdown continues.
    if (!stopping) this.#interrupt();
    else this.#wake();
  }

  #interrupt(): void {
    this.#abort.abort();
    this.#wake();
  }

  #untilFinal(): Promise<void> {
    if (this.#released || hasEnded({ status: this.#status })) return Promise.resolve();
    return this.#ended.promise;
  }

  async #run(): Promise<void> {
    // Wait for further assignments of the same message.
    await Promise.resolve();
    while (!this.#released) {
      const step = nextStep(this.#status.state, this.#desired);
      if (step === "none") await this.#changed();
      else await this.#perform(step);
      if (hasEnded({ status: this.#status })) this.#ended.resolve(undefined);
    }
    this.#ended.resolve(undefined);
  }

  #changed(): Promise<void> {
    return new Promise((resolve) => {
      this.#wake = resolve;
    });
  }

  async #perform(step: Step): Promise<void> {
    this.#abort = new AbortController();
    const { signal } = this.#abort;
    const { clock, conditions } = this.#options;
    if (this.#deadline?.step !== step) {
      this.#deadline = new StepDeadline({ step, task: this.#task, clock, conditions });
      this.#backoff.reset();
    }
    const deadline = this.#deadline;
    try {
      await this.#transitionTo(await this.#attempt(deadline, signal));
    } catch (error) {
      if (signal.aborted) return;
      if (!isExecutorError(error) || error.code !== "temporary") return this.#fail(step, error);
      // Failing to observe a task that may still be running is no reason to fail it, so retry
      // without a deadline.
      const mayRun = step === "wait" && (await this.#created())?.status()?.exitCode === undefined;
      const lastError = mayRun ? undefined : deadline.failed(error);
      await (lastError === undefined ? this.#pause(error, signal) : this.#fail(step, lastError));
    }
  }

  /**
   * Runs one attempt of a step. At the deadline it rejects without waiting for the step, which may
   * be ignoring its signal.
   */
  async #attempt(deadline: StepDeadline, signal: AbortSignal): Promise<TaskStatus> {
    const expired = new AbortController();
    this.#failAttempt = (error) => expired.abort(error);
    deadline.begin(this.#failAttempt);
    try {
      const options = {
        signal,
        onProgress: this.#showProgress(signal, deadline),
        onVolumes: this.#noteVolumes,
      };
      return await orAborted(this.#execute(deadline.step, options), expired.signal);
    } finally {
      deadline.end();
    }
  }

  async #created(): Promise<Controller | undefined> {
    return this.#controller?.catch(() => undefined);
  }

  async #execute(step: Step, options: StepOptions): Promise<TaskStatus> {
    const { signal, onVolumes } = options;
    const { onServing } = this.#options;
    switch (step) {
      case "accept":
        await this.controller();
        return this.#reached("accepted", "");
      case "begin-prepare":
        return this.#reached("preparing", "");
      case "prepare":
        await this.#untilDisksAreMounted(options);
        await (await this.controller()).prepare(options);
        return this.#reached("ready", "");
      case "begin-start":
        await this.#options.beforeStart?.({ ...this.#task, status: this.#status }, options);
        await this.#untilDisksAreMounted(options);
        await this.#options.admit?.(this.#task, options);
        return this.#reached("starting", "");
      case "start":
        // A task that an earlier agent began to start may have seen a reboot since.
        if (this.#options.status.state === "starting") await this.#untilDisksAreMounted(options);
        await this.#options.admit?.(this.#task, options);
        return this.#start(await this.controller(), options);
      case "wait": {
        this.#recordDisks(signal);
        const listeners = { onServing, onVolumes, onPaused: this.#notePaused };
        return this.#exited(await (await this.controller()).wait({ signal, ...listeners }));
      }
      case "shutdown":
        onServing?.(false);
        await (await this.controller()).shutdown({ signal, stopCause: this.#task.stopCause });
        return this.#reached("shutdown", "");
      case "none":
        return this.#status;
    }
  }

  async #untilDisksAreMounted(options: StepOptions): Promise<void> {
    const { clock, missingDiskOf } = this.#options;
    const task = { ...this.#task, status: this.#status };
    if (missingDiskOf !== undefined) {
      await untilDisksAreMounted({ task, clock, missingDiskOf }, options);
    }
  }

  /**
   * Lets the executor record the task's disks, which an earlier release that started the task did
   * not do.
   */
  #recordDisks(signal: AbortSignal): void {
    const task = { ...this.#task, status: this.#status };
    this.#options.missingDiskOf?.(task, { signal }).catch(() => undefined);
  }

  async #start(controller: Controller, options: StepOptions): Promise<TaskStatus> {
    await controller.start(options);
    const { clock, whyNotReady: why } = this.#options;
    const started = { controller, clock, task: this.#task };
    const exit =
      why && (await untilReady({ ...started, whyNotReady: () => why(this.#task) }, options));
    return exit === undefined ? this.#reached("running", "") : this.#exited(exit);
  }

  async #exited(exit: TaskExit): Promise<TaskStatus> {
    if (exit.exitCode === 0) return this.#reached("complete", "");
    return { ...(await this.#reached("failed", textOfExit(exit))), reason: "non-zero-exit" };
  }

  async #reached(state: TaskState, error: string): Promise<TaskStatus> {
    return this.#statusOf(state, error, await this.#controller);
  }

  #statusOf(state: TaskState, error: string, controller: Controller | undefined): TaskStatus {
    const ports = controller?.ports?.() ?? this.#status.ports;
    const { localRestarts, volumes } = this.#status;
    return {
      state,
      timestampMs: this.#options.clock.now(),
      appliedAtMs: this.#status.appliedAtMs,
      // As in Docker, the message of a failed task names the last state that it reached.
      message: messages[state] ?? messages[this.#status.state] ?? this.#status.message,
      error: error.slice(0, ERROR_TEXT_CHARS_MAX),
      container: controller?.status() ?? this.#status.container,
      ...(ports === undefined ? {} : { ports }),
      ...(localRestarts && { localRestarts }),
      ...(volumes && { volumes }),
    };
  }

  /**
   * Progress changes only the message and the reason, and is not saved: after a restart the step
   * starts again.
   */
  #showProgress(signal: AbortSignal, deadline: StepDeadline): StepOptions["onProgress"] {
    const { state } = this.#status;
    return (message, reason) => {
      deadline.progress();
      const isOver = signal.aborted || this.#status.state !== state;
      if (isOver || (message === this.#status.message && reason === this.#status.reason)) return;
      this.#updateStatus({ message: message.slice(0, ERROR_TEXT_CHARS_MAX), reason });
    };
  }

  /** Records the container's volumes once, since they never change. */
  readonly #noteVolumes: StepOptions["onVolumes"] = (volumes) => {
    if (volumes.length > 0 && this.#status.volumes === undefined) this.#updateStatus({ volumes });
  };

  readonly #notePaused = (isNowPaused: boolean): void => {
    if (this.#status.state !== "running" || isNowPaused === isPaused(this.#status)) return;
    if (isNowPaused) this.#updateStatus({ message: "paused", reason: "paused" });
    else this.#updateStatus({ message: messages.running ?? "", reason: undefined });
  };

  /** Reports a status update without changing the state. */
  #updateStatus(news: Partial<Pick<TaskStatus, "message" | "error" | "reason" | "volumes">>): void {
    this.#status = { ...this.#status, ...news, timestampMs: this.#options.clock.now() };
    if (!this.#silent) this.#options.onStatus(this.#status);
  }

  async #transitionTo(next: TaskStatus): Promise<void> {
    const forward = taskStateRank(next.state) > taskStateRank(this.#status.state);
    assert(forward, `a task only moves forward, not from ${this.#status.state} to ${next.state}`);
    // Steps before `starting` are simply repeated after a restart.
    if (taskStateRank(next.state) >= taskStateRank("starting")) await this.#options.persist(next);
    this.#status = next;
    if (!this.#silent) this.#options.onStatus(next);
  }

  async #pause(error: unknown, signal: AbortSignal): Promise<void> {
    const text = textOf(error).slice(0, ERROR_TEXT_CHARS_MAX);
    if (this.#status.error !== text) this.#updateStatus({ error: text });
    await sleep(this.#options.clock, this.#backoff.next(), signal);
  }

  async #fail(step: Step, error: unknown): Promise<void> {
    // Ends a step that was abandoned.
    this.#abort.abort();
    let controller: Controller | undefined;
    const terminate = async (): Promise<void> => {
      controller = await this.#created();
      // A failed step may have left running processes.
      if (step === "start" || step === "wait" || step === "shutdown") await controller?.terminate();
    };
    await orTimeout(this.#options.clock, TERMINATE_TIMEOUT_MS, terminate()).catch(() => undefined);
    const started = taskStateRank(this.#status.state) >= taskStateRank("starting");
    const status = this.#statusOf(started ? "failed" : "rejected", textOf(error), controller);
    const reason = isExecutorError(error) ? error.reason : undefined;
    await this.#transitionTo({ ...status, ...(reason && { reason }) });
  }
}

function isStopDesired(desired: DesiredState): boolean {
  return desired === "shutdown" || desired === "remove";
}
