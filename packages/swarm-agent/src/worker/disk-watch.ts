import type { NodeCondition } from "@waggle/swarm-state";
import { orTimeout, type PeriodicWork, runPeriodically } from "@waggle/swarm-state/internal";
import type { AgentClock } from "../clock.ts";
import type { AgentLogger } from "../events.ts";
import { DISK_CHECK_INTERVAL_MS, DISK_TIMEOUT_MS } from "../limits.ts";
import type { RecordFiles } from "../system/record-files.ts";

/**
 * While the disk is healthy, only one in this many checks writes a file. Writing every time would
 * dominate an idle node's load.
 */
const DISK_CHECKS_PER_WRITE = 6;

const TIMEOUT_STEP_MS = 250;

export interface DiskWatchOptions {
  readonly directory: string;
  readonly files: RecordFiles;
  readonly clock: AgentClock;
  readonly logger: AgentLogger;
  readonly onChange: () => void;
  /** Called after each check that found no problem. */
  readonly onWritable: () => void;
}

/** Checks repeatedly that the agent's directory can be written. */
export class DiskWatch {
  readonly #options: DiskWatchOptions;
  #periodic: PeriodicWork | undefined;
  #problem: string | undefined;
  #checks = 0;

  constructor(options: DiskWatchOptions) {
    this.#options = options;
  }

  /** Checks until `signal` is aborted. */
  watch(signal: AbortSignal): void {
    const context = { ...this.#options, signal, immediate: true };
    this.#periodic = runPeriodically(context, "check the disk", DISK_CHECK_INTERVAL_MS, () =>
      this.#check(signal),
    );
  }

  /**
   * Checks the disk immediately. Call it when a write has failed, so that the managers send no more
   * tasks.
   */
  checkNow(): void {
    this.#checks = 0;
    if (this.#problem === undefined) this.#periodic?.wake();
  }

  conditions(): readonly NodeCondition[] {
    if (this.#problem === undefined) return [];
    return [{ kind: "disk", message: `the disk of ${this.#options.directory} ${this.#problem}` }];
  }

  /**
   * Runs one check. Keeps waiting for a hung disk, because each further check would block another
   * thread.
   */
  async #check(signal: AbortSignal): Promise<void> {
    const { directory, files, onWritable } = this.#options;
    const hadProblem = this.#problem !== undefined;
    const isBrief = this.#checks++ % DISK_CHECKS_PER_WRITE !== 0 && !hadProblem;
    const found = files.problemOf?.(directory, hadProblem, isBrief);
    if (found !== undefined && (await this.#hangs(found))) {
      this.#setProblem(`did not answer within ${DISK_TIMEOUT_MS / 1000} s: check the disk`);
    }
    const problem = await found;
    if (signal.aborted) return;
    this.#setProblem(problem);
    if (problem === undefined) onWritable();
  }

  /**
   * Whether the check times out. Counts timer ticks, so that CPU starvation is not mistaken for a
   * hung disk.
   */
  async #hangs(check: Promise<unknown>): Promise<boolean> {
    for (let waitedMs = 0; waitedMs < DISK_TIMEOUT_MS; waitedMs += TIMEOUT_STEP_MS) {
      if ((await orTimeout(this.#options.clock, TIMEOUT_STEP_MS, check)) !== "timeout") {
        return false;
      }
    }
    return true;
  }

  #setProblem(problem: string | undefined): void {
    if (problem === this.#problem) return;
    const { directory, logger, onChange } = this.#options;
    this.#problem = problem;
    if (problem === undefined) logger.info("the disk can be written again", { directory });
    else logger.warn(`the disk ${problem}`, { directory });
    onChange();
  }
}
