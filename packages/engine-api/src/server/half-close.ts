import type { Server } from "node:http";
import type { Socket } from "node:net";

/**
 * Answers clients that close their side after the request, as `nc` and `socat` do. By default, Node takes them for gone.
 * Streams for a client that is really gone must still end.
 */
export function answerHalfClosed(server: Server, idleMs: number): void {
  Object.assign(server, { httpAllowHalfOpen: true });
  const upgraded = new WeakSet<Socket>();
  server.on("upgrade", ({ socket }) => upgraded.add(socket));
  server.on("connection", (socket: Socket) =>
    socket.once("end", () => {
      if (upgraded.has(socket) || !socket.writable) return;
      // Fails at once if the client has closed both sides, but not if a proxy stands between.
      socket.write("");
      socket.setTimeout(idleMs, () => socket.destroy());
    }),
  );
}
