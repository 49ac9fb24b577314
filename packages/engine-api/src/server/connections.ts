import type { Server } from "node:http";
import type { Socket } from "node:net";
import { hasBody } from "../engine/headers.ts";
import { CONNECTIONS_MAX } from "../limits.ts";

const BUSY = JSON.stringify({
  message: `this node already serves ${CONNECTIONS_MAX} requests. Nothing changed: try again later`,
});

const BUSY_RESPONSE: string = [
  "HTTP/1.1 503 Service Unavailable",
  "Content-Type: application/json",
  `Content-Length: ${Buffer.byteLength(BUSY)}`,
  "Retry-After: 1",
  "Connection: close",
  "",
  BUSY,
].join("\r\n");

/**
 * Limits the connections of a server. Beyond the limit, a new connection replaces the one that has
 * been without a complete request for the longest time. So idle and slow clients cannot shut out
 * others. If all connections have requests, the new one gets status 503.
 */
export function limitConnections(server: Server): void {
  const open = new Set<Socket>();
  /** Connections without a complete request. The first one has been idle for the longest time. */
  const idle = new Set<Socket>();
  server.on("connection", (socket: Socket) => {
    open.add(socket);
    idle.add(socket);
    socket.once("close", () => {
      open.delete(socket);
      idle.delete(socket);
    });
    if (open.size <= CONNECTIONS_MAX) return;
    const [longestIdle = socket] = idle;
    open.delete(longestIdle);
    idle.delete(longestIdle);
    if (longestIdle === socket) socket.end(BUSY_RESPONSE, () => socket.destroy());
    else longestIdle.destroy();
  });
  server.on("request", (request, response) => {
    const { socket } = request;
    const markBusy = (): boolean => idle.delete(socket);
    if (hasBody(request)) request.once("end", markBusy);
    else markBusy();
    response.once("close", () => {
      request.off("end", markBusy);
      if (open.has(socket)) idle.add(socket);
    });
  });
  server.on("upgrade", ({ socket }) => idle.delete(socket));
}
