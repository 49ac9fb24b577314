import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import type { Duplex } from "node:stream";

/**
 * Reads the body of an upgrade request. Later bytes on the socket belong to the new protocol. Some
 * versions of Node do not parse the body of such requests; it is then read from the socket, with
 * the length from the header.
 */
export async function* readUpgradeBody(
  request: IncomingMessage,
  socket: Duplex,
): AsyncGenerator<Buffer> {
  let missing = Number(request.headers["content-length"] ?? 0);
  for await (const chunk of request) {
    const bytes = chunk as Buffer;
    missing -= bytes.length;
    yield bytes;
  }
  while (missing > 0 && !socket.readableEnded && !socket.destroyed) {
    const bytes = socket.read(Math.min(missing, socket.readableLength)) as Buffer | null;
    if (bytes === null) await Promise.race([once(socket, "readable"), once(socket, "close")]);
    else {
      missing -= bytes.length;
      yield bytes;
    }
  }
}
