import type { ServerResponse } from "node:http";
import type { Duplex } from "node:stream";
import { finished } from "node:stream/promises";
import { type ForwardedStream, Multiplexer } from "@waggle/client/internal";
import type { TaskPort } from "@waggle/swarm-state";
import { EngineApiError, toApiError } from "../errors.ts";
import { abortSignalOnClose, createStreamWriter } from "../http/stream-writer.ts";
import { acceptUpgrade } from "../http/upgrade-response.ts";
import { FORWARD_WINDOW_FRAMES, FORWARDED_CONNECTIONS_MAX } from "../limits.ts";

/** Interval at which a manager checks that the node of a forwarded port is not down. */
const FORWARD_CHECK_MS = 2_000;

export interface ForwardSession {
  readonly response: ServerResponse;
  readonly upgrade: Duplex;
  /** Rejects if the task's node is down. `signal` closes the connections of the port. */
  readonly openPort: (signal: AbortSignal) => Promise<TaskPort>;
  /** Shared by all sessions of this manager. */
  readonly usage: { connections: number };
}

const BUSY = `this manager already forwards ${FORWARDED_CONNECTIONS_MAX} connections: close some, or use another manager`;

/** Upgrades the client's connection, and connects each stream that it opens there to the task. */
export function serveForward({ response, upgrade, openPort, usage }: ForwardSession): void {
  acceptUpgrade(response, upgrade, "application/octet-stream");
  const session = new Multiplexer(upgrade, (stream) => {
    if (usage.connections >= FORWARDED_CONNECTIONS_MAX) {
      stream.destroy(new EngineApiError(429, BUSY));
      return;
    }
    usage.connections += 1;
    void connectStream(stream, openPort)
      .catch((error: unknown) => stream.destroy(toApiError(error)))
      .finally(() => (usage.connections -= 1));
  });
  // TCP takes minutes to notice a machine that has vanished.
  const check = setInterval(() => {
    openPort(AbortSignal.abort()).catch((error: unknown) => session.resetAll(toApiError(error)));
  }, FORWARD_CHECK_MS).unref();
  void session.closed.then(() => clearInterval(check));
}

async function connectStream(
  stream: ForwardedStream,
  openPort: ForwardSession["openPort"],
): Promise<void> {
  // After a normal end, the stream closes while its last data is still on the way to the task.
  const done = new AbortController();
  abortSignalOnClose(stream).addEventListener("abort", () => {
    if (stream.errored !== null) done.abort();
  });
  try {
    const connection = await (await openPort(done.signal)).connect();
    stream.openWindow(FORWARD_WINDOW_FRAMES);
    const sendOutput = async (): Promise<void> => {
      const writer = createStreamWriter(stream);
      for await (const data of connection.output) {
        if (stream.destroyed) return;
        await writer.write(data);
      }
      await finished(stream.end(), { readable: false });
    };
    await Promise.all([connection.send(stream.iterator({ destroyOnReturn: false })), sendOutput()]);
    // Resets the stream if the task has closed the connection before the client's end.
    stream.destroy();
  } finally {
    done.abort();
  }
}
