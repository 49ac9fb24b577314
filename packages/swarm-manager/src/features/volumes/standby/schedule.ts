import type {
  DeploymentPoint,
  StandbyCopy,
  StandbySettings,
  TaskAccessError,
} from "@waggle/swarm-state";
import { Backoff } from "@waggle/swarm-state/internal";
import { deepEqual } from "../../../internal/deep-equal.ts";
import {
  STANDBY_BACKOFF_MS_MAX,
  STANDBY_BACKOFF_MS_MIN,
  STANDBY_CHECK_MS,
  STANDBY_RETRY_MS,
} from "../limits.ts";

/** How often a standby copy compares all files on both nodes. */
const STANDBY_COMPARE_MS = 86_400_000;

/** Whether the copy after this one must compare all files on both nodes. */
export function isComparisonDue({ atMs, comparedAtMs }: StandbyCopy): boolean {
  return atMs - comparedAtMs >= STANDBY_COMPARE_MS;
}

/**
 * When to start the next copy. It must finish in time even if it takes twice as long. A comparison
 * of all files takes longer, so it begins early.
 */
export function nextCopyAtMs(last: StandbyCopy, { everyMs }: StandbySettings): number {
  const earliestMs = last.atMs + everyMs / 4;
  if (isComparisonDue(last)) return earliestMs;
  const latestEndMs = last.atMs + everyMs * 0.9;
  return Math.max(earliestMs, latestEndMs - 2 * last.tookMs);
}

/** The shortest time after a problem until the next run. */
export function firstRetryMs({ everyMs }: StandbySettings): number {
  return Math.min(everyMs, STANDBY_RETRY_MS);
}

/** What a copy is tried with. */
interface CopySetup {
  readonly settings: StandbySettings;
  readonly storeId: string | undefined;
  readonly point?: DeploymentPoint | undefined;
}

/**
 * The retry backoffs. A copy that has reached its nodes may have paused the tasks, so its failure
 * has longer delays.
 */
interface Backoffs {
  readonly unreachable: Backoff;
  readonly failed: Backoff;
}

/**
 * What the leader remembers of a group between its runs. It is not in the state, so a new leader
 * checks the stores, and repeats a failed copy, immediately.
 */
export class RetryState {
  /** When the leader asks again whether the stores exist. */
  checkStoresAtMs = 0;
  /** The nodes that have failed to keep the copy, with the latest one last. */
  readonly failedNodeIds: Set<string> = new Set<string>();
  #failure: { setup: CopySetup; backoffs: Backoffs; retryAtMs: number } | undefined;

  /** The earliest time for the next copy. */
  get retryAtMs(): number {
    return this.#failure?.retryAtMs ?? 0;
  }

  /**
   * Ends the delay if the settings or the store have changed, because the next copy may then
   * succeed. A deployment gets an attempt too.
   */
  noteSetup(setup: CopySetup): void {
    if (!deepEqual(this.#failure?.setup, setup)) this.#failure = undefined;
  }

  noteSuccess(): void {
    this.#failure = undefined;
  }

  noteFailure(error: TaskAccessError, setup: CopySetup, nowMs: number): void {
    const backoffs = this.#failure?.backoffs ?? createBackoffs(setup.settings);
    const backoff = error.code === "unavailable" ? backoffs.unreachable : backoffs.failed;
    this.#failure = { setup, backoffs, retryAtMs: nowMs + backoff.next() };
  }
}

function createBackoffs(settings: StandbySettings): Backoffs {
  const longestMs = Math.max(settings.everyMs, STANDBY_BACKOFF_MS_MAX);
  return {
    unreachable: new Backoff(firstRetryMs(settings), STANDBY_CHECK_MS),
    failed: new Backoff(STANDBY_BACKOFF_MS_MIN, longestMs),
  };
}
