import { hasEnded, type Task } from "@waggle/swarm-state";
import { isOneOff, runPeriodically, withDeadline } from "@waggle/swarm-state/internal";
import { untilAborted } from "../base/waits.ts";
import type { AgentClock } from "../clock.ts";
import { textOf } from "../errors.ts";
import type { AgentLogger } from "../events.ts";
import { copyLog } from "./copy.ts";
import { KEEP_BEFORE_RESTART_MS_MAX, KEEP_EARLY_MS_MAX, KEEP_MS_MAX } from "./limits.ts";
import { type HeldTask, meansNoLog } from "./sources.ts";
import type { RetainedLogStore } from "./store.ts";

/** Time between two checks of the age and the budget of retained logs. */
const KEPT_CHECK_INTERVAL_MS = 60_000;

/**
 * Whether the task has a log. The output of a one-off command, such as the dump of a database,
 * belongs only to its client.
 */
export function hasLog({ service, spec }: Task): boolean {
  return !isOneOff(service) && spec.logDriver?.name !== "none";
}

/**
 * Copies the log of an ended task before its executor deletes it. The methods never reject, and
 * have a deadline.
 */
export class LogRetainer {
  readonly #store: RetainedLogStore;
  readonly #clock: AgentClock;
  readonly #logger: AgentLogger;

  constructor(store: RetainedLogStore, clock: AgentClock, logger: AgentLogger) {
    this.#store = store;
    this.#clock = clock;
    this.#logger = logger;
  }

  /** Deletes old logs until `signal` is aborted. */
  watch(signal: AbortSignal): void {
    const context = { clock: this.#clock, logger: this.#logger, signal };
    runPeriodically(context, "delete old logs", KEPT_CHECK_INTERVAL_MS, () => this.#store.check());
  }

  beforeRemoval(held: HeldTask): Promise<void> {
    return this.#keep(held, KEEP_MS_MAX);
  }

  /** Retains a task's log before the task is removed. Implements `keepLog` of `Executor.open`. */
  async retainEarly(held: HeldTask | undefined): Promise<void> {
    if (held !== undefined && hasEnded({ status: held.status() })) {
      await this.#keep(held, KEEP_EARLY_MS_MAX);
    }
  }

  async beforeReset(held: HeldTask): Promise<void> {
    const run = held.status().localRestarts?.count;
    if (run !== undefined) await this.#keep(held, KEEP_BEFORE_RESTART_MS_MAX, run);
  }

  /** @param previousRun - Its number, to keep only the run before the task's last restart. */
  async #keep(held: HeldTask, timeoutMs: number, previousRun?: number): Promise<void> {
    const task = { ...held.task(), status: held.status() };
    if (!hasLog(task)) return;
    const name = previousRun === undefined ? task.id : `${task.id}.${previousRun}`;
    const lateAtMs = this.#clock.now() + timeoutMs / 2;
    const isLate = (): boolean => this.#clock.now() >= lateAtMs;
    const warn = (error: string): void =>
      this.#logger.warn("could not keep the log of a task", { taskId: task.id, error });
    await withDeadline(this.#clock, timeoutMs, async (signal) => {
      async function* content(bytesMax: number) {
        const controller = await held.controller();
        const logs = controller.previousLogs?.bind(controller);
        const log = previousRun === undefined ? controller : logs && { logs };
        if (log !== undefined) yield* copyLog(log, { bytesMax, isLate, signal });
      }
      await Promise.race([this.#store.add(name, task, content, signal), untilAborted(signal)]);
      if (signal.aborted) warn("its disk or the Docker Engine is too slow");
    }).catch((error: unknown) => (meansNoLog(error) ? undefined : warn(textOf(error))));
  }
}
