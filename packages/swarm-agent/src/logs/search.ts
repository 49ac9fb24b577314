// Merges the matches of many logs by time.
import type { LogFinding, LogOrigin, LogSearch } from "@waggle/swarm-state";
import { logSlicer } from "../execution/time-slicers.ts";
import type { LogLine } from "../executor.ts";
import { TailCounter } from "./tail-counter.ts";
import type { LineFilter } from "./scan.ts";

/** Estimated bytes per line, for the first read at the end of a log. */
const SEARCH_TAIL_LINE_BYTES = 2_048;

/** The log of one task. */
export interface LogSource {
  readonly origin: LogOrigin;
  /** All of its lines are between these times. */
  readonly fromMs: number;
  readonly toMs: number;
  /** Present if `read` can begin in the middle. */
  readonly bytes?: number;
  read(filter: LineFilter, start?: number): AsyncGenerator<readonly LogLine[]>;
}

/**
 * Searches the logs and merges the matches. With `tail`, the logs are read twice, so that no lines
 * wait in memory.
 */
export async function* searchSources(
  all: readonly LogSource[],
  search: LineFilter & Pick<LogSearch, "tail">,
): AsyncGenerator<LogFinding> {
  const sources = all.filter(({ toMs }) => toMs >= (search.sinceMs ?? 0));
  if (search.tail === undefined) return yield* merge(sources, search);
  const { matching, sinceMs, count } = await findTail(sources, search, search.tail);
  yield { backlog: count };
  yield* merge(matching, { ...search, sinceMs });
}

interface Cursor {
  readonly origin: LogOrigin;
  readonly batches: AsyncGenerator<readonly LogLine[]>;
  lines: readonly LogLine[];
}

const timeOf = (cursor?: Cursor): number => cursor?.lines[0]?.timestampMs ?? Infinity;

/**
 * Merges logs by timestamp. Each is opened only when the merge reaches its start: a crash loop
 * leaves thousands, but few overlap.
 */
async function* merge(sources: readonly LogSource[], filter: LineFilter) {
  const waiting = sources.toSorted((a, b) => b.fromMs - a.fromMs);
  const open = new Set<Cursor>();
  /** The cursors with lines. The earliest is the last. */
  const queue: Cursor[] = [];
  const enqueue = (cursor: Cursor, ties: "first" | "last"): void => {
    if (cursor.lines.length === 0) open.delete(cursor);
    else queue.splice(positionIn(queue, timeOf(cursor), ties), 0, cursor);
  };
  try {
    for (;;) {
      const first = queue.at(-1);
      const nextMs = waiting.at(-1)?.fromMs ?? Infinity;
      if (first !== undefined && timeOf(first) < nextMs) {
        queue.pop();
        const untilMs = Math.min(timeOf(queue.at(-1)), nextMs);
        const later = first.lines.findIndex(({ timestampMs }) => timestampMs > untilMs);
        const count = later < 0 ? first.lines.length : later;
        yield { origin: first.origin, lines: first.lines.slice(0, count) };
        first.lines = first.lines.slice(count);
        await logSlicer.pause();
        await fill(first);
        enqueue(first, "first");
      } else if (waiting.length > 0) {
        const due = waiting
          .splice(waiting.findLastIndex(({ fromMs }) => fromMs > nextMs) + 1)
          .map((each): Cursor => ({ origin: each.origin, batches: each.read(filter), lines: [] }));
        for (const cursor of due) open.add(cursor);
        await Promise.all(due.map(fill));
        for (const cursor of due) enqueue(cursor, "last");
      } else return;
    }
  } finally {
    await Promise.all(Array.from(open, ({ batches }) => batches.return(undefined)));
  }
}

/** Binary search for the position of a cursor. `ties`: its turn among those with the same time. */
function positionIn(queue: readonly Cursor[], timeMs: number, ties: "first" | "last"): number {
  let [low, high] = [0, queue.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    const otherMs = timeOf(queue[middle]);
    if (otherMs > timeMs || (otherMs === timeMs && ties === "first")) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Refills a cursor. If it is still empty afterwards, its log is exhausted. */
async function fill(cursor: Cursor): Promise<void> {
  while (cursor.lines.length === 0) {
    const next = await cursor.batches.next();
    if (next.done === true) return;
    cursor.lines = next.value;
  }
}

/** Finds the time at which the last lines begin, their number, and the logs that may have some. */
async function findTail(sources: readonly LogSource[], filter: LineFilter, tail: number) {
  const last = new TailCounter(tail, filter.sinceMs);
  const matching: LogSource[] = [];
  const count = async (source: LogSource): Promise<void> => {
    // The end of a long log often shows that most of it is too old.
    const end = new TailCounter(tail, last.sinceMs);
    const start = (source.bytes ?? 0) - tail * SEARCH_TAIL_LINE_BYTES;
    if (start > 0) await end.add(source.read(filter, start));
    last.dropBefore(end.sinceMs);
    if (await last.add(source.read({ ...filter, sinceMs: last.sinceMs }))) matching.push(source);
  };
  if (tail > 0) {
    await Promise.all(sources.filter(({ toMs }) => toMs === Infinity).map(count));
    const ended = sources.filter(({ toMs }) => toMs < Infinity).sort((a, b) => b.toMs - a.toMs);
    for (const source of ended) if (source.toMs >= last.sinceMs) await count(source);
  }
  last.trim();
  return { matching, sinceMs: last.sinceMs, count: last.count };
}
