import type { LogLine } from "@waggle/swarm-state";
import { sleep } from "@waggle/swarm-state/internal";
import type { Clock } from "../../base/clock.ts";

/**
 * Delay before a log that is followed is opened again, after a restart of its node or a lost
 * connection.
 */
const LOG_RESUME_DELAY_MS = 500;

type Lines = readonly LogLine[];

/**
 * The position in a log: the time of the last line, and how many lines with this time were read.
 */
interface Position {
  readonly timestampMs: number;
  readonly lines: number;
}

export interface ResumedLogOptions {
  /**
   * Opens the log. Call it with `sinceMs` to read only lines from this time on. Throws if the node
   * of the task is down or gone. Then the log cannot continue.
   */
  readonly open: (sinceMs?: number) => AsyncIterable<Lines>;
  /**
   * Whether the node has not reported the task yet. Then it may not know the task, and a failure is
   * not final.
   */
  readonly isNew: () => boolean;
  /** Whether the task has ended or was removed. */
  readonly hasEnded: () => boolean;
  /**
   * Whether its node is down, but the task may continue when the node returns. The log then waits
   * for it.
   */
  readonly isAway?: () => boolean;
  readonly signal: AbortSignal;
  readonly clock: Clock;
  /** Delay before the log is opened again. Default: `LOG_RESUME_DELAY_MS`. */
  readonly delayMs?: number;
}

/**
 * Follows the log of a task until the task has ended, also when its node restarts or a connection
 * is lost. If the log cannot be read at all, throws that error.
 */
export async function* followResumed(options: ResumedLogOptions): AsyncGenerator<Lines> {
  const { open, isNew, hasEnded, isAway, signal, delayMs = LOG_RESUME_DELAY_MS } = options;
  let position: Position | undefined;
  let isFirst = true;
  const isAborted = (): boolean => signal.aborted;
  while (!isAborted()) {
    const wasNew = isNew();
    const log = open(position?.timestampMs);
    try {
      let known = position?.lines ?? 0;
      for await (const lines of log) {
        const fresh = lines.filter((line) => {
          if (known === 0 || line.timestampMs !== position?.timestampMs) return true;
          known -= 1;
          return false;
        });
        position = fresh.reduce(advance, position);
        if (fresh.length > 0) yield fresh;
      }
    } catch (error) {
      if (isFirst && position === undefined && !wasNew) throw error;
    }
    isFirst &&= wasNew && position === undefined;
    if (!isFirst && hasEnded()) return;
    do {
      await sleep(options.clock, delayMs, signal);
    } while (!isAborted() && isAway?.() === true);
  }
}

function advance(position: Position | undefined, { timestampMs }: LogLine): Position {
  return { timestampMs, lines: position?.timestampMs === timestampMs ? position.lines + 1 : 1 };
}
