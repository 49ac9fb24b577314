import { once } from "node:events";
import { createServer, type Socket } from "node:net";
import type { Address } from "../address.ts";
import { KEEP_ALIVE_DELAY_MS, LISTEN_BACKLOG } from "./limits.ts";
import { mapError } from "./map-error.ts";

/** Gets the sockets of a {@link TcpPort}. */
export interface SocketReceiver {
  onSocket(socket: Socket): void;
  /** Called when the system could not accept one connection. */
  onAcceptError(): void;
}

/** An open TCP port. */
export interface TcpPort {
  /** With the actual port. */
  readonly address: Address;
  /** Frees the port immediately. Accepted sockets stay open. */
  close(): void;
}

/** Opens a TCP port. @throws TransportError such as `address-in-use`. */
export async function openTcpPort(
  { host, port }: Address,
  receiver: SocketReceiver,
): Promise<TcpPort> {
  const server = createServer(
    { noDelay: true, keepAlive: true, keepAliveInitialDelay: KEEP_ALIVE_DELAY_MS },
    (socket) => receiver.onSocket(socket),
  );
  try {
    await once(server.listen({ host, port, backlog: LISTEN_BACKLOG }), "listening");
  } catch (error) {
    throw error instanceof Error ? mapError(error, { host, port }) : error;
  }
  // An accept error, for example without free file descriptors, affects one connection, not the
  // listener.
  server.on("error", () => receiver.onAcceptError());
  const bound = server.address();
  return {
    address: { host, port: typeof bound === "object" && bound !== null ? bound.port : port },
    // The callback of `close` would also wait for the connections.
    close: () => void server.close(),
  };
}
