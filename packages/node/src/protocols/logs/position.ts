import type { LogLine } from "@waggle/swarm-state";

/** The part of a log to read. */
export interface LogRange {
  readonly sinceMs?: number | undefined;
  readonly tail?: number | undefined;
}

/** How far a log was read, so that another connection can continue there. */
export class LogPosition {
  readonly #wanted: LogRange;
  readonly #startedAtMs: number;
  /** The range to request until a line has arrived. */
  #firstRange: LogRange;
  #connections = 0;
  /** The time of the last line, and the number of lines that were read with this time. */
  #last: { readonly timestampMs: number; lines: number } | undefined;
  /** The first line, while it has that time. `tail` may have omitted earlier ones with it. */
  #firstOfTail: Buffer | undefined;
  /** What the current connection still repeats: the lines before `until`, and then `lines`. */
  #repeated: { until: Buffer | undefined; lines: number } = { until: undefined, lines: 0 };

  constructor(wanted: LogRange, nowMs: number) {
    this.#wanted = wanted;
    this.#firstRange = wanted;
    this.#startedAtMs = nowMs;
  }

  /** Returns the range for the next connection. */
  nextRange(): LogRange {
    this.#connections += 1;
    this.#repeated = { until: this.#firstOfTail, lines: this.#last?.lines ?? 0 };
    if (this.#last !== undefined) return { sinceMs: this.#last.timestampMs };
    if (this.#connections > 1 && this.#wanted.tail === 0) this.#dropTail();
    return this.#firstRange;
  }

  /**
   * Whether a connection that starts with this line may have omitted lines that were written since
   * reading began. That happens when a retry asks for the last lines. Open another one then.
   */
  mayHaveGapBefore({ timestampMs }: LogLine): boolean {
    const isRetriedTail =
      this.#connections > 1 && this.#last === undefined && this.#firstRange.tail !== undefined;
    if (!isRetriedTail || timestampMs < this.#startedAtMs) return false;
    this.#dropTail();
    return true;
  }

  /** Moves past these lines, and returns those that were not read before. */
  advance(lines: readonly LogLine[]): readonly LogLine[] {
    return lines.filter((line) => {
      if (this.#isRepeated(line)) return false;
      if (line.timestampMs === this.#last?.timestampMs) {
        this.#last.lines += 1;
        return true;
      }
      const isFirstOfTail = this.#last === undefined && this.#firstRange.tail !== undefined;
      this.#firstOfTail = isFirstOfTail ? Buffer.from(line.text) : undefined;
      this.#last = { timestampMs: line.timestampMs, lines: 1 };
      this.#repeated.lines = 0;
      return true;
    });
  }

  #isRepeated({ timestampMs, text }: LogLine): boolean {
    const repeated = this.#repeated;
    if (repeated.lines === 0 || timestampMs !== this.#last?.timestampMs) return false;
    if (repeated.until?.equals(text) === false) return true;
    repeated.until = undefined;
    repeated.lines -= 1;
    return true;
  }

  #dropTail(): void {
    this.#firstRange = { sinceMs: Math.max(this.#startedAtMs, this.#wanted.sinceMs ?? 0) };
  }
}
