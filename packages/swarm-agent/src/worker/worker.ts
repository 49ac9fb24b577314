import { hasEnded, TaskAccessError } from "@waggle/swarm-state";
import type { Assignments, NodeCondition, Task, TaskAccess, TaskStatus } from "@waggle/swarm-state";
import { isOneOff, isPaused, taskStateRank } from "@waggle/swarm-state/internal";
import { isTaskId } from "../base/task-id.ts";
import type { TemplateNode } from "../base/templates.ts";
import type { AgentClock } from "../clock.ts";
import { ExecutorError, textOf } from "../errors.ts";
import type { AgentEvent, AgentLogger } from "../events.ts";
import type { Executor, FileContents, StepOptions, UsageReading } from "../executor.ts";
import { TASKS_MAX } from "../limits.ts";
import type { LogRetainer } from "../logs/log-retainer.ts";
import type { HeldTask } from "../logs/sources.ts";
import { controllerFor } from "./choose-executor.ts";
import { untilEarlierWritersEnd } from "./earlier-writers.ts";
import { OneOffSession, streamsLost } from "./one-off.ts";
import type { RecordWriter } from "./record-writer.ts";
import { Restarter, type RestarterOptions } from "./restarter.ts";
import { TaskRunner, type TaskRunnerOptions } from "./task-runner.ts";
import type { StoredTask } from "./task-store.ts";

export interface WorkerOptions extends Pick<TaskRunnerOptions, "admit" | "whyNotReady"> {
  readonly executors: readonly Executor[];
  /** The contents of secrets and configs. */
  readonly files: FileContents;
  readonly records: RecordWriter;
  readonly logKeeper?: LogRetainer | undefined;
  /** The current conditions of the node. */
  readonly conditions: () => readonly NodeCondition[];
  /** For the templates in the mounts of tasks. */
  readonly node: () => TemplateNode;
  readonly clock: AgentClock;
  readonly logger: AgentLogger;
  readonly emit: (event: AgentEvent) => void;
  /** Reports a status to the managers. */
  readonly report: (taskId: string, status: TaskStatus) => void;
  /** Drops unreported statuses of a removed task. */
  readonly forget: (taskId: string) => void;
  readonly tasksMax?: number;
}

/** Manages all tasks of the node. */
export class Worker {
  readonly #options: WorkerOptions;
  readonly #runners = new Map<string, TaskRunner>();
  readonly #removing = new Map<string, { runner: TaskRunner; next: Task | undefined }>();
  readonly #discarding = new Set<string>();
  readonly #oneOffs = new Map<TaskRunner, OneOffSession>();
  /** Only while the agent is isolated. */
  #restarter: Restarter | undefined;
  #closed = false;
  #isComplete = false;

  constructor(options: WorkerOptions) {
    this.#options = options;
  }

  /**
   * Resumes the tasks that an earlier agent recorded. Those that have not started wait: they may
   * have been replaced.
   */
  restore(
    stored: readonly StoredTask[],
    { isRebooted = false }: { readonly isRebooted?: boolean } = {},
  ): void {
    const startedRank = taskStateRank(isRebooted ? "running" : "starting");
    for (const { task, status } of stored) {
      this.#run(task, status, { isHeld: taskStateRank(status.state) < startedRank });
    }
  }

  /** Enables local restarts of ended tasks, for the time that the node is isolated. */
  beginRestarts(options: Pick<RestarterOptions, "resumeTasks" | "contact" | "isCutOff">): void {
    if (this.#closed) return;
    const runAgain = (runner: TaskRunner, status: TaskStatus): void => {
      runner.release().catch(() => undefined);
      this.#run(runner.task(), status);
    };
    const runners = this.#runners.values();
    this.#restarter = new Restarter({ ...this.#options, ...options, runAgain }, runners);
  }

  endRestarts(): void {
    this.#restarter?.close();
    this.#restarter = undefined;
  }

  /** Applies assignments. A complete set stops and removes all tasks that it does not contain. */
  apply(assignments: Assignments): void {
    if (this.#closed) return;
    for (const task of assignments.tasks) this.#assign(task);
    if (assignments.mode === "incremental") {
      for (const taskId of assignments.removedTaskIds) this.#remove(taskId);
      return;
    }
    const known = new Set(assignments.tasks.map((task) => task.id));
    for (const taskId of [...this.#runners.keys()]) if (!known.has(taskId)) this.#remove(taskId);
    this.expectNoOthers();
  }

  /**
   * Declares that no task is assigned besides the current ones. So whatever else an executor has is
   * a leftover.
   */
  expectNoOthers(): void {
    this.#isComplete = true;
    this.clearLeftovers();
  }

  /**
   * Removes what executors still have of unassigned tasks, and their unused networks. Does nothing
   * before `expectNoOthers`. Call it repeatedly, and when a Docker Engine is back.
   */
  clearLeftovers(): void {
    if (this.#isComplete) void this.discardUnknown();
  }

  /**
   * Whether a task of the node, including one that is being removed, uses the network. An ended
   * task does not: it may stay in the history for long, while the subnet is assigned again.
   */
  usesNetwork(networkId: string): boolean {
    return this.unfinished().some(({ addresses = [], spec }) =>
      [...addresses, ...(spec.networks ?? [])].some((each) => each.networkId === networkId),
    );
  }

  /** Whether the node has the task, in a final state. */
  hasEnded(taskId: string): boolean {
    const runner = this.#runners.get(taskId);
    return runner !== undefined && hasEnded({ status: runner.status() });
  }

  /** All tasks with their statuses, except those that are being removed. */
  statuses(): readonly { readonly taskId: string; readonly status: TaskStatus }[] {
    return [...this.#runners].map(([taskId, runner]) => ({ taskId, status: runner.status() }));
  }

  /** The same tasks as those of `statuses`. */
  tasks(): readonly Task[] {
    return [...this.#runners.values()].map((each) => ({ ...each.task(), status: each.status() }));
  }

  /** The tasks without a final state, including those that are being removed. */
  unfinished(): readonly Task[] {
    return this.#allRunners()
      .map((each) => ({ ...each.task(), status: each.status() }))
      .filter((task) => !hasEnded(task));
  }

  /** As `Agent.interruptTask`. */
  interrupt(taskId: string, message: string): void {
    const runner = this.#runners.get(taskId) ?? this.#removing.get(taskId)?.runner;
    runner?.fail(new ExecutorError("interrupted", message, { reason: "interrupted" }));
  }

  /** The tasks whose logs their executors still have. */
  held(): readonly HeldTask[] {
    return this.#allRunners();
  }

  /** @throws TaskAccessError `not-running`, `unimplemented`. */
  async access(taskId: string, options: StepOptions): Promise<TaskAccess> {
    const runner = this.#runners.get(taskId);
    if (runner === undefined || !isRunning(runner)) {
      throw new TaskAccessError("not-running", `task ${taskId} is not running`);
    }
    const access = await (await runner.controller()).access?.(options);
    if (access !== undefined) return access;
    throw new TaskAccessError(
      "unimplemented",
      "the executor of this task supports neither exec nor cp",
    );
  }

  /** @throws TaskAccessError `not-running`; `unavailable` while the node does not know the task. */
  oneOff(taskId: string): OneOffSession {
    const runner = this.#runners.get(taskId);
    if (runner === undefined) {
      throw new TaskAccessError("unavailable", `the node has no task ${taskId}`);
    }
    const session = this.#oneOffs.get(runner);
    if (session === undefined) throw streamsLost();
    return session;
  }

  /** Ids of the tasks whose program runs. */
  running(): readonly string[] {
    return [...this.#runners].flatMap(([taskId, runner]) => (isRunning(runner) ? [taskId] : []));
  }

  /** `undefined` if the task does not run, or if its executor measures nothing. */
  async usage(taskId: string, options: StepOptions): Promise<UsageReading | undefined> {
    return (await this.#runners.get(taskId)?.controller())?.usage?.(options);
  }

  /** Stops all tasks. Resolves when all have reached a final state. */
  async stopAll(): Promise<void> {
    for (const session of this.#oneOffs.values()) session.abandon();
    await Promise.all(this.#allRunners().map((runner) => runner.stop()));
  }

  /**
   * Records that no task should run any more. Otherwise a later agent without managers would
   * restart those that had failed.
   */
  giveUpAll(): void {
    for (const runner of this.#runners.values()) {
      if (runner.isWanted()) {
        void this.#options.records.putTask({ ...runner.task(), desiredState: "shutdown" });
      }
    }
  }

  /** Ends the tasks whose record was lost, without waiting for assignments. Never rejects. */
  async discardUnknown(): Promise<void> {
    await Promise.all(this.#options.executors.map((executor) => this.#clearLeftoversOf(executor)));
  }

  /** Closes all controllers. The tasks continue. */
  async release(): Promise<void> {
    this.#closed = true;
    this.endRestarts();
    for (const session of this.#oneOffs.values()) session.close();
    await Promise.all(this.#allRunners().map((runner) => runner.release()));
  }

  /** Includes those of tasks that are being removed. */
  #allRunners(): TaskRunner[] {
    return [
      ...this.#runners.values(),
      ...Array.from(this.#removing.values(), ({ runner }) => runner),
    ];
  }

  #assign(task: Task): void {
    const removal = this.#removing.get(task.id);
    if (removal !== undefined) {
      removal.next = task;
      return;
    }
    const runner = this.#runners.get(task.id);
    if (runner !== undefined) {
      const before = runner.task();
      const changed = before.version !== task.version || before.isOneOfMany !== task.isOneOfMany;
      runner.assign(task);
      if (task.desiredState === "remove") this.#oneOffs.get(runner)?.abandon();
      if (changed) void this.#options.records.putTask(task);
      this.#repeatIfBehind(task, runner.status());
      return;
    }
    if (!isTaskId(task.id)) {
      this.#options.logger.warn("ignored a task with an invalid id", { taskId: task.id });
      return;
    }
    if (this.#runners.size >= (this.#options.tasksMax ?? TASKS_MAX)) {
      this.#reject(task, `this node has reached its limit of ${this.#runners.size} tasks`);
      return;
    }
    void this.#options.records.putTask(task);
    this.#run(task, task.status);
    // Its record was lost. Its state may never change, but listeners must learn that it runs.
    if (task.status.state === "running") {
      this.#options.emit({ type: "task:status", taskId: task.id, status: task.status });
    }
  }

  // If the managers have an earlier state than this node, an acknowledged report was lost: send the
  // status again.
  #repeatIfBehind(task: Task, own: TaskStatus): void {
    const isAhead =
      taskStateRank(own.state) > taskStateRank(task.status.state) ||
      own.localRestarts?.count !== task.status.localRestarts?.count ||
      isPaused(own) !== isPaused(task.status) ||
      (own.listens !== undefined && own.listens !== task.status.listens) ||
      (own.volumes !== undefined && task.status.volumes === undefined);
    if (isAhead) this.#options.report(task.id, own);
  }

  #reject(task: Task, error: string): void {
    if (hasEnded(task)) return;
    const timestampMs = this.#options.clock.now();
    this.#options.report(task.id, { ...task.status, state: "rejected", timestampMs, error });
  }

  #run(task: Task, status: TaskStatus, { isHeld = false } = {}): void {
    const { clock, conditions, executors, files, node, records, emit, report } = this.#options;
    const tasks = { clock, executors, node, runners: () => this.#allRunners() };
    const isNew = taskStateRank(status.state) < taskStateRank("starting");
    const session = isOneOff(task.service) && isNew ? new OneOffSession(task) : undefined;
    const executorOf = (current: Task) => executors.find((each) => each.supports(current));
    const runner = new TaskRunner({
      task,
      status,
      isHeld,
      clock,
      resolve: (current) => controllerFor(executors, current, { files }),
      conditions,
      logger: this.#options.logger,
      whyNotReady: this.#options.whyNotReady,
      admit: this.#options.admit,
      missingDiskOf: async (current, options) =>
        executorOf(current)?.missingDiskOf?.(current, options),
      beforeStart: async (current, options) => {
        await session?.untilAttached(executorOf(task), options);
        await untilEarlierWritersEnd(tasks, current, options);
      },
      persist: (next) => records.putStatus(task.id, next),
      onServing: (isServing) => emit({ type: "task:serving", taskId: task.id, isServing }),
      onStatus: (next) => {
        emit({ type: "task:status", taskId: task.id, status: next });
        report(task.id, next);
        session?.handleStatus(next);
        this.#restarter?.consider(runner);
      },
    });
    this.#runners.set(task.id, runner);
    if (session !== undefined) this.#oneOffs.set(runner, session);
    // The command may have run, and its container may be gone. Another start could run it twice.
    else if (isOneOff(task.service) && status.state === "starting") void runner.stop();
  }

  #remove(taskId: string): void {
    const removal = this.#removing.get(taskId);
    if (removal !== undefined) removal.next = undefined;
    this.#options.forget(taskId);
    const runner = this.#runners.get(taskId);
    if (runner === undefined) return;
    this.#runners.delete(taskId);
    this.#oneOffs.get(runner)?.abandon();
    // Persist the removal. Otherwise a restarted agent would consider this task wanted, and start
    // its replacement on the same data without waiting for it to stop.
    if (runner.isWanted() && !hasEnded({ status: runner.status() })) {
      void this.#options.records.putTask({ ...runner.task(), desiredState: "remove" });
    }
    this.#removing.set(taskId, { runner, next: undefined });
    void this.#finishRemoval(taskId, runner);
  }

  async #finishRemoval(taskId: string, runner: TaskRunner): Promise<void> {
    const { records, logKeeper, logger, emit } = this.#options;
    try {
      await runner.remove(logKeeper && (() => logKeeper.beforeRemoval(runner)));
      if (!this.#closed) await records.remove(taskId);
    } catch (error) {
      logger.warn("could not remove a task completely", { taskId, error: textOf(error) });
    }
    this.#oneOffs.get(runner)?.close();
    this.#oneOffs.delete(runner);
    const next = this.#removing.get(taskId)?.next;
    this.#removing.delete(taskId);
    if (this.#closed) return;
    emit({ type: "task:removed", taskId });
    if (next !== undefined) this.#assign(next);
  }

  // Removes an executor's unassigned tasks. It has unknown tasks if the agent's record of them was
  // damaged, or could not be written.
  async #clearLeftoversOf(executor: Executor): Promise<void> {
    if (executor.describe !== undefined && executor.describe() === undefined) return;
    try {
      for (const taskId of (await executor.heldTaskIds?.()) ?? []) {
        const known = this.#runners.has(taskId) || this.#removing.has(taskId);
        if (!known && !this.#discarding.has(taskId) && !this.#closed) {
          await this.#discard(executor, taskId);
        }
      }
      if (!this.#closed) await executor.removeUnused?.();
    } catch (error) {
      this.#options.logger.warn("could not clear the data of earlier tasks", {
        error: textOf(error),
      });
    }
  }

  // Discards one task. Errors do not affect other tasks. The next call tries again.
  async #discard(executor: Executor, taskId: string): Promise<void> {
    this.#discarding.add(taskId);
    try {
      await executor.discard?.(taskId);
      await this.#options.records.remove(taskId);
    } catch (error) {
      this.#options.logger.warn("could not remove the data of an unassigned task", {
        taskId,
        error: textOf(error),
      });
    } finally {
      this.#discarding.delete(taskId);
    }
  }
}

/**
 * Whether the task's program runs. This includes `starting`, where a task stays until it is
 * healthy.
 */
function isRunning(runner: TaskRunner): boolean {
  const { state } = runner.status();
  return state === "starting" || state === "running";
}
