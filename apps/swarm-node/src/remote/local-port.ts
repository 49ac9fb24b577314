import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import type { Duplex } from "node:stream";
import { onAbort } from "@waggle/client/internal";
import { LOOPBACK } from "@waggle/node/internal";
import { countForGc } from "@waggle/swarm-agent/internal";

export interface LocalPortOptions {
  /** 0 means a free one. */
  readonly port: number;
  /** Opens the other end for a client. `isWanted` says whether the client still waits. */
  readonly connect: (isWanted: () => boolean) => Promise<Duplex>;
  /** Gets the reason for which a client's connection was reset. */
  readonly onError: (error: unknown) => void;
  /** Closes the port and its connections. */
  readonly signal: AbortSignal;
}

/**
 * Forwards the connections of a port on this machine's loopback. Resolves to the port.
 * @throws the system's error if it cannot listen.
 */
export async function openLocalPort(options: LocalPortOptions): Promise<number> {
  const { port, signal } = options;
  const sockets = new Set<Socket>();
  const server = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => {
    sockets.add(socket.on("error", () => undefined).on("close", () => sockets.delete(socket)));
    void forward(socket, options);
  });
  await once(server.listen({ port, host: LOOPBACK }), "listening");
  // A failed `accept` affects only that client.
  server.on("error", options.onError);
  onAbort(signal, () => {
    server.close();
    sockets.forEach(reset);
  });
  return (server.address() as AddressInfo).port;
}

async function forward(socket: Socket, { connect, onError }: LocalPortOptions): Promise<void> {
  const fail = (error: unknown): void => {
    onError(error);
    reset(socket);
  };
  const remote = await connect(() => !socket.destroyed).catch(fail);
  if (remote === undefined) return;
  if (socket.destroyed) return void remote.destroy();
  if (remote.errored !== null) {
    fail(remote.errored);
    return;
  }
  socket.on("error", () => remote.destroy());
  // A task that closes after its response, without waiting for the client, has not failed.
  remote.on("error", (error) => (remote.readableEnded ? socket.destroySoon() : fail(error)));
  socket.pipe(remote).pipe(socket);
  socket.on("data", countForGc);
  remote.on("data", countForGc);
}

/** After a reset, the client cannot mistake a part of the data for all of it. */
function reset(socket: Socket): void {
  const hasSentAll = socket.writableEnded && socket.writableLength === 0;
  if (socket.destroyed || hasSentAll) socket.destroy();
  else socket.resetAndDestroy();
}
