import { createHash } from "node:crypto";
import type { OutgoingHttpHeaders } from "node:http";
import { setImmediate as nextTurn } from "node:timers/promises";
import type { BucketAccess } from "@waggle/swarm-state";
import aws4 from "aws4";

const SLICE_BYTES = 256 * 1_024;
const EMPTY_SHA256 = createHash("sha256").digest("hex");

/** The body of a request, with the digests that all its attempts share. */
export interface Payload {
  readonly bytes: Uint8Array;
  /** For the signature. */
  readonly sha256: string;
  /** Object Lock requires a checksum, and this is the one that most services accept. */
  readonly md5: string;
}

export interface UnsignedRequest {
  readonly method: "GET" | "PUT" | "POST" | "DELETE";
  readonly url: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Payload;
}

/** Computes both digests in one pass, and lets the event loop run meanwhile. */
export async function toPayload(bytes: Uint8Array): Promise<Payload> {
  const [sha256, md5] = [createHash("sha256"), createHash("md5")];
  for await (const slice of slicesOf(bytes)) {
    sha256.update(slice);
    md5.update(slice);
  }
  return { bytes, sha256: sha256.digest("hex"), md5: md5.digest("base64") };
}

/** Yields one slice in each turn of the event loop. */
export async function* slicesOf(bytes: Uint8Array): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += SLICE_BYTES) {
    if (at > 0) await nextTurn();
    yield bytes.subarray(at, at + SLICE_BYTES);
  }
}

export function signHeaders(
  { method, url, headers, body }: UnsignedRequest,
  { accessKeyId, secretAccessKey, region }: BucketAccess,
  nowMs: number,
): OutgoingHttpHeaders {
  const { host, pathname, search } = new URL(url);
  const all = {
    ...headers,
    ...(body && { "Content-MD5": body.md5 }),
    "X-Amz-Date": new Date(nowMs).toISOString().replace(/[-:]|\.\d+/g, ""),
    "X-Amz-Content-Sha256": body?.sha256 ?? EMPTY_SHA256,
  };
  const request = { service: "s3", region, method, host, path: pathname + search, headers: all };
  const signed = aws4.sign(request, { accessKeyId, secretAccessKey }).headers;
  return { ...signed, "Content-Length": body?.bytes.length ?? 0 };
}
