// The logs that a search reads.
import type { LogRights, Task } from "@waggle/swarm-state";
import { logOriginOf, orTimeout } from "@waggle/swarm-state/internal";
import type { AgentClock } from "../clock.ts";
import { ExecutorError, isExecutorError, textOf } from "../errors.ts";
import type { Controller, LogLine } from "../executor.ts";
import { ignoreMissing } from "../system/files.ts";
import { type ReadableLog, WHOLE_LOG } from "./copy.ts";
import type { RetainedLog } from "./retained-log.ts";
import { SCAN_DECODED_BYTES, SEARCH_STEP_MS_MAX } from "./limits.ts";
import { createMatcher, type LineFilter, scanFiles, scanRecords, scanSmallFile } from "./scan.ts";
import type { LogSource } from "./search.ts";
import type { RetainedLogStore } from "./store.ts";

/**
 * By how much a node's clock may be behind the leader's, before lines of its retained logs come out
 * of order.
 */
const SEARCH_CLOCK_SKEW_MS = 5_000;

/** A task that the node still has. */
export interface HeldTask {
  task(): Task;
  status(): Task["status"];
  controller(): Promise<ReadableLog & Pick<Controller, "previousLogs">>;
}

/** Whether an error says that the task has no log to read, as with the driver `none`. */
export function meansNoLog(error: unknown): boolean {
  return isExecutorError(error) && error.code === "spec-unsupported";
}

export function retainedSource(store: RetainedLogStore, log: RetainedLog): LogSource {
  return {
    origin: log.origin,
    fromMs: log.createdAtMs - SEARCH_CLOCK_SKEW_MS,
    toMs: log.keptAtMs + SEARCH_CLOCK_SKEW_MS,
    bytes: log.bytes - log.headerBytes,
    async *read(filter, start = 0) {
      const offset = log.headerBytes + start;
      if (log.bytes - offset <= SCAN_DECODED_BYTES) {
        const lines = await (log.cachedRecords === undefined
          ? scanSmallFile(store.pathOf(log), filter, offset, log.bytes).catch(ignoreMissing)
          : scanRecords(Buffer.from(log.cachedRecords.slice(start), "latin1"), filter));
        if (lines !== undefined && lines.length > 0) yield lines;
        return;
      }
      await using files = await store.open(log).catch(ignoreMissing);
      if (files !== undefined) yield* scanFiles(files, filter, offset);
    },
  };
}

export async function findRetainedSource(
  store: RetainedLogStore | undefined,
  taskId: string,
): Promise<LogSource | undefined> {
  const log = (await store?.list())?.find(({ name }) => name === taskId);
  // Bypass the cache, because a user may have deleted the file.
  return store && log && retainedSource(store, { ...log, cachedRecords: undefined });
}

export function heldSource(
  held: HeldTask,
  store: RetainedLogStore | undefined,
  signal: AbortSignal,
): LogSource {
  return {
    origin: logOriginOf(held.task()),
    fromMs: 0,
    toMs: Infinity,
    read: (filter) =>
      withRetainedFallback(readHeld(held, filter, signal), async () =>
        (await findRetainedSource(store, held.task().id))?.read(filter),
      ),
  };
}

/**
 * Reads a task's log, and falls back to the retained log if the task was removed just before, which
 * makes the read empty or fail.
 */
export async function* withRetainedFallback<T>(
  held: AsyncIterable<T>,
  findKept: () => Promise<AsyncIterable<T> | undefined>,
): AsyncGenerator<T> {
  let isEmpty = true;
  let kept;
  try {
    for await (const item of held) {
      isEmpty = false;
      yield item;
    }
  } catch (error) {
    if (isEmpty) kept = await findKept();
    if (kept === undefined) throw error;
  }
  if (isEmpty) yield* kept ?? (await findKept()) ?? [];
}

async function* readHeld(held: HeldTask, filter: LineFilter, signal: AbortSignal) {
  const log = await held.controller();
  await using files = await log.logFiles?.({ signal });
  if (files !== undefined) {
    if (files.length > 0) yield* scanFiles(files, filter);
    return;
  }
  const matches = createMatcher(filter);
  let lines: LogLine[] = [];
  let bytes = 0;
  for await (const line of log.logs({ ...WHOLE_LOG, sinceMs: filter.sinceMs, signal })) {
    if (matches(line)) lines.push(line);
    bytes += line.text.length + 1;
    if (bytes < SCAN_DECODED_BYTES) continue;
    yield lines;
    [lines, bytes] = [[], 0];
  }
  if (lines.length > 0) yield lines;
}

interface Guard {
  readonly clock: AgentClock;
  readonly signal: AbortSignal;
  readonly problems: Set<string>;
}

/**
 * Wraps a source so that a failure or hang is recorded in `problems`, and the other logs are still
 * read.
 */
export function withFailureReporting(
  source: LogSource,
  { clock, signal, problems }: Guard,
): LogSource {
  async function* read(filter: LineFilter, start?: number) {
    const batches = source.read(filter, start);
    try {
      while (!signal.aborted) {
        const next = await orTimeout(clock, SEARCH_STEP_MS_MAX, batches.next());
        if (next === "timeout") {
          throw new ExecutorError("temporary", "its disk or the Docker Engine does not answer");
        }
        if (next.done === true) return;
        yield next.value;
      }
    } catch (error) {
      if (!meansNoLog(error)) problems.add(`task ${source.origin.taskId}: ${textOf(error)}`);
    } finally {
      batches.return(undefined).catch(() => undefined);
    }
  }
  return { ...source, read };
}

/**
 * Applies a user's log permissions. Reusing the name of a removed stack gives no access to its
 * logs.
 */
export function filterPermittedLogs<T extends Pick<RetainedLog, "origin" | "createdAtMs">>(
  logs: readonly T[],
  rights: LogRights | undefined,
): readonly T[] {
  if (rights === undefined) return logs;
  const since = new Map<unknown, number>(rights.stacks.map(({ name, sinceMs }) => [name, sinceMs]));
  const services = new Set(rights.serviceIds);
  for (const { origin, createdAtMs } of logs) {
    if (createdAtMs >= (since.get(origin.stack) ?? Infinity)) services.add(origin.serviceId);
  }
  return logs.filter(({ origin }) => since.has(origin.stack) && services.has(origin.serviceId));
}
