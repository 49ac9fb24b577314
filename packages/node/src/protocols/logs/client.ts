import type { LogLine } from "@waggle/swarm-state";
import type { Connection } from "@waggle/transport";
import { codeOf } from "../../base/errors.ts";
import { LOG_BATCH_BYTES, LOG_FRAMES_IN_FLIGHT_MAX } from "../limits.ts";
import {
  decodeLogMessage,
  encodeLogRequest,
  LOG_ACKNOWLEDGEMENT,
  type LogRequest,
} from "./messages.ts";

export interface ReadTaskLogsOptions {
  readonly signal: AbortSignal;
  /** Approximate number of bytes that are read ahead. Default: as few as possible. */
  readonly readAheadBytes?: number | undefined;
  /**
   * Called before the first line with the number of lines that exist. A node that does not know
   * it sends none.
   */
  readonly onBacklog?: ((lines: number) => void) | undefined;
}

/**
 * Reads the output of a task from the node that runs it, several lines at a time. Ends without an
 * error when `signal` is aborted.
 * @throws NodeError `unavailable` if the node reports a failure; errors of `dial`.
 */
export async function* readTaskLogs(
  dial: (signal: AbortSignal) => Promise<Connection>,
  request: Omit<LogRequest, "framesInFlight" | "backlog">,
  { signal, readAheadBytes = 0, onBacklog }: ReadTaskLogsOptions,
): AsyncGenerator<readonly LogLine[]> {
  let connection: Connection | undefined;
  const onAbort = (): void => connection?.destroy();
  signal.addEventListener("abort", onAbort, { once: true });
  try {
    connection = await dial(signal);
    signal.throwIfAborted();
    const backlog = onBacklog !== undefined;
    const frames = Math.max(1, Math.floor(readAheadBytes / LOG_BATCH_BYTES));
    const framesInFlight = Math.min(frames, LOG_FRAMES_IN_FLIGHT_MAX);
    await connection.send(encodeLogRequest({ ...request, framesInFlight, backlog }));
    for await (const frame of connection.frames) {
      const message = decodeLogMessage(frame);
      if ("backlog" in message) {
        onBacklog?.(message.backlog);
        continue;
      }
      yield message.lines;
      await connection.send(LOG_ACKNOWLEDGEMENT);
    }
  } catch (error) {
    if (!signal.aborted) throw error;
  } finally {
    signal.removeEventListener("abort", onAbort);
    connection?.destroy();
  }
}

/**
 * Ignores a node's refusal of a task that it has not received yet, or has removed without any
 * output. No lines are lost in those cases.
 */
export async function* ignoreAbsentTask<T>(
  log: AsyncIterable<T>,
  mayBeAbsent: () => boolean,
): AsyncGenerator<T> {
  let isEmpty = true;
  try {
    for await (const lines of log) {
      isEmpty = false;
      yield lines;
    }
  } catch (error) {
    if (!isEmpty || codeOf(error) !== "unavailable" || !mayBeAbsent()) throw error;
  }
}
