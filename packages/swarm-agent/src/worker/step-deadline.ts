import type { NodeCondition, Task } from "@waggle/swarm-state";
import { conditionConcerns } from "@waggle/swarm-state/internal";
import { type AgentClock, monotonicMs } from "../clock.ts";
import { ExecutorError, textOf } from "../errors.ts";
import {
  GRACE_PERIOD_MS_MAX,
  STEP_FAILING_MS_MAX,
  STEP_SILENCE_MS_MAX,
  STEP_WITH_CONDITION_MS_MAX,
} from "../limits.ts";
import type { Step } from "./step.ts";

/** Interval at which a step is checked for progress. */
const STEP_CHECK_INTERVAL_MS = 5_000;

export interface StepDeadlineOptions {
  readonly step: Step;
  readonly task: Task;
  readonly clock: AgentClock;
  /** The current conditions of the node. */
  readonly conditions: () => readonly NodeCondition[];
}

/**
 * Decides when one step of a task, with all its attempts, is abandoned: when it fails for too long,
 * or shows no progress for too long. Both times are short while the node has a condition that
 * concerns the task.
 */
export class StepDeadline {
  readonly step: Step;
  readonly #options: StepDeadlineOptions;
  /** Counted in checks, so that time in which this process was frozen does not count. */
  #silentMs = 0;
  #failingSinceMs: number | undefined;
  #cancelTimer: (() => void) | undefined;

  constructor(options: StepDeadlineOptions) {
    this.step = options.step;
    this.#options = options;
  }

  /** Call it when an attempt begins. `onExpired` gets the task's error if the attempt hangs. */
  begin(onExpired: (error: ExecutorError) => void): void {
    this.#silentMs = 0;
    // A task may run for any time.
    if (this.step === "wait") return;
    const { task, clock } = this.#options;
    const check = (): void => {
      this.#silentMs += STEP_CHECK_INTERVAL_MS;
      const condition = this.#condition();
      const limitMs = condition === undefined ? STEP_SILENCE_MS_MAX : STEP_WITH_CONDITION_MS_MAX;
      if (this.#silentMs < limitMs + waitsOf(task, this.step)) {
        this.#cancelTimer = clock.setTimer(STEP_CHECK_INTERVAL_MS, check);
      } else onExpired(this.#giveUp(this.#silentMs, condition?.message ?? "it made no progress"));
    };
    this.#cancelTimer = clock.setTimer(STEP_CHECK_INTERVAL_MS, check);
  }

  progress(): void {
    this.#silentMs = 0;
  }

  /** Call it when the attempt has ended. */
  end(): void {
    this.#cancelTimer?.();
  }

  /**
   * Call it after a temporary error. Returns the task's error if the step must not be tried again.
   */
  failed(error: unknown): ExecutorError | undefined {
    const nowMs = monotonicMs(this.#options.clock);
    // The time until an error counts too, except for a grace period.
    this.#failingSinceMs ??= nowMs - (this.step === "shutdown" ? 0 : this.#silentMs);
    const failingMs = nowMs - this.#failingSinceMs;
    const condition = this.#condition();
    const limitMs = condition === undefined ? STEP_FAILING_MS_MAX : STEP_WITH_CONDITION_MS_MAX;
    if (failingMs < limitMs) return undefined;
    return this.#giveUp(
      failingMs,
      [...new Set([textOf(error), condition?.message ?? []].flat())].join("; "),
    );
  }

  #condition(): NodeCondition | undefined {
    const { task, conditions } = this.#options;
    const networkIds = task.addresses?.map(({ networkId }) => networkId) ?? [];
    return conditions().find((each) =>
      conditionConcerns(each, task.spec.container.image, networkIds),
    );
  }

  #giveUp(afterMs: number, cause: string): ExecutorError {
    const time = `within ${Math.round(afterMs / 1000)} s`;
    if (this.step === "shutdown") {
      return new ExecutorError("stop-failed", `not stopped ${time}, so it may still run: ${cause}`);
    }
    const what =
      this.step === "start" ? "started" : this.step === "wait" ? "cleaned up" : "prepared";
    const reason = this.#condition()?.kind === "engine" ? "interrupted" : undefined;
    return new ExecutorError("start-failed", `not ${what} ${time}: ${cause}`, { reason });
  }
}

/** The time for which the spec lets a step wait: for the task to become healthy, and to end. */
function waitsOf({ spec: { container } }: Task, step: Step): number {
  const graceMs = Math.min(Math.max(container.stopGracePeriodMs, 0), GRACE_PERIOD_MS_MAX);
  if (step === "shutdown") return graceMs;
  if (step !== "start" || container.healthCheck === undefined) return 0;
  const { startPeriodMs, retries, intervalMs, timeoutMs } = container.healthCheck;
  // 0 stands for Docker's default.
  const checksMs = ((retries || 3) + 1) * ((intervalMs || 30_000) + (timeoutMs || 30_000));
  return startPeriodMs + checksMs + graceMs;
}
