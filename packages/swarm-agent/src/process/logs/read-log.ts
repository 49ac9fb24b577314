import { ExecutorError } from "../../errors.ts";
import type { LogLine, LogOptions } from "../../executor.ts";
import type { LogCollector } from "./collector.ts";
import { type RecordFilter, RecordReader } from "./record-reader.ts";

export interface ReadLogOptions {
  readonly collector: LogCollector;
  readonly options: LogOptions;
  /**
   * Whether the output is complete: the task has ended and its output was copied, or the task was
   * removed.
   */
  readonly ended: () => boolean;
}

/** The lines of the log, oldest first. With `follow`, also new lines until the task has ended. */
export async function* readLog(read: ReadLogOptions): AsyncGenerator<LogLine> {
  const { collector, options } = read;
  const { tail = Infinity } = options;
  if (options.tail !== undefined && (!Number.isSafeInteger(tail) || tail < 0)) {
    throw new ExecutorError("logs-invalid", "tail must be an integer from 0");
  }
  await collector.collect();
  await using files = await collector.openFiles();
  const previous = new RecordReader(files.previous);
  const current = new RecordReader(files.current);
  const isWanted = filterOf(options);
  if (options.tail !== undefined || options.onBacklog !== undefined) {
    const inCurrent = await current.seekLast(tail, files.currentBytes, isWanted);
    const rest = tail - inCurrent;
    const inPrevious = await previous.seekLast(rest, await previous.size(), isWanted);
    options.onBacklog?.(inCurrent + inPrevious);
  }
  yield* linesOf(previous, options, isWanted);
  yield* linesOf(current, options, isWanted, files.currentBytes);
  if (!options.follow) return;
  await using following = new LogFollower(collector, current, files.generation);
  yield* followLog(read, following, isWanted);
}

async function* linesOf(
  reader: RecordReader,
  { signal }: LogOptions,
  isWanted: RecordFilter,
  end?: number,
): AsyncGenerator<LogLine> {
  for (;;) {
    const lines = signal.aborted ? undefined : await reader.next(isWanted, end);
    if (lines === undefined) return;
    yield* lines;
  }
}

async function* followLog(
  { collector, options, ended }: ReadLogOptions,
  follower: LogFollower,
  isWanted: RecordFilter,
): AsyncGenerator<LogLine> {
  const { signal, untilMs = Infinity } = options;
  let changed = Promise.withResolvers<undefined>();
  const wake = (): void => changed.resolve(undefined);
  const unsubscribe = collector.subscribe(wake);
  signal.addEventListener("abort", wake, { once: true });
  try {
    while (!signal.aborted) {
      const isOver = ended();
      // Re-arm the wake-up before reading, so that a change during the read is not missed.
      changed = Promise.withResolvers();
      const lines = await follower.next();
      for (const line of lines ?? []) {
        if (line.timestampMs >= untilMs) return;
        if (isWanted(line)) yield line;
      }
      if (lines !== undefined) continue;
      if (isOver) return;
      await changed.promise;
    }
  } finally {
    unsubscribe();
    signal.removeEventListener("abort", wake);
  }
}

/** Reads new lines, also after the log was rotated. */
class LogFollower {
  readonly #collector: LogCollector;
  #reader: RecordReader;
  #generation: number;
  #opened = new AsyncDisposableStack();

  constructor(collector: LogCollector, reader: RecordReader, generation: number) {
    this.#collector = collector;
    this.#reader = reader;
    this.#generation = generation;
  }

  /** Returns `undefined` if there are none yet. */
  async next(): Promise<readonly LogLine[] | undefined> {
    // A follower that is up to date needs no access to the file.
    const last = this.#collector.lastLines();
    if (last?.generation === this.#generation && this.#reader.isOpen) {
      if (last.to === this.#reader.position) return undefined;
      if (last.from === this.#reader.position) {
        this.#reader.position = last.to;
        return last.lines;
      }
    }
    const isRotated = this.#collector.generation() !== this.#generation || !this.#reader.isOpen;
    const lines = await this.#reader.next(() => true);
    if (lines !== undefined || !isRotated) return lines;
    await this.#openNext();
    return this.#reader.isOpen ? [] : undefined;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#opened.disposeAsync();
  }

  /** Opens the file after the current one, or the oldest one that still exists. */
  async #openNext(): Promise<void> {
    // An open file would keep its disk space after the next rotation.
    await this.#reader.close();
    await this.#opened.disposeAsync();
    this.#opened = new AsyncDisposableStack();
    const files = this.#opened.use(await this.#collector.openFiles());
    const isTwoBehind = files.generation >= this.#generation + 2;
    await (isTwoBehind ? files.current : files.previous)?.close();
    this.#reader = new RecordReader(isTwoBehind ? files.previous : files.current);
    this.#generation = isTwoBehind ? files.generation - 1 : files.generation;
  }
}

function filterOf(options: LogOptions): RecordFilter {
  const { sinceMs = -Infinity, untilMs = Infinity } = options;
  return ({ stream, timestampMs }) =>
    options[stream] && timestampMs >= sinceMs && timestampMs < untilMs;
}
