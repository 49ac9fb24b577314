// The disk budget and eviction order of retained logs.
import type { LogOrigin } from "@waggle/swarm-state";
import type { RetainedLog } from "./retained-log.ts";
import {
  KEPT_BYTES_MAX,
  KEPT_BYTES_MIN,
  KEPT_COPIES_MAX,
  KEPT_DISK_SHARE,
  KEPT_FREE_SHARE,
  KEPT_LOG_MS,
  KEPT_LOGS_MAX,
  KEPT_RESERVE_BYTES,
} from "./limits.ts";

/** A failure is part of a crash loop if the same replica failed within this time before it. */
const LOOP_GAP_MS: number = 10 * 60_000;

const BLOCK_BYTES = 4_096;

export interface DiskBytes {
  readonly totalBytes: number;
  /** Bytes available to unprivileged users. */
  readonly freeBytes: number;
}

export function bytesOf(logs: readonly RetainedLog[]): number {
  return logs.reduce((sum, { bytes }) => sum + bytes, 0);
}

/** The byte budget for all retained logs. It shrinks as other data fills the disk. */
export function budgetOf(
  { totalBytes, freeBytes }: DiskBytes,
  logs: readonly RetainedLog[],
): number {
  const ofFree = Math.max(KEPT_BYTES_MIN, (freeBytes + bytesOf(logs)) * KEPT_FREE_SHARE);
  return Math.min(KEPT_BYTES_MAX, totalBytes * KEPT_DISK_SHARE, ofFree);
}

/** The maximum size of a new retained log. 0 if the disk is full. */
export function newLogBytesMax(space: DiskBytes, logs: readonly RetainedLog[]): number {
  const availableBytes = Math.min(budgetOf(space, logs), space.freeBytes - KEPT_RESERVE_BYTES);
  return Math.max(0, Math.floor(availableBytes / KEPT_COPIES_MAX));
}

export function continuesLoop(
  logs: readonly RetainedLog[],
  task: LogOrigin,
  atMs: number,
): boolean {
  return logs.some(
    ({ origin, failedAtMs = Infinity }) =>
      origin.serviceId === task.serviceId &&
      origin.replica === task.replica &&
      failedAtMs < atMs &&
      failedAtMs > atMs - LOOP_GAP_MS,
  );
}

/**
 * Yields the logs to evict: the expired ones, and then repeatedly one from the service that uses
 * the most disk space.
 */
export function* logsToEvict(
  logs: readonly RetainedLog[],
  budget: number,
  nowMs: number,
): Generator<RetainedLog> {
  // A small log counts as larger, so the same rule limits the number of files.
  const costOf = ({ bytes }: RetainedLog): number =>
    Math.max(bytes + BLOCK_BYTES, budget / KEPT_LOGS_MAX);
  const services = new Map<string, { cost: number; logs: RetainedLog[] }>();
  let total = 0;
  for (const log of logs) {
    if (log.keptAtMs < nowMs - KEPT_LOG_MS) {
      yield log;
      continue;
    }
    const service = services.getOrInsertComputed(log.origin.service, () => ({ cost: 0, logs: [] }));
    service.logs.push(log);
    service.cost += costOf(log);
    total += costOf(log);
  }
  if (total <= budget) return;
  const shares = [...services.values()].map((each) => ({
    ...each,
    logs: byRetentionPriority(each.logs),
  }));
  while (total > budget) {
    const largest = shares.reduce((one, other) => (other.cost > one.cost ? other : one));
    const log = largest.logs.pop();
    if (log === undefined) return;
    largest.cost -= costOf(log);
    total -= costOf(log);
    yield log;
  }
}

/**
 * Sorts logs by retention priority: the latest first failure, the latest other log, earlier first
 * failures, and then the rest from newest to oldest.
 */
function byRetentionPriority(logs: readonly RetainedLog[]): RetainedLog[] {
  const sorted = logs.toSorted((a, b) => b.keptAtMs - a.keptAtMs);
  const causes = sorted.filter((log) => log.isFirstFailure);
  const others = sorted.filter((log) => !log.isFirstFailure);
  return [causes.slice(0, 1), others.slice(0, 1), causes.slice(1), others.slice(1)].flat();
}
