// Decides which responses are compressed, and how their heads change.
import { COMPRESSED_BYTES_MIN } from "../../limits.ts";
import { withVary } from "../caching.ts";
import type { ResponseHead } from "../clients/exchange.ts";
import type { Request } from "../clients/request.ts";
import { type Fields, itemsOf, valueOf, withReplaced } from "../fields.ts";
import { confirmedTag, gzipTagOf, isStrongTag, namesGzipTag } from "./entity-tags.ts";

/** Text, and the binary formats of the web that have no compression of their own. */
const COMPRESSIBLE_TYPE =
  /^(?:text\/.*|.*[+/](?:json|xml|yaml)|application\/(?:(?:x-)?javascript|x-ndjson|wasm)|font\/[ot]tf|image\/(?:bmp|x-icon|vnd\.microsoft\.icon))$/;

/** Event streams stay open for hours, and gRPC has its own compression. */
const EXEMPT_TYPE = /^(?:text\/event-stream|application\/grpc)/;

/** The fields that describe the bytes before compression. */
const OUTDATED_FIELDS: Fields = [
  ["Accept-Ranges", ""],
  ["Content-Digest", ""],
  ["Content-MD5", ""],
  ["Digest", ""],
  ["Repr-Digest", ""],
];

/** Whether the client accepts a compressed response. */
export function acceptsGzip({ fields }: Request): boolean {
  const items = itemsOf(valueOf(fields, "accept-encoding"));
  const item =
    items.find((each) => /^gzip\s*(?:;|$)/.test(each)) ??
    items.find((each) => each.startsWith("*"));
  return item !== undefined && !/;\s*q=0(?:\.0*)?$/.test(item) && !forbidsTransform(fields);
}

/** Whether a request or a response forbids proxies to change the body. */
export function forbidsTransform(fields: Fields): boolean {
  return itemsOf(valueOf(fields, "cache-control")).includes("no-transform");
}

/**
 * Whether the content is worth compressing. Status 206 and 304 stand for a response with status
 * 200, whose length they do not give. They need not give its type either.
 */
export function isCompressible({ status, fields, length = Infinity }: ResponseHead): boolean {
  const isStandIn = status === 206 || status === 304;
  if (status === 204 || (!isStandIn && length < COMPRESSED_BYTES_MIN)) return false;
  if (valueOf(fields, "content-encoding") !== "" || forbidsTransform(fields)) return false;
  const type = valueOf(fields, "content-type")
    .replace(/\s*;.*/, "")
    .toLowerCase();
  if (isStandIn && (type === "" || type === "multipart/byteranges")) return true;
  return COMPRESSIBLE_TYPE.test(type) && !EXEMPT_TYPE.test(type);
}

/**
 * Whether a range may be meant to continue a compressed copy. Unlike a strong tag, a date in
 * `If-Range` does not tell which encoding the client has.
 */
export function mayContinueGzip(request: Request, head: ResponseHead): boolean {
  if (head.status !== 206) return false;
  const validator = valueOf(request.fields, "if-range");
  return (
    validator !== "" && !isStrongTag(validator) && acceptsGzip(request) && isCompressible(head)
  );
}

/** The head of a response that other clients may get compressed. */
export function uncompressedHead(head: ResponseHead): ResponseHead {
  return { ...head, fields: withVary(head.fields, "Accept-Encoding") };
}

/** The head of a compressed response. */
export function compressedHead({ method }: Request, head: ResponseHead): ResponseHead {
  const changes: Fields = [["Content-Encoding", "gzip"]];
  // After other methods, the tag is that of the resource, not of this body.
  if (isRead(method)) changes.push(["ETag", gzipTagOf(valueOf(head.fields, "etag"))]);
  return withChanges(head, changes);
}

/** The head with status 304. Caches copy its fields to the response that they have stored. */
export function notModifiedHead(request: Request, head: ResponseHead): ResponseHead {
  if (!namesGzipTag(request.fields) && !isCompressible(head)) return head;
  if (!acceptsGzip(request)) return uncompressedHead(head);
  return withChanges(head, [["ETag", confirmedTag(request.fields, head.fields)]]);
}

/** The trailers of a compressed response. */
export function compressedTrailers(trailers: Fields | undefined): Fields | undefined {
  return trailers && withReplaced(trailers, OUTDATED_FIELDS);
}

/** Whether the method asks for a representation. */
export function isRead(method: string): boolean {
  return method === "GET" || method === "HEAD";
}

function withChanges(head: ResponseHead, changes: Fields): ResponseHead {
  const fields = withReplaced(head.fields, [...OUTDATED_FIELDS, ...changes]);
  return uncompressedHead({ ...head, fields, length: undefined });
}
