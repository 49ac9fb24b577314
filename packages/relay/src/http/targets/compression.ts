// Decides which responses are compressed, and limits what compression may cost.
import { COMPRESSED_BYTES_MIN, INLINE_GZIP_BYTES_MAX } from "../../limits.ts";
import type { ResponseHead } from "../clients/exchange.ts";
import type { Request } from "../clients/request.ts";
import { type Fields, itemsOf, valueOf, withReplaced } from "../fields.ts";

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

/** The budget of one process for compression. Beyond it, responses are sent as they are. */
export class Compressors {
  readonly #openMax: () => number;
  #open = 0;
  #inlineBytes = 0;

  constructor(openMax: () => number) {
    this.#openMax = openMax;
  }

  /**
   * The head for the client. If `isCompressed`, send the body with gzip, and then call
   * {@link release}.
   */
  negotiate(request: Request, head: ResponseHead): { head: ResponseHead; isCompressed: boolean } {
    if (!isCompressible(head)) return { head, isCompressed: false };
    const fields = withVary(head.fields);
    if (head.rest === "nothing" || !acceptsGzip(request) || this.#open >= this.#openMax()) {
      return { head: { ...head, fields }, isCompressed: false };
    }
    this.#open++;
    const weakTag = valueOf(fields, "etag").replace(/^"/, 'W/"');
    const changed: Fields = [...OUTDATED_FIELDS, ["ETag", weakTag], ["Content-Encoding", "gzip"]];
    return {
      head: { ...head, fields: withReplaced(fields, changed), length: undefined },
      isCompressed: true,
    };
  }

  release(): void {
    this.#open--;
  }

  /** Whether this turn of the event loop has time left to compress the bytes itself. */
  takeInline(bytes: number): boolean {
    if (this.#inlineBytes + bytes > INLINE_GZIP_BYTES_MAX) return false;
    if (this.#inlineBytes === 0) setImmediate(() => (this.#inlineBytes = 0));
    this.#inlineBytes += bytes;
    return true;
  }
}

function isCompressible({ status, fields, length = Infinity }: ResponseHead): boolean {
  if (status === 206 || length < COMPRESSED_BYTES_MIN) return false;
  const type = valueOf(fields, "content-type")
    .replace(/\s*;.*/, "")
    .toLowerCase();
  return (
    COMPRESSIBLE_TYPE.test(type) &&
    !EXEMPT_TYPE.test(type) &&
    valueOf(fields, "content-encoding") === "" &&
    !itemsOf(valueOf(fields, "cache-control")).includes("no-transform")
  );
}

function acceptsGzip({ fields }: Request): boolean {
  const items = itemsOf(valueOf(fields, "accept-encoding"));
  const item =
    items.find((each) => /^gzip\s*(?:;|$)/.test(each)) ??
    items.find((each) => each.startsWith("*"));
  return item !== undefined && !/;\s*q=0(?:\.0*)?$/.test(item);
}

function withVary(fields: Fields): Fields {
  const names = itemsOf(valueOf(fields, "vary"));
  const isNamed = names.includes("accept-encoding") || names.includes("*");
  return isNamed ? fields : [...fields, ["Vary", "Accept-Encoding"]];
}
