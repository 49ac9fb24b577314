import { once } from "node:events";
import type { Duplex } from "node:stream";
import type { Connection } from "../connection.ts";
import { requestTo } from "../endpoints/endpoint.ts";
import { endpoints } from "../endpoints/table.ts";
import { ClientError } from "../errors.ts";
import type { CallOptions } from "../options.ts";
import { CLIENT_WINDOW_FRAMES } from "./limits.ts";
import { Multiplexer } from "./multiplexer.ts";

/** Opens TCP connections to one port of one task. They share a single connection to a manager. */
export interface PortForward {
  /**
   * Resolves when the task has accepted a connection. As with a socket, `end()` closes only the
   * writing side. If the connection is lost, the stream fails with a {@link ClientError}.
   * @throws ClientError with the status 429 if the manager forwards too many connections. After
   *   other errors, the task or the manager may be gone, so call `forwardPort` again.
   */
  connect(): Promise<Duplex>;
  /** Disconnects from the manager when the open connections have ended. */
  close(): void;
}

export async function forwardPort(
  http: Connection,
  task: string,
  port: number,
  options?: CallOptions,
): Promise<PortForward> {
  const request = requestTo(endpoints.forwardPort, {
    ...options,
    params: { id: task },
    query: { port },
    headers: { connection: "Upgrade", upgrade: "tcp" },
  });
  const { response } = await http.open(...request);
  const session = new Multiplexer(response.socket);
  const timeoutMs = options?.timeoutMs ?? http.timeoutMs;
  const late = `the task did not accept a connection within ${timeoutMs / 1_000} s`;
  return {
    connect: async () => {
      const stream = session.open();
      stream.openWindow(CLIENT_WINDOW_FRAMES);
      const giveUp = (): void => void stream.destroy(new ClientError("timeout", late));
      await once(stream, "credit").finally(http.clock.setTimer(timeoutMs, giveUp));
      return stream;
    },
    close: () => session.drain(),
  };
}
