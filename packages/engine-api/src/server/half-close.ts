import type { Server } from "node:http";
import type { Socket } from "node:net";

/**
 * Serves clients that half-close the connection after the request, as `nc` and `socat` do. By
 * default, Node treats them as disconnected. Streams to a client that has really disconnected must
 * still end.
 */
export function serveHalfClosed(server: Server, idleMs: number): void {
  Object.assign(server, { httpAllowHalfOpen: true });
  const upgraded = new WeakSet<Socket>();
  server.on("upgrade", ({ socket }) => upgraded.add(socket));
  server.on("connection", (socket: Socket) =>
    socket.once("end", () => {
      if (upgraded.has(socket) || !socket.writable) return;
      // Fails immediately if the client has closed both sides, but not if a proxy stands between.
      socket.write("");
      socket.setTimeout(idleMs, () => socket.destroy());
    }),
  );
}
