import type { Socket } from "node:net";
import { createInterface } from "node:readline";

/** Sends one line of JSON. */
export function sendJson(socket: Socket, message: object): void {
  // For `readline`, these two characters end a line too.
  const line = JSON.stringify(message)
    .replaceAll("\u2028", String.raw`\u2028`)
    .replaceAll("\u2029", String.raw`\u2029`);
  socket.write(`${line}\n`);
}

/**
 * Reads lines of JSON, and closes the socket after any other line. Only the relay's own user can
 * reach these sockets.
 */
export function readJson(socket: Socket, receive: (message: unknown) => void): void {
  socket.on("error", () => undefined);
  const lines = createInterface({ input: socket });
  lines.on("error", () => undefined);
  lines.on("line", (line) => {
    let message: unknown;
    try {
      message = JSON.parse(line);
    } catch {
      socket.destroy();
      return;
    }
    receive(message);
  });
}
