import { Socket } from "node:net";
import type { Server } from "node:tls";

/**
 * Less than Node's smallest buffer for TLS, 1,024 bytes. If one read fills that buffer, Node adds
 * one of 16 KiB.
 */
const PIECE_BYTES = 1_000;

/**
 * Gives the socket to the TLS server when its first bytes have arrived.
 *
 * Node keeps the buffer of its first read as long as the connection. That buffer has 64 KiB if Node
 * reads from the system. It has 1 KiB if Node finds a small piece in the socket's stream.
 */
export function startTls(server: Server, socket: Socket): void {
  socket.once("data", (first: Buffer) => {
    socket.pause().unshift(first);
    socket.read = readPiece;
    server.emit("connection", socket);
  });
  socket.resume();
}

function readPiece(this: Socket, size?: number): unknown {
  // An invalid piece ends the connection. Node would throw at the next one.
  if (this.destroyed) return null;
  return Socket.prototype.read.call(this, size ?? Math.min(this.readableLength, PIECE_BYTES));
}
