import {
  type ClientRequest,
  type IncomingMessage,
  type OutgoingHttpHeaders,
  request,
} from "node:http";
import { createConnection } from "node:net";
import { EngineApiError, messageOf } from "../errors.ts";
import type { LocalEngine } from "../ports.ts";

/** A request to the Engine. */
interface EngineRequest {
  readonly method: string | undefined;
  /** Includes the API version and the query. */
  readonly path: string | undefined;
  readonly headers: OutgoingHttpHeaders;
  readonly signal?: AbortSignal;
}

/** Starts a request to the Engine on a new connection, which is closed after the response. */
export function requestEngine(
  engine: LocalEngine,
  { method, path, headers, signal }: EngineRequest,
): ClientRequest {
  const sent = request({
    method,
    path,
    signal,
    // Keep-alive stops the Engine from closing the connection while Node still writes, which would
    // lose the response.
    headers: { connection: "keep-alive", ...headers },
    // After an upgrade, each side can stop sending and continue to read.
    createConnection: () => createConnection({ path: engine.socketPath, allowHalfOpen: true }),
  });
  sent.on("response", (answer) => {
    const { socket } = answer;
    answer.once("close", () => socket.destroy());
  });
  return sent;
}

/** Resolves when the response begins. */
export function awaitResponse(sent: ClientRequest): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    sent.on("error", reject);
    // Whoever reads the response handles its errors later. Until then, an unhandled error must not
    // crash the process.
    sent.on("response", (answer) => resolve(answer.on("error", () => undefined)));
  });
}

/** The error for a forwarded request that failed. */
export function engineFailure(cause: unknown): EngineApiError {
  const message = `the container engine of this node does not answer: ${messageOf(cause)}`;
  return new EngineApiError(503, message, { cause });
}
