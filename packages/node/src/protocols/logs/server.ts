import type { LogLine } from "@waggle/swarm-state";
import type { Connection } from "@waggle/transport";
import type { Clock } from "../../base/clock.ts";
import { messageOf } from "../../base/errors.ts";
import { LOG_REQUEST_TIMEOUT_MS, LOG_STREAMS_MAX } from "../limits.ts";
import { BatchSender } from "./batch-sender.ts";
import {
  decodeLogRequest,
  encodeLogBacklog,
  encodeLogFailure,
  type LogRequest,
} from "./messages.ts";

/** Reads the output of a task on this node. `onBacklog` is that of the agent's `LogOptions`. */
export type TaskLogSource = (
  request: LogRequest,
  options: { readonly signal: AbortSignal; readonly onBacklog?: (lines: number) => void },
) => AsyncIterable<LogLine>;

/** Serves log streams of this node's tasks, up to `LOG_STREAMS_MAX` at the same time. */
export function createLogServer(
  clock: Clock,
  source: TaskLogSource,
): (connection: Connection) => Promise<void> {
  let open = 0;
  return async (connection) => {
    if (open >= LOG_STREAMS_MAX) {
      await fail(
        connection,
        `this node already serves ${LOG_STREAMS_MAX} log streams; try again later`,
      );
      return;
    }
    open += 1;
    try {
      await stream(connection, source, clock);
    } finally {
      open -= 1;
    }
  };
}

async function stream(connection: Connection, source: TaskLogSource, clock: Clock): Promise<void> {
  const abort = new AbortController();
  void connection.closed.then(() => abort.abort());
  // A client that sends no request must not occupy one of the limited streams forever.
  const cancelTimer = clock.setTimer(LOG_REQUEST_TIMEOUT_MS, () => connection.destroy());
  try {
    const first = await connection.frames[Symbol.asyncIterator]().next();
    cancelTimer();
    if (first.done === true) return;
    const request = decodeLogRequest(first.value);
    const { framesInFlight, backlog } = request;
    const sender = new BatchSender(connection, framesInFlight, clock);
    const onBacklog = (lines: number): void => {
      connection.send(encodeLogBacklog(lines)).catch(() => undefined);
    };
    const options = { signal: abort.signal, ...(backlog && { onBacklog }) };
    for await (const line of source(request, options)) {
      const backpressure = sender.send(line);
      if (backpressure !== undefined) await backpressure;
    }
    await sender.flush();
    await connection.close();
  } catch (error) {
    if (!abort.signal.aborted) await fail(connection, messageOf(error));
  } finally {
    cancelTimer();
    abort.abort();
  }
}

async function fail(connection: Connection, reason: string): Promise<void> {
  await connection.send(encodeLogFailure(reason)).catch(() => undefined);
  await connection.close();
}
