import type { TaskUsage, UsagePoint } from "@waggle/swarm-state";
import {
  orTimeout,
  runPeriodically,
  sleep,
  USAGE_POINTS_MAX,
  USAGE_STEP_MS,
} from "@waggle/swarm-state/internal";
import { type AgentClock, monotonicMs } from "../clock.ts";
import type { AgentLogger } from "../events.ts";
import type { StepOptions, UsageReading } from "../executor.ts";
import { USAGE_READ_MS_MAX } from "../limits.ts";

/**
 * Time for which a measurement of CPU and memory is used again. Also the shortest time over which
 * CPU use is averaged.
 */
const USAGE_FRESH_MS = 250;

export interface UsageMeterOptions {
  /** Ids of the tasks that run now. */
  readonly running: () => readonly string[];
  readonly read: (taskId: string, options: StepOptions) => Promise<UsageReading | undefined>;
  readonly clock: AgentClock;
  readonly logger: AgentLogger;
  /** Ends the measuring. */
  readonly signal: AbortSignal;
}

type Sample = UsageReading & { readonly atMs: number };

interface Series {
  /** The last two samples. */
  latest?: Sample | undefined;
  previous?: Sample | undefined;
  /** The sample with which the current step of the history began. */
  stepStart?: Sample | undefined;
  /** The measurement in progress. */
  pending?: Promise<void> | undefined;
  readonly history: (UsagePoint | null)[];
}

/**
 * Measures the CPU and memory of the node's tasks, and keeps a short history, also of tasks that
 * have ended.
 */
export class UsageMeter {
  readonly #options: UsageMeterOptions;
  readonly #series = new Map<string, Series>();

  constructor(options: UsageMeterOptions) {
    this.#options = options;
    // Not awaited: a slow Engine must not stretch the steps.
    runPeriodically(options, "measure the tasks", USAGE_STEP_MS, () => void this.#step());
  }

  /** Measures these tasks now. Leaves out those that were never measured. */
  async usageOf(taskIds: readonly string[]): Promise<TaskUsage[]> {
    const { clock, signal } = this.#options;
    const running = new Set(this.#options.running());
    const measure = async (taskId: string): Promise<void> => {
      const { latest, previous } = await this.#measure(taskId);
      if (latest === undefined || previous !== undefined) return;
      // CPU use is the difference of two samples.
      await sleep(clock, 2 * USAGE_FRESH_MS, signal);
      await this.#measure(taskId);
    };
    await Promise.all(taskIds.filter((id) => running.has(id)).map(measure));
    return taskIds.flatMap((taskId) => {
      const series = this.#series.get(taskId);
      if (series === undefined) return [];
      const current = running.has(taskId) ? between(series.previous, series.latest) : null;
      return [{ taskId, current, history: [...series.history] }];
    });
  }

  async #step(): Promise<void> {
    const running = new Set(this.#options.running());
    await Promise.all([...running].map((taskId) => this.#measure(taskId)));
    for (const [taskId, series] of this.#series) {
      const { history, stepStart } = series;
      series.stepStart = running.has(taskId) ? series.latest : undefined;
      history.push(between(stepStart, series.stepStart));
      if (history.length > USAGE_POINTS_MAX) history.shift();
      if (!running.has(taskId) && history.every((point) => point === null)) {
        this.#series.delete(taskId);
      }
    }
  }

  async #measure(taskId: string): Promise<Series> {
    const series = this.#series.getOrInsertComputed(taskId, () => ({ history: [] }));
    if (monotonicMs(this.#options.clock) - (series.latest?.atMs ?? -Infinity) >= USAGE_FRESH_MS) {
      await (series.pending ??= this.#sample(taskId, series));
    }
    return series;
  }

  async #sample(taskId: string, series: Series): Promise<void> {
    const { clock, read } = this.#options;
    const late = new AbortController();
    const work = read(taskId, { signal: late.signal }).catch(() => undefined);
    const reading = await orTimeout(clock, USAGE_READ_MS_MAX, work);
    if (reading === "timeout") late.abort();
    series.previous = series.latest;
    series.latest =
      typeof reading === "object" ? { ...reading, atMs: monotonicMs(clock) } : undefined;
    series.pending = undefined;
  }
}

function between(from: Sample | undefined, to: Sample | undefined): UsagePoint | null {
  if (from === undefined || to === undefined || to.atMs <= from.atMs) return null;
  // The counter falls when a container is restarted manually, or when a process leaves its task.
  const cpu = Math.max(0, to.cpuMs - from.cpuMs) / (to.atMs - from.atMs);
  return { cpu: Math.round(cpu * 1e4) / 1e4, memoryBytes: to.memoryBytes };
}
