import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import type { Ssh } from "@waggle/client/internal/machines";
import { LOOPBACK } from "@waggle/node/internal";
import type { CliIo } from "../io/cli-io.ts";

/**
 * Forwards a free port of this machine's loopback to `target`, as the other machine sees it, until
 * the signal. Resolves to the port. `ssh -L` would leave its port open for as long as a shared
 * connection lives.
 */
export async function forwardPort(ssh: Ssh, target: string, io: CliIo): Promise<number> {
  const { signal } = io;
  const sockets = new Set<Socket>();
  const forward = async (socket: Socket): Promise<void> => {
    sockets.add(socket.on("error", () => undefined));
    const { child, ended } = await ssh.startWith(["-W", target], []);
    const stop = (): void => void child.kill();
    if (socket.destroyed) stop();
    socket.on("close", stop).pipe(child.stdin);
    child.stdout.pipe(socket);
    const failure = await ended;
    if (failure !== undefined && !socket.destroyed) io.err(`${failure.message}\n`);
    sockets.delete(socket);
  };
  const server = createServer((socket) => void forward(socket));
  await once(server.listen({ port: 0, host: LOOPBACK, signal }), "listening");
  signal.addEventListener("abort", () => sockets.forEach((socket) => socket.destroy()));
  return (server.address() as AddressInfo).port;
}
