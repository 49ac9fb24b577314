import type { Socket } from "node:net";
import { TransportError } from "../errors.ts";

/**
 * First byte of each TLS handshake. A plain connection begins with a frame, whose first byte is
 * below 6.
 */
export const TLS_HANDSHAKE_BYTE = 22;

/**
 * Waits for the first data of a new socket, and returns its first byte. The socket is paused
 * afterwards and still has all data. Rejects if the socket closes, or after the timeout; the caller
 * then destroys it.
 */
export function readFirstByte(socket: Socket, timeoutMs: number): Promise<number> {
  return new Promise((resolve, reject) => {
    const settle = (): void => {
      clearTimeout(timer);
      socket.off("data", onData);
      socket.off("close", onClose);
    };
    const onData = (data: Buffer): void => {
      settle();
      socket.pause();
      socket.unshift(data);
      resolve(data[0] ?? 0);
    };
    const onClose = (): void => {
      settle();
      reject(new TransportError("broken", "the peer closed the connection without any data"));
    };
    const timer = setTimeout(() => {
      settle();
      reject(
        new TransportError("timeout", "the peer sent nothing after the connect", {
          limit: timeoutMs,
        }),
      );
    }, timeoutMs);
    socket.on("data", onData);
    socket.on("close", onClose);
    // Another reader may have looked at the first byte before, and paused the socket.
    socket.resume();
  });
}
