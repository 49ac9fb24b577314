import { createHash } from "node:crypto";
import { type IncomingMessage, type OutgoingHttpHeaders, request as httpRequest } from "node:http";
import { request as httpsRequest } from "node:https";
import { Readable } from "node:stream";
import { setImmediate as nextTurn } from "node:timers/promises";
import type { XmlElement } from "@rgrove/parse-xml";
import type { BucketAccess } from "@waggle/swarm-state";
import aws4 from "aws4";
import type { Clock } from "../../base/clock.ts";
import { messageOf } from "../../base/errors.ts";
import { BucketError } from "./errors.ts";
import { BUCKET_XML_BYTES_MAX } from "./limits.ts";
import { childText, parseRoot } from "./xml.ts";

/** A request to a bucket fails if no data moves for this time. */
const BUCKET_STALL_MS = 60_000;

const SLICE_BYTES = 256 * 1_024;
const SHOWN_MESSAGE_CHARS = 160;

/** What all requests of one operation share. */
export interface BucketContext {
  readonly access: BucketAccess;
  readonly clock: Pick<Clock, "now" | "setTimer">;
  readonly signal: AbortSignal;
  /** Gets a line about each failed request that will be repeated. */
  readonly onRetry?: ((line: string) => void) | undefined;
}

export interface BucketRequest {
  /** Completes "cannot …". */
  readonly action: string;
  readonly method: "GET" | "PUT" | "POST" | "DELETE";
  readonly url: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Uint8Array;
  readonly stallMs?: number;
}

interface BucketResponse {
  readonly status: number;
  readonly headers: IncomingMessage["headers"];
  /** The caller must read it, at least in part. */
  readonly chunks: AsyncIterable<Buffer>;
}

/**
 * Signs and sends one request. It follows no redirect.
 * @throws BucketError unless the status is 2xx.
 */
export async function sendRequest(
  context: BucketContext,
  wanted: BucketRequest,
): Promise<BucketResponse> {
  const { clock, signal } = context;
  const { action, method, url, body, stallMs = BUCKET_STALL_MS } = wanted;
  const headers = await signHeaders(context, wanted);
  const request = (url.startsWith("https:") ? httpsRequest : httpRequest)(url, {
    method,
    headers,
    signal,
  });
  let stall: Error | undefined;
  let stopTimer = (): void => undefined;
  const restartTimer = (): void => {
    stopTimer();
    if (request.destroyed) return;
    stopTimer = clock.setTimer(stallMs, () => {
      request.destroy((stall = new Error(`no data moved for ${stallMs / 1_000} s`)));
    });
  };
  const fail = (error: unknown): never => {
    stopTimer();
    signal.throwIfAborted();
    // If all addresses of a name fail, Node's own error has no message.
    const cause: unknown = error instanceof AggregateError ? error.errors[0] : error;
    throw new BucketError(action, messageOf(stall ?? cause));
  };
  restartTimer();
  const message = await new Promise<IncomingMessage>((resolve, reject) => {
    request.on("response", resolve).on("error", reject);
    Readable.from(slices(body)).on("data", restartTimer).pipe(request);
  }).catch(fail);
  // The timer keeps the process alive while it waits for data. An abandoned download must not.
  request.socket?.unref();
  async function* chunks(): AsyncGenerator<Buffer> {
    try {
      for await (const chunk of message as AsyncIterable<Buffer>) {
        // A slow reader is no stall of the bucket.
        stopTimer();
        yield chunk;
        restartTimer();
      }
    } catch (error) {
      fail(error);
    } finally {
      // A refusal can arrive before the body is sent.
      if (!request.writableEnded) request.destroy();
      stopTimer();
    }
  }
  const response = {
    status: message.statusCode ?? 0,
    headers: message.headers,
    chunks: chunks(),
  };
  if (response.status >= 300) await readXml(action, response);
  return response;
}

/** @throws BucketError if the response is an error, which S3 may also send with the status 200. */
export async function readXml(
  action: string,
  { status, chunks }: BucketResponse,
): Promise<XmlElement | undefined> {
  const received: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of chunks) {
    bytes += chunk.length;
    if (bytes > BUCKET_XML_BYTES_MAX) throw new BucketError(action, "the response is too large");
    received.push(chunk);
  }
  const root = parseRoot(Buffer.concat(received).toString());
  if (status < 300 && root?.name !== "Error") return root;
  const code = childText(root, "Code").replace(/\W/g, "") || "Unknown";
  const text = childText(root, "Message")
    .replace(/[^ -~]+/g, " ")
    .slice(0, SHOWN_MESSAGE_CHARS);
  throw new BucketError(action, `status ${status}, ${code}${text && `: ${text}`}`, {
    code,
    status,
  });
}

async function signHeaders(
  { access: { accessKeyId, secretAccessKey, region }, clock }: BucketContext,
  { method, url, headers, body }: BucketRequest,
): Promise<OutgoingHttpHeaders> {
  const hash = createHash("sha256");
  for (const slice of slices(body)) {
    hash.update(slice);
    await nextTurn();
  }
  const { host, pathname, search } = new URL(url);
  const all = {
    ...headers,
    "X-Amz-Date": new Date(clock.now()).toISOString().replace(/[-:]|\.\d+/g, ""),
    "X-Amz-Content-Sha256": hash.digest("hex"),
  };
  const request = { service: "s3", region, method, host, path: pathname + search, headers: all };
  const signed = aws4.sign(request, { accessKeyId, secretAccessKey }).headers;
  return { ...signed, "Content-Length": body?.length ?? 0 };
}

function* slices(body: Uint8Array = new Uint8Array()): Generator<Uint8Array> {
  for (let at = 0; at < body.length; at += SLICE_BYTES) yield body.subarray(at, at + SLICE_BYTES);
}
