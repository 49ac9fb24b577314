import type { IncomingMessage } from "node:http";
import { Socket } from "node:net";
import { PassThrough, type Readable } from "node:stream";
import { EngineApiError, messageOf } from "../errors.ts";
import { JSON_VALUES_MAX, REQUEST_BODY_BYTES_MAX, REQUEST_TIMEOUT_MS } from "../limits.ts";
import { JsonCounter } from "./json-counter.ts";

/** How large a body may be. */
interface BodyLimits {
  readonly bytes: number;
  readonly values: number;
}

const DEFAULT_BODY_LIMITS: BodyLimits = { bytes: REQUEST_BODY_BYTES_MAX, values: JSON_VALUES_MAX };

/** How often an upload is checked within its idle limit. */
const IDLE_CHECKS = 10;

/**
 * Reads a JSON body. As in Docker, an empty body means an empty object.
 * @throws EngineApiError 400, 413
 */
export async function readJson(request: IncomingMessage, limits?: BodyLimits): Promise<unknown> {
  return parseJson(request, await readBytes(request, limits));
}

/** Parses a received JSON body. @throws EngineApiError 400 */
export function parseJson(request: IncomingMessage, body: Buffer): unknown {
  if (body.length === 0) return {};
  const text = body.toString("utf8");
  const [type = ""] = (request.headers["content-type"] ?? "").split(";");
  if (type.trim() !== "application/json") {
    throw new EngineApiError(
      400,
      `unsupported Content-Type header (${type.trim()}): must be 'application/json'`,
    );
  }
  try {
    return JSON.parse(text);
  } catch (cause) {
    const reason = messageOf(cause);
    const message = reason.includes("after JSON")
      ? "unexpected content after JSON"
      : `invalid JSON: ${reason}`;
    throw new EngineApiError(400, message, { cause });
  }
}

/** Closes the connection if the client takes too long to send its request. */
export function limitRequestTime(request: IncomingMessage): void {
  if (request.complete || request.destroyed) return;
  const timer = setTimeout(() => request.destroy(), REQUEST_TIMEOUT_MS);
  request.once("close", () => clearTimeout(timer));
}

/**
 * Reads a whole JSON body, without parsing it.
 * @throws EngineApiError 413 if it is too large, 400 if it is nested too deeply.
 */
export async function readBytes(
  request: IncomingMessage,
  limits: BodyLimits = DEFAULT_BODY_LIMITS,
): Promise<Buffer> {
  limitRequestTime(request);
  const chunks: Buffer[] = [];
  const counter = new JsonCounter(limits.values);
  let length = 0;
  // Do not destroy the request: that would close the connection before the response is sent.
  for await (const chunk of request.iterator({ destroyOnReturn: false })) {
    const bytes = chunk as Buffer;
    length += bytes.length;
    if (length > limits.bytes) {
      throw new EngineApiError(413, `the request body is over the limit of ${limits.bytes} bytes`);
    }
    counter.add(bytes);
    chunks.push(bytes);
  }
  return Buffer.concat(chunks);
}

/**
 * Ends a request whose client sends no part of its body for `idleMs`. A socket timeout would also
 * end the wait for the response, and later requests on the connection.
 */
export function limitIdleUpload(request: IncomingMessage, idleMs: number): void {
  const { socket } = request;
  // A connection within this process counts no bytes, and its client cannot vanish.
  if (request.complete || request.destroyed || !(socket instanceof Socket)) return;
  let { bytesRead } = socket;
  let idleChecks = 0;
  const timer = setInterval(() => {
    idleChecks = socket.bytesRead === bytesRead ? idleChecks + 1 : 0;
    bytesRead = socket.bytesRead;
    if (request.complete || socket.destroyed) clearInterval(timer);
    else if (idleChecks === IDLE_CHECKS) request.destroy();
  }, idleMs / IDLE_CHECKS).unref();
  request.once("close", () => clearInterval(timer));
}

/**
 * Passes the body to `read`. Discards the part that `read` leaves unread, so that the client gets
 * the response.
 */
export async function streamBody<T>(
  request: IncomingMessage,
  read: (body: Readable) => Promise<T>,
): Promise<T> {
  const body = request.pipe(new PassThrough());
  try {
    return await read(body);
  } finally {
    request.unpipe(body).resume();
    body.destroy();
  }
}
