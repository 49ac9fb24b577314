import { type IncomingMessage, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import type { Duplex } from "node:stream";

/**
 * Creates the response for an upgrade request, which Node does not do itself. The connection ends
 * after it.
 */
export function createUpgradeResponse(request: IncomingMessage, client: Duplex): ServerResponse {
  const response = new ServerResponse(request);
  response.shouldKeepAlive = false;
  response.assignSocket(asSocket(client));
  response.on("finish", () => void client.end());
  return response;
}

/** Detaches the connection from an unused response. */
export function releaseConnection(response: ServerResponse, client: Duplex): void {
  response.detachSocket(asSocket(client));
}

/** Answers an upgrade request. The connection then carries the bytes of `contentType`. */
export function acceptUpgrade(response: ServerResponse, client: Duplex, contentType: string): void {
  releaseConnection(response, client);
  client.write(
    `HTTP/1.1 101 UPGRADED\r\nContent-Type: ${contentType}\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n`,
  );
}

/** Node's types require a socket, but its code works with any stream. */
function asSocket(stream: Duplex): Socket {
  // eslint-disable-next-line @typescript-eslint/no-unsafe-class-instance-assignment
  return stream as Socket;
}
