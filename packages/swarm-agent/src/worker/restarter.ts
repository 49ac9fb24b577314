import { hasEnded, type Task, type TaskStatus } from "@waggle/swarm-state";
import { sleep, wasInterrupted } from "@waggle/swarm-state/internal";
import type { IsolationDetector } from "../isolation/isolation-detector.ts";
import { allowsRestart, type ResumeTasks, whyWaiting } from "../isolation/restart-rules.ts";
import type { AgentClock } from "../clock.ts";
import { ExecutorError, textOf } from "../errors.ts";
import type { AgentLogger } from "../events.ts";
import type { Executor, FileContents, StepOptions } from "../executor.ts";
import { referencedFiles, fetchFileSpec } from "../files/referenced-files.ts";
import type { LogRetainer } from "../logs/log-retainer.ts";
import type { TaskRunner } from "./task-runner.ts";

/** Shortest delay before an agent that is isolated restarts a task, whatever its policy says. */
const RESTART_DELAY_MS_MIN = 1_000;
/** Maximum restart delay: the largest value that a timer accepts. */
const RESTART_DELAY_MS_MAX = 2_147_483_647;
/** Time until the next try, if a task could not be prepared for its restart. */
export const RESTART_RETRY_MS = 5_000;

export interface RestarterOptions {
  readonly logKeeper?: LogRetainer | undefined;
  readonly executors: readonly Executor[];
  readonly files: FileContents;
  readonly resumeTasks: ResumeTasks;
  readonly contact: Pick<IsolationDetector, "interruption">;
  readonly isCutOff: () => boolean;
  /** Replaces the runner by one that begins with this status. */
  readonly runAgain: (runner: TaskRunner, status: TaskStatus) => void;
  readonly clock: AgentClock;
  readonly logger: AgentLogger;
}

/**
 * Restarts the node's tasks during one outage of the managers. A task keeps its final state until
 * its restart is fully prepared. If the managers return before that, they see that it ended, and
 * apply the restart policy as usual.
 */
export class Restarter {
  readonly #options: RestarterOptions;
  readonly #foundStopped = new Set<string>();
  readonly #endsMs = new Map<string, readonly number[]>();
  /** Restart attempts by task id, including finished ones. Each restart creates a new runner. */
  readonly #attempts = new Map<string, { runner: TaskRunner; over: AbortController }>();

  constructor(options: RestarterOptions, runners: Iterable<TaskRunner>) {
    this.#options = options;
    for (const runner of runners) {
      const isStopped = runner.isHeld() || hasEnded({ status: runner.status() });
      if (isStopped && options.contact.interruption !== "none") {
        this.#foundStopped.add(runner.task().id);
      }
      this.consider(runner);
    }
  }

  /** Schedules a restart if the task needs one. Call it when the task's status changes. */
  consider(runner: TaskRunner): void {
    const task = runner.task();
    const isEnded = hasEnded({ status: runner.status() });
    if (!runner.isWanted() || !(isEnded || runner.isHeld())) return;
    if (this.#attempts.get(task.id)?.runner === runner) return;
    // The result of a job counts only when the managers have it.
    if (task.jobIteration !== undefined) return;
    const over = new AbortController();
    this.#attempts.set(task.id, { runner, over });
    void this.#startWhenPossible(runner, over.signal);
  }

  /** Cancels pending restarts. */
  close(): void {
    for (const { over } of this.#attempts.values()) over.abort();
  }

  async #startWhenPossible(runner: TaskRunner, signal: AbortSignal): Promise<void> {
    const { clock } = this.#options;
    const isDue = (): boolean => !signal.aborted && runner.isWanted();
    await sleep(clock, runner.isHeld() ? 0 : this.#delayMs(runner), signal);
    while (isDue()) {
      const why = await this.#try(runner, signal).catch(textOf);
      if (why === undefined || !isDue()) return;
      runner.explain(why);
      await sleep(clock, RESTART_RETRY_MS, signal);
    }
  }

  #delayMs(runner: TaskRunner): number {
    const { delayMs } = runner.task().spec.restart;
    const wholeMs = Math.min(Math.max(delayMs, RESTART_DELAY_MS_MIN), RESTART_DELAY_MS_MAX);
    const passedMs = Math.max(0, this.#options.clock.now() - runner.status().timestampMs);
    return Math.max(0, wholeMs - passedMs);
  }

  /** Returns why the task has to wait, or `undefined` if there is nothing more to do. */
  async #try(runner: TaskRunner, signal: AbortSignal): Promise<string | undefined> {
    const { resumeTasks, contact, isCutOff } = this.#options;
    const task = runner.task();
    const status = runner.status();
    const isEnded = hasEnded({ status });
    if (isEnded && !allowsRestart(task, status, this.#endsMs.get(task.id) ?? [])) return undefined;
    const why = whyWaiting(task, {
      resumeTasks,
      isRebooted: contact.interruption === "reboot",
      wasFoundStopped: this.#foundStopped.has(task.id),
      isCutOff: isCutOff(),
    });
    if (why !== undefined) return why;
    if (isEnded) await this.#restart(runner, signal);
    else {
      this.#attempts.delete(task.id);
      runner.assign(task);
    }
    return undefined;
  }

  async #restart(runner: TaskRunner, signal: AbortSignal): Promise<void> {
    const { executors, files, clock, logger, runAgain } = this.#options;
    const { timestampMs: endedAtMs, appliedAtMs, error, localRestarts, volumes } = runner.status();
    const count = (localRestarts?.count ?? 0) + 1;
    const isInterruption = wasInterrupted({ status: runner.status() });
    const interruptions = (localRestarts?.interruptions ?? 0) + Number(isInterruption);
    const status: TaskStatus = {
      state: "ready",
      timestampMs: clock.now(),
      appliedAtMs,
      message: "prepared",
      error: "",
      container: undefined,
      localRestarts: { count, endedAtMs, error, ...(interruptions > 0 && { interruptions }) },
      ...(volumes && { volumes }),
    };
    const task: Task = { ...runner.task(), status };
    const executor = executors.find((each) => each.supports(task));
    if (executor?.reset === undefined) return;
    const options: StepOptions = { signal, onProgress: (message) => runner.explain(message) };
    const missingDisk = await executor.missingDiskOf?.(task, options);
    if (missingDisk !== undefined) throw new ExecutorError("temporary", missingDisk);
    for (const file of referencedFiles(task.spec.container)) {
      await fetchFileSpec(file, files, options);
    }
    await (await runner.controller()).terminate();
    await this.#options.logKeeper?.beforeReset(runner);
    signal.throwIfAborted();
    await executor.reset(task);
    const next = await executor.controller(task, { files });
    try {
      await next.prepare(options);
      signal.throwIfAborted();
      if (!runner.isWanted()) throw new Error("the task was stopped");
      // The task's error stays out of the log: only managers can mask the secrets that it quotes.
      logger.info("restarting a task without managers", { taskId: task.id, count });
      const endsMs = [...(this.#endsMs.get(task.id) ?? []), endedAtMs];
      // The restart policy considers only this many exits.
      if (endsMs.length > task.spec.restart.maxAttempts) endsMs.shift();
      if (!isInterruption) this.#endsMs.set(task.id, endsMs);
      runAgain(runner, status);
    } catch (cause) {
      // Deletes its secrets again.
      await next.terminate().catch(() => undefined);
      throw cause;
    } finally {
      await next.release();
    }
  }
}
