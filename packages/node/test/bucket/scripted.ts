// A bucket whose responses a test writes, on a real socket and in virtual time.
import { createHash } from "node:crypto";
import { once } from "node:events";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { buffer } from "node:stream/consumers";
import { onTestFinished } from "vitest";
import { Bucket } from "../../src/backups/bucket/bucket.ts";
import { BUCKET_BACKOFF } from "../../src/backups/bucket/limits.ts";
import type { BucketContext } from "../../src/backups/bucket/request.ts";

export type Handler = (request: IncomingMessage, response: ServerResponse) => unknown;

/** A backoff passes at once, and a deadline only when the test says so. */
function createClock() {
  let nowMs = 0;
  const deadlines = new Map<() => void, number>();
  return {
    now: () => nowMs,
    setTimer: (delayMs: number, call: () => void) => {
      if (delayMs > BUCKET_BACKOFF.maxMs) {
        deadlines.set(call, nowMs + delayMs);
      } else {
        nowMs += delayMs;
        setImmediate(call);
      }
      return () => void deadlines.delete(call);
    },
    skip: (ms: number) => void (nowMs += ms),
    expire: () => {
      for (const [call, atMs] of [...deadlines]) {
        nowMs = Math.max(nowMs, atMs);
        call();
      }
    },
  };
}

export async function listen(server: Server): Promise<number> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => server.close().closeAllConnections());
  return (server.address() as AddressInfo).port;
}

export function accessTo(endpoint: string) {
  return { url: "s3://b/prod", endpoint, region: "r", accessKeyId: "i", secretAccessKey: "s" };
}

export async function scriptedBucket(handler: Handler, context: Partial<BucketContext> = {}) {
  const requests: string[] = [];
  const server = createServer((request, response) => {
    requests.push(`${request.method} ${request.url}`);
    handler(request, response);
  });
  const access = accessTo(`http://127.0.0.1:${await listen(server)}`);
  const [clock, { signal }, lines] = [createClock(), new AbortController(), [] as string[]];
  const onRetry = (line: string): void => void lines.push(line);
  const bucket = new Bucket({ access, clock, signal, onRetry, ...context });
  return { bucket, clock, lines, requests, server };
}

export function tag(name: string, ...content: readonly (string | number | boolean)[]): string {
  return `<${name}>${content.join("")}</${name}>`;
}

export function refuse(response: ServerResponse, status: number, code: string, message = "") {
  return response.writeHead(status).end(tag("Error", tag("Code", code), tag("Message", message)));
}

/** Stores objects of one part, as Object Lock does: only with the right checksum. */
export function storage(objects = new Map<string, Buffer>()): Handler {
  let part: Buffer | undefined;
  const answer = (request: IncomingMessage, body: Buffer, response: ServerResponse) => {
    const { pathname: key, searchParams: query } = new URL(request.url!, "http://s3");
    const { method, headers } = request;
    if (method === "PUT") {
      if (headers["content-md5"] !== createHash("md5").update(body).digest("base64")) {
        return refuse(response, 400, "InvalidRequest");
      }
      if (query.has("uploadId")) part = body;
      else objects.set(key, body);
      return response.setHeader("etag", "1").end();
    }
    if (query.has("uploads")) {
      return response.end(tag("InitiateMultipartUploadResult", tag("UploadId", 1)));
    }
    if (query.has("uploadId")) {
      if (part === undefined) return refuse(response, 404, "NoSuchUpload");
      if (method === "POST") objects.set(key, part);
      part = undefined;
      return response.end(tag("CompleteMultipartUploadResult"));
    }
    if (method === "DELETE") objects.delete(key);
    if (key !== "/b") return response.end(objects.get(key));
    const listed = Array.from(objects, ([path, { length }]) =>
      tag("Contents", tag("Key", path.slice("/b/".length)), tag("Size", length)),
    );
    return response.end(tag("ListBucketResult", ...listed));
  };
  return (request, response) =>
    void buffer(request).then((body) => answer(request, body, response));
}
