import { type IncomingMessage, request as httpRequest } from "node:http";
import { request as httpsRequest } from "node:https";
import { Readable } from "node:stream";
import type { XmlElement } from "@rgrove/parse-xml";
import type { BucketAccess } from "@waggle/swarm-state";
import { sleep } from "@waggle/swarm-state/internal";
import type { Clock } from "../../base/clock.ts";
import { BucketError, connectionError } from "./errors.ts";
import { BUCKET_XML_BYTES_MAX } from "./limits.ts";
import { signHeaders, slicesOf, type UnsignedRequest } from "./signing.ts";
import { childText, parseRoot } from "./xml.ts";

/** The first bytes of a body, which fit into the socket's buffer. */
const OPENING_BYTES = 16 * 1_024;
/** Time for a server to refuse a request after these bytes. */
const REFUSAL_MS = 1_000;
const SHOWN_MESSAGE_CHARS = 160;

/** What all requests of one operation share. */
export interface BucketContext {
  readonly access: BucketAccess;
  readonly clock: Pick<Clock, "now" | "setTimer">;
  readonly signal: AbortSignal;
  /** Gets a line about each failed request that will be repeated. */
  readonly onRetry?: ((line: string) => void) | undefined;
  /** Whether to give up soon on an endpoint that has never responded, and so may be misspelt. */
  readonly doubtsEndpoint?: boolean | undefined;
}

export interface BucketRequest extends UnsignedRequest {
  /** Completes "cannot …". */
  readonly action: string;
  /** The request fails if no data moves for this time. Only a download may take longer in all. */
  readonly stallMs: number;
  readonly isDownload?: boolean;
  /**
   * Whether to pause after the start of the body. If a server refuses a request without reading it,
   * the next write fails, and Node then drops the response.
   */
  readonly awaitsRefusal?: boolean;
}

export interface BucketResponse {
  readonly status: number;
  readonly headers: IncomingMessage["headers"];
  /** The caller must read it, at least in part, or else close the response. */
  readonly chunks: AsyncIterable<Buffer>;
  readonly close: () => void;
}

/**
 * Signs and sends one request. It follows no redirect.
 * @throws BucketError unless the status is 2xx.
 */
export async function sendRequest(
  context: BucketContext,
  wanted: BucketRequest,
): Promise<BucketResponse> {
  const { access, clock, signal } = context;
  const { action, method, url, stallMs } = wanted;
  const request = (url.startsWith("https:") ? httpsRequest : httpRequest)(url, {
    method,
    headers: signHeaders(wanted, access, clock.now()),
    ca: access.caCertificate,
    signal,
  });
  let stall: Error | undefined;
  let stopTimer = (): void => undefined;
  const restartTimer = (): void => {
    stopTimer();
    if (request.destroyed) return;
    stopTimer = clock.setTimer(stallMs, () => {
      request.destroy((stall = new Error(`no data moved for ${Math.round(stallMs / 1_000)} s`)));
    });
  };
  const fail = (error: unknown): never => {
    stopTimer();
    signal.throwIfAborted();
    throw connectionError(action, stall ?? error);
  };
  restartTimer();
  const body = Readable.from(bodyOf(context, wanted), { highWaterMark: 1 });
  const message = await new Promise<IncomingMessage>((resolve, reject) => {
    request.on("response", resolve).on("error", reject);
    body.on("data", restartTimer).pipe(request);
  })
    .finally(() => body.destroy())
    .catch(fail);
  // The timer keeps the process alive while it waits for data. An abandoned download must not.
  request.socket?.unref();
  const close = (): void => {
    stopTimer();
    // A refusal can arrive before the body is sent.
    if (!request.writableEnded || !message.readableEnded) request.destroy();
  };
  const isDownload = wanted.isDownload === true && (message.statusCode ?? 0) < 300;
  async function* chunks(): AsyncGenerator<Buffer> {
    try {
      for await (const chunk of message as AsyncIterable<Buffer>) {
        // A slow reader is no stall of the bucket.
        if (isDownload) stopTimer();
        yield chunk;
        if (isDownload) restartTimer();
      }
    } catch (error) {
      fail(error);
    } finally {
      close();
    }
  }
  const { statusCode: status = 0, headers } = message;
  const response = { status, headers, chunks: chunks(), close };
  if (status >= 300) await readXml(action, response);
  return response;
}

async function* bodyOf(
  { clock, signal }: BucketContext,
  { body, awaitsRefusal }: BucketRequest,
): AsyncGenerator<Uint8Array> {
  if (body === undefined) return;
  if (awaitsRefusal !== true || body.bytes.length <= OPENING_BYTES) {
    yield* slicesOf(body.bytes);
    return;
  }
  yield body.bytes.subarray(0, OPENING_BYTES);
  await sleep(clock, REFUSAL_MS, signal);
  yield* slicesOf(body.bytes.subarray(OPENING_BYTES));
}

/** @throws BucketError if the response is an error, which S3 may also send with the status 200. */
export async function readXml(
  action: string,
  { status, chunks }: BucketResponse,
): Promise<XmlElement | undefined> {
  const root = parseRoot(String(await readAtMost(BUCKET_XML_BYTES_MAX, action, chunks)));
  if (status < 300 && root?.name !== "Error") return root;
  const stated = childText(root, "Code").replace(/\W/g, "");
  const text = childText(root, "Message")
    .replace(/[^ -~]+/g, " ")
    .slice(0, SHOWN_MESSAGE_CHARS);
  // Backblaze B2 has no code of its own for this.
  const code = /\bcap exceeded/i.test(text) ? "CapExceeded" : stated || "Unknown";
  const reason = `status ${status}${stated && `, ${stated}`}${text && `: ${text}`}`;
  throw new BucketError(action, reason, { code, status });
}

/** @throws BucketError if there are more bytes. */
export async function readAtMost(
  bytesMax: number,
  action: string,
  chunks: AsyncIterable<Buffer>,
): Promise<Buffer> {
  const received: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of chunks) {
    bytes += chunk.length;
    if (bytes > bytesMax) {
      throw new BucketError(action, "the response is too large", { code: "TooLarge" });
    }
    received.push(chunk);
  }
  return Buffer.concat(received);
}
