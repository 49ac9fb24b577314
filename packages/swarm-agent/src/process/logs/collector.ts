import { fstatSync, ftruncateSync } from "node:fs";
import { open, rename, stat, truncate, writeFile } from "node:fs/promises";
import type { FileHandle } from "node:fs/promises";
import { join } from "node:path";
import { oneAtATime } from "@waggle/swarm-state/internal";
import { integer, record } from "@waggle/swarm-state/schema";
import type { AgentClock } from "../../clock.ts";
import { logSlicer } from "../../execution/time-slicers.ts";
import type { LogLine } from "../../executor.ts";
import { LOG_LINE_BYTES_MAX } from "../../limits.ts";
import { ignoreMissing, readText } from "../../system/files.ts";
import { moveFilesTo } from "../../system/open-files.ts";
import {
  LOG_CHUNK_BYTES,
  LOG_FILE_BYTES_MAX,
  LOG_LINES_PER_POLL_MAX,
  LOG_LINES_PER_READ_MAX,
  RAW_BYTES_MAX,
  RAW_TRUNCATE_BYTES,
} from "../limits.ts";
import { encodeLogRecord } from "./record.ts";
import { splitLines, type SplitLines } from "./split-lines.ts";

/** The position in the raw output, and the size of the log at that position. */
interface CollectorState {
  readonly offsets: { readonly stdout: number; readonly stderr: number };
  readonly logBytes: number;
}

const size = integer(0);
const schema = record<CollectorState>({
  offsets: record({ stdout: size, stderr: size }),
  logBytes: size,
});

/** Parses a saved state. If it is malformed, returns the initial one. */
function parseCollectorState(text: string): CollectorState {
  try {
    return schema.read(JSON.parse(text), "");
  } catch {
    return { offsets: { stdout: 0, stderr: 0 }, logBytes: 0 };
  }
}

export interface CollectorOptions {
  /** Folder of `current.jsonl`, `previous.jsonl` and `state.json`. It must exist. */
  readonly directory: string;
  readonly stdout: string;
  readonly stderr: string;
  readonly clock: AgentClock;
  readonly limits?: Partial<CollectorLimits>;
}

export interface CollectorLimits {
  readonly lineBytesMax: number;
  readonly fileBytesMax: number;
  readonly rawTruncateBytes: number;
  readonly rawBytesMax: number;
  readonly linesPerLookMax: number;
}

/** The open log files at one moment. */
export interface LogFiles extends AsyncDisposable {
  /** Increases with each rotation. */
  readonly generation: number;
  readonly previous: FileHandle | undefined;
  readonly current: FileHandle | undefined;
  /** Bytes of complete lines in the current file. */
  readonly currentBytes: number;
}

/** The lines that were written last, and their place in the current file. */
export interface LastLines {
  readonly generation: number;
  readonly from: number;
  readonly to: number;
  readonly lines: readonly LogLine[];
}

const streams = ["stdout", "stderr"] as const;

/**
 * Copies a task's raw output into its log. Each line gets the time at which it was read. The
 * position in the raw output is saved with the size of the log, so that a restart neither loses nor
 * duplicates lines.
 *
 * Raw output that was copied is truncated periodically. Output that the task writes between two
 * consecutive system calls, the size check and the truncation, is lost. This is the cost of output
 * that works without the agent.
 */
export class LogCollector {
  readonly #options: CollectorOptions;
  readonly #limits: CollectorLimits;
  readonly #listeners = new Set<() => void>();
  #state: CollectorState | undefined;
  #generation = 0;
  #lastLines: LastLines | undefined;
  readonly #exclusively = oneAtATime();
  #closed = false;

  constructor(options: CollectorOptions) {
    this.#options = options;
    this.#limits = {
      lineBytesMax: LOG_LINE_BYTES_MAX,
      fileBytesMax: LOG_FILE_BYTES_MAX,
      rawTruncateBytes: RAW_TRUNCATE_BYTES,
      rawBytesMax: RAW_BYTES_MAX,
      linesPerLookMax: LOG_LINES_PER_POLL_MAX,
      ...options.limits,
    };
  }

  /**
   * Copies new lines, up to a limit. Returns whether there are more. `final`: the task has ended,
   * so copy everything, including a last line without a line break.
   */
  collect({ final = false }: { readonly final?: boolean } = {}): Promise<boolean> {
    return this.#exclusively(async () => {
      let budget = final ? Infinity : this.#limits.linesPerLookMax;
      while (!this.#closed) {
        const lines = await this.#collectOnce(final);
        if (lines === 0) return false;
        this.poke();
        budget -= lines;
        if (budget <= 0) return true;
      }
      return false;
    });
  }

  /** Calls all listeners. */
  poke(): void {
    for (const listener of [...this.#listeners]) listener();
  }

  /** Opens the log files. */
  openFiles(): Promise<LogFiles> {
    return this.#exclusively(async () => {
      await using opened = new AsyncDisposableStack();
      const files = {
        generation: this.#generation,
        previous: opened.use(await openIfExists(this.#previousPath)),
        current: opened.use(await openIfExists(this.#currentPath)),
        currentBytes: (this.#state ??= await this.#recover()).logBytes,
      };
      return moveFilesTo(files, opened);
    });
  }

  /** Increases with each rotation. */
  generation(): number {
    return this.#generation;
  }

  /**
   * The most recently written lines, so that followers need not read the file. Only available while
   * there are listeners.
   */
  lastLines(): LastLines | undefined {
    return this.#lastLines;
  }

  /**
   * Calls `listener` after new lines were written, and on `poke`. Returns an unsubscribe function.
   */
  subscribe(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => {
      this.#listeners.delete(listener);
      if (this.#listeners.size === 0) this.#lastLines = undefined;
    };
  }

  /** Waits for running work. Later calls of `collect` do nothing. */
  close(): Promise<void> {
    this.#closed = true;
    return this.#exclusively(() => Promise.resolve());
  }

  get #currentPath(): string {
    return join(this.#options.directory, "current.jsonl");
  }

  get #previousPath(): string {
    return join(this.#options.directory, "previous.jsonl");
  }

  /** Copies one part of each stream. Returns the number of lines. */
  async #collectOnce(final: boolean): Promise<number> {
    await logSlicer.pause();
    const state = (this.#state ??= await this.#recover());
    const lines: LogLine[] = [];
    let offsets = state.offsets;
    for (const stream of streams) {
      const read = await this.#readRaw(stream, offsets[stream], final);
      lines.push(...read.lines);
      offsets = { ...offsets, [stream]: read.offset };
    }
    if (lines.length === 0) {
      const hasMoved = streams.some((stream) => offsets[stream] !== state.offsets[stream]);
      if (hasMoved) await this.#save({ ...state, offsets });
      return 0;
    }
    const logBytes = await this.#append(state, lines);
    await this.#save({ offsets, logBytes });
    await this.#truncateRaw();
    return lines.length;
  }

  async #readRaw(
    stream: "stdout" | "stderr",
    from: number,
    final: boolean,
  ): Promise<{ readonly lines: readonly LogLine[]; readonly offset: number }> {
    await using file = await openIfExists(this.#options[stream], "r+");
    if (file === undefined) return { lines: [], offset: 0 };
    const { size } = await file.stat();
    // The file was truncated: by the task, or by us before the new position was saved.
    const offset = size < from ? 0 : from;
    if (size - offset > this.#limits.rawBytesMax) {
      ftruncateSync(file.fd);
      return { lines: [this.#line("stderr", droppedText(size - offset))], offset: 0 };
    }
    const { lineBytesMax } = this.#limits;
    let split: SplitLines;
    for (let length = LOG_CHUNK_BYTES; ; length = lineBytesMax + 1) {
      const { bytesRead, buffer } = await file.read({
        buffer: Buffer.allocUnsafe(Math.min(length, size - offset)),
        position: offset,
      });
      split = splitLines(buffer.subarray(0, bytesRead), {
        lineBytesMax,
        linesMax: LOG_LINES_PER_READ_MAX,
        final: final && offset + bytesRead === size,
      });
      // Only a longer line needs more than a chunk.
      if (split.consumedBytes > 0 || bytesRead < length || length > lineBytesMax) break;
    }
    const lines = split.lines.map((text) => this.#line(stream, text));
    return { lines, offset: offset + split.consumedBytes };
  }

  #line(stream: "stdout" | "stderr", text: Uint8Array): LogLine {
    return { stream, timestampMs: this.#options.clock.now(), text };
  }

  async #append(state: CollectorState, lines: readonly LogLine[]): Promise<number> {
    const data = Buffer.from(lines.map(encodeLogRecord).join(""), "utf8");
    let before = state.logBytes;
    if (before > 0 && before + data.length > this.#limits.fileBytesMax) {
      await rename(this.#currentPath, this.#previousPath);
      this.#generation += 1;
      before = 0;
      // Save the state first: unsaved lines in the new file are read again after a crash.
      await this.#save({ ...state, logBytes: 0 });
    }
    await using file = await open(this.#currentPath, "a", 0o600);
    // Remove the remains of a failed write, e.g. on a full disk.
    if ((await file.stat()).size > before) await file.truncate(before);
    await file.writeFile(data);
    const to = before + data.length;
    const isFollowed = this.#listeners.size > 0;
    this.#lastLines = isFollowed
      ? { generation: this.#generation, from: before, to, lines }
      : undefined;
    return to;
  }

  async #truncateRaw(): Promise<void> {
    for (const stream of streams) {
      const state = this.#state;
      if (state === undefined || state.offsets[stream] < this.#limits.rawTruncateBytes) continue;
      await using file = await openIfExists(this.#options[stream], "r+");
      if (file === undefined) continue;
      if (fstatSync(file.fd).size !== state.offsets[stream]) continue;
      ftruncateSync(file.fd);
      await this.#save({ ...state, offsets: { ...state.offsets, [stream]: 0 } });
    }
  }

  async #save(state: CollectorState): Promise<void> {
    this.#state = state;
    const path = join(this.#options.directory, "state.json");
    await writeFile(`${path}.new`, JSON.stringify(state), { mode: 0o600 });
    await rename(`${path}.new`, path);
  }

  async #recover(): Promise<CollectorState> {
    const text = await readText(join(this.#options.directory, "state.json"));
    const state = parseCollectorState(text);
    const size = (await stat(this.#currentPath).catch(ignoreMissing))?.size ?? 0;
    // Lines that were written but not saved in the state will be read again.
    if (size > state.logBytes) await truncate(this.#currentPath, state.logBytes);
    // If the file is smaller, the log was rotated just before the crash, and the saved lines are in
    // the previous file.
    return { ...state, logBytes: Math.min(size, state.logBytes) };
  }
}

function openIfExists(path: string, flags = "r"): Promise<FileHandle | undefined> {
  return open(path, flags).catch(ignoreMissing);
}

function droppedText(bytes: number): Uint8Array {
  return Buffer.from(
    `[waggle: ${bytes} bytes of output dropped: written faster than read]`,
    "utf8",
  );
}
