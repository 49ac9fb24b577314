import { assert } from "./internal/assert.ts";
import { failuresMaxDefault } from "./limits.ts";

/** Result of the run of one seed. */
export type SeedOutcome =
  | { readonly ok: true; readonly events: number }
  | { readonly ok: false; readonly violation: string };

/** A failed seed and the reason. */
export interface SeedFailure {
  readonly seed: number;
  readonly violation: string;
}

/** Result of a series of runs. */
export interface RunSummary {
  readonly name: string;
  /** Number of runs. */
  readonly runs: number;
  /** Number of events in the successful runs. */
  readonly events: number;
  /** Number of failed seeds. */
  readonly failed: number;
  /** The first failed seeds, at most `failuresMax`. */
  readonly failures: readonly SeedFailure[];
}

export interface RunSeedsOptions {
  readonly name: string;
  /** Runs one seed. An error counts as a violation. */
  readonly run: (seed: number) => SeedOutcome;
  readonly firstSeed: number;
  /** Number of seeds, starting with the first. */
  readonly count: number;
  /** Maximum number of listed failures. Default 5. */
  readonly failuresMax?: number;
  /** Called after each seed. */
  readonly onProgress?: (progress: {
    readonly seed: number;
    readonly done: number;
    readonly failed: number;
  }) => void;
  /**
   * Called after each seed. Return true to end the series early, for example after a time limit.
   */
  readonly shouldStop?: () => boolean;
}

/** Runs seeds one after the other. Continues after failures. */
export function runSeeds(options: RunSeedsOptions): RunSummary {
  assert(Number.isSafeInteger(options.firstSeed) && options.firstSeed >= 0, "bad first seed");
  assert(Number.isSafeInteger(options.count) && options.count >= 0, "bad count");
  const failures: SeedFailure[] = [];
  const failuresMax = options.failuresMax ?? failuresMaxDefault;
  let runs = 0;
  let events = 0;
  let failed = 0;
  for (let seed = options.firstSeed; seed < options.firstSeed + options.count; seed += 1) {
    const outcome = runOne(options.run, seed);
    runs += 1;
    if (outcome.ok) events += outcome.events;
    else {
      failed += 1;
      if (failures.length < failuresMax) failures.push({ seed, violation: outcome.violation });
    }
    options.onProgress?.({ seed, done: runs, failed });
    if (options.shouldStop?.() === true) break;
  }
  return { name: options.name, runs, events, failed, failures };
}

function runOne(run: (seed: number) => SeedOutcome, seed: number): SeedOutcome {
  try {
    return run(seed);
  } catch (error) {
    const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
    return { ok: false, violation: `threw: ${text}` };
  }
}
