import { hasEnded } from "@waggle/swarm-state";
import type { DesiredState, NodeCondition, Task, TaskStatus } from "@waggle/swarm-state";
import { Backoff, orAborted, orTimeout, sleep, taskStateRank } from "@waggle/swarm-state/internal";
import { type ExecutorError, isExecutorError, textOf } from "../errors.ts";
import type { Controller, StepOptions } from "../executor.ts";
import { TERMINATE_TIMEOUT_MS } from "../limits.ts";
import { executeStep, type StepContext, type StepHooks } from "./execute-step.ts";
import { StatusTracker, type StatusTrackerOptions, type Transition } from "./status-tracker.ts";
import { StepDeadline } from "./step-deadline.ts";
import { laterDesired, nextStep, type Step } from "./step.ts";

/**
 * First and longest delay before a step with a temporary error is retried. It doubles each time.
 */
const STEP_RETRY_MS_MIN = 1_000;
const STEP_RETRY_MS_MAX = 16_000;

export interface TaskRunnerOptions extends StatusTrackerOptions, StepHooks {
  readonly task: Task;
  /** Whether to prepare the task, but not to start it before the next `assign`. */
  readonly isHeld?: boolean | undefined;
  /** Creates the controller. Rejects if no executor supports the task. */
  readonly resolve: (task: Task) => Promise<Controller>;
  /** The current conditions of the node. They shorten the deadlines of steps. */
  readonly conditions: () => readonly NodeCondition[];
}

/** Brings one task to its desired state, step by step. Starts immediately. */
export class TaskRunner {
  readonly #options: TaskRunnerOptions;
  readonly #tracker: StatusTracker;
  #task: Task;
  #desired: DesiredState;
  #controller: Promise<Controller> | undefined;
  #abort = new AbortController();
  #released = false;
  readonly #backoff = new Backoff(STEP_RETRY_MS_MIN, STEP_RETRY_MS_MAX);
  #deadline: StepDeadline | undefined;
  /** Fails the current attempt of a step. */
  #failAttempt: ((error: unknown) => void) | undefined;
  #wake: () => void = () => undefined;
  /** Resolved when the task has a final state, or the runner was released. */
  readonly #ended = Promise.withResolvers<undefined>();
  readonly #loop: Promise<void>;

  constructor(options: TaskRunnerOptions) {
    this.#options = options;
    this.#task = options.task;
    this.#tracker = new StatusTracker(options);
    const { desiredState } = options.task;
    this.#desired = options.isHeld === true && desiredState === "running" ? "ready" : desiredState;
    this.#loop = this.#run();
  }

  task = (): Task => this.#task;
  status = (): TaskStatus => this.#tracker.current;

  /** Whether the task is assigned to run, and was not stopped. */
  isWanted = (): boolean => this.#task.desiredState === "running" && !isStopDesired(this.#desired);
  isHeld = (): boolean => this.isWanted() && this.#desired === "ready";
  /** Whether the task should stop, and has not ended yet. */
  isStopping = (): boolean => isStopDesired(this.#desired) && !hasEnded({ status: this.status() });

  /** Returns the controller, and creates it if necessary. */
  controller = (): Promise<Controller> => {
    if (this.#controller !== undefined) return this.#controller;
    const made = this.#options.resolve({ ...this.#task, status: this.status() });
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
    if (hasEnded(task) && this.status().localRestarts !== undefined) this.#desire("shutdown");
    this.#desire(task.desiredState);
  }

  /** Shows why the task does not run. */
  explain(text: string): void {
    this.#tracker.explain(text);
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
    this.#tracker.isSilent = true;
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
    if (this.#released || hasEnded({ status: this.status() })) return Promise.resolve();
    return this.#ended.promise;
  }

  async #run(): Promise<void> {
    // Wait for further assignments of the same message.
    await Promise.resolve();
    while (!this.#released) {
      const step = nextStep(this.status().state, this.#desired);
      if (step === "none") await this.#changed();
      else await this.#perform(step);
      if (hasEnded({ status: this.status() })) this.#ended.resolve(undefined);
    }
    this.#ended.resolve(undefined);
  }

  #changed(): Promise<void> {
    return new Promise((resolve) => {
      this.#wake = resolve;
    });
  }

  async #perform(step: Exclude<Step, "none">): Promise<void> {
    this.#abort = new AbortController();
    const { signal } = this.#abort;
    const { clock, conditions } = this.#options;
    if (this.#deadline?.step !== step) {
      this.#deadline = new StepDeadline({ step, task: this.#task, clock, conditions });
      this.#backoff.reset();
    }
    const deadline = this.#deadline;
    try {
      await this.#tracker.advance(await this.#attempt(step, deadline, signal));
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
  async #attempt(
    step: Exclude<Step, "none">,
    deadline: StepDeadline,
    signal: AbortSignal,
  ): Promise<Transition> {
    const expired = new AbortController();
    this.#failAttempt = (error) => expired.abort(error);
    deadline.begin(this.#failAttempt);
    const { state } = this.status();
    const onProgress: StepOptions["onProgress"] = (message, reason) => {
      deadline.progress();
      const isOver = signal.aborted || this.status().state !== state;
      if (!isOver) this.#tracker.showProgress(message, reason);
    };
    const context: StepContext = {
      ...this.#options,
      task: this.task,
      status: this.status,
      controller: this.controller,
      wasStarting: this.#options.status.state === "starting",
      onPaused: this.#tracker.notePaused,
      onListens: this.#tracker.noteListens,
    };
    const options = { signal, onProgress, onVolumes: this.#tracker.noteVolumes };
    const execute = async (): Promise<Transition> => ({
      ...(await executeStep(step, context, options)),
      controller: await this.#controller,
    });
    try {
      return await orAborted(execute(), expired.signal);
    } finally {
      deadline.end();
    }
  }

  async #created(): Promise<Controller | undefined> {
    return this.#controller?.catch(() => undefined);
  }

  async #pause(error: unknown, signal: AbortSignal): Promise<void> {
    this.#tracker.showError(textOf(error));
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
    const started = taskStateRank(this.status().state) >= taskStateRank("starting");
    const state = started ? "failed" : "rejected";
    const reason = isExecutorError(error) ? error.reason : undefined;
    await this.#tracker.advance({ state, error: textOf(error), reason, controller });
  }
}

function isStopDesired(desired: DesiredState): boolean {
  return desired === "shutdown" || desired === "remove";
}
