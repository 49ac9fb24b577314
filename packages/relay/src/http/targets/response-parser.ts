import { HEAD_BYTES_MAX, HEAD_FIELDS_MAX } from "../../limits.ts";
import type { ResponseHead } from "../clients/exchange.ts";
import { type Fields, isForwarded, itemsOf, isToken, withoutNamed } from "../fields.ts";

/** Callbacks for the parts of a response. A chunk is valid only during the call. */
export interface ResponseParserCallbacks {
  onInterim(status: number, fields: Fields): void;
  onHead(head: ResponseHead): void;
  onBody(chunk: Buffer): void;
}

const STATUS_LINE = /^HTTP\/1\.([01]) +([1-9]\d\d)(?: |$)/;
const CHUNK_LINE = /^0*([\da-f]{1,12})[\t ]*(?:;|$)/i;
const CONTROL_CHARACTERS = /[^\t -~\u0080-\u00FF]/g;
const LINE_FEED = 10;

/**
 * Parses one HTTP/1.1 response from a target, and any interim responses before it. Rejects
 * ambiguous framing: bytes of one response must never reach the client of the next.
 */
export class ResponseParser {
  state: "status" | "fields" | "body" | "size" | "chunk" | "chunk end" | "trailers" | "done" =
    "status";
  /** Whether the connection can carry another request after this response. */
  isReusable = false;
  status = 0;
  /** The fields of the head, and then those of the trailer. */
  fields: Fields = [];
  /** The value of the field `upgrade`. */
  protocol: string | undefined;
  readonly #callbacks: ResponseParserCallbacks;
  readonly #isHead: boolean;
  #line = "";
  /** Bytes of lines since the last data. */
  #lineBytes = 0;
  #missing = 0;
  #length: string | undefined;
  #coding: string | undefined;
  #connection = "";

  constructor(callbacks: ResponseParserCallbacks, method: string) {
    this.#callbacks = callbacks;
    this.#isHead = method === "HEAD";
  }

  /** Whether the end of the connection is the end of the response. */
  get endsWithConnection(): boolean {
    return this.state === "body" && this.#missing === Infinity;
  }

  /**
   * Returns how many of the bytes belong to the response.
   * @throws if the response is invalid.
   */
  push(chunk: Buffer): number {
    let at = 0;
    while (at < chunk.length && this.state !== "done") {
      at =
        this.state === "body" || this.state === "chunk"
          ? this.#data(chunk, at)
          : this.#text(chunk, at);
    }
    return at;
  }

  #data(chunk: Buffer, start: number): number {
    const end = Math.min(chunk.length, start + this.#missing);
    this.#missing -= end - start;
    this.#lineBytes = 0;
    if (this.#missing === 0) this.state = this.state === "body" ? "done" : "chunk end";
    this.#callbacks.onBody(chunk.subarray(start, end));
    return end;
  }

  #text(chunk: Buffer, start: number): number {
    const found = chunk.indexOf(LINE_FEED, start);
    const end = found < 0 ? chunk.length : found;
    this.#lineBytes += (found < 0 ? end : end + 1) - start;
    if (this.#lineBytes > HEAD_BYTES_MAX) throw new Error("the head is too large");
    this.#line += chunk.toString("latin1", start, end);
    if (found < 0) return end;
    const line = this.#line.endsWith("\r") ? this.#line.slice(0, -1) : this.#line;
    this.#line = "";
    if (line.includes("\r") || line.includes("\0")) throw new Error("a line has a CR or NUL byte");
    this.#takeLine(line);
    return end + 1;
  }

  #takeLine(line: string): void {
    if (this.state === "status") this.#takeStatus(line);
    else if (this.state === "size") {
      this.#missing = Number.parseInt(CHUNK_LINE.exec(line)?.[1] ?? "", 16);
      if (Number.isNaN(this.#missing)) throw new Error("the size of a chunk is invalid");
      this.state = this.#missing === 0 ? "trailers" : "chunk";
    } else if (this.state === "chunk end") {
      if (line !== "") throw new Error("a chunk is longer than its size");
      this.state = "size";
    } else if (line !== "") this.#takeField(line);
    else if (this.state === "trailers") this.state = "done";
    else this.#endHead();
  }

  #takeStatus(line: string): void {
    const match = STATUS_LINE.exec(line);
    if (match === null) throw new Error("the status line is invalid");
    this.state = "fields";
    this.status = Number(match[2]);
    this.isReusable = match[1] === "1";
    this.fields = [];
    this.protocol = this.#length = this.#coding = undefined;
    this.#connection = "";
  }

  #takeField(line: string): void {
    const colon = line.indexOf(":");
    const original = line.slice(0, Math.max(colon, 0));
    if (!isToken(original)) throw new Error("the name of a field is invalid");
    const name = original.toLowerCase();
    const value = trimBlanks(line.slice(colon + 1));
    if (isForwarded(name)) {
      // Node refuses to send control characters.
      this.fields.push([original, trimBlanks(value.replace(CONTROL_CHARACTERS, " "))]);
      if (this.fields.length > HEAD_FIELDS_MAX) throw new Error("the head has too many fields");
    } else if (name === "connection") this.#connection += (this.#connection && ",") + value;
    else if (name === "upgrade") this.protocol = value.replace(CONTROL_CHARACTERS, " ");
    else if (name === "transfer-encoding") {
      this.#coding = this.#coding === undefined ? value : `${this.#coding}, ${value}`;
    } else if (name === "content-length") {
      if (!/^\d{1,15}$/.test(value) || (this.#length ?? value) !== value) {
        throw new Error("the length is invalid");
      }
      this.#length = value;
    }
  }

  #endHead(): void {
    const { status } = this;
    const fields = withoutNamed(this.fields, this.#connection);
    if (status < 200) {
      this.fields = fields;
      this.state = status === 101 ? "done" : "status";
      if (status > 101) this.#callbacks.onInterim(status, fields);
      return;
    }
    const isChunked = this.#coding !== undefined;
    if (isChunked && this.#coding?.toLowerCase() !== "chunked") {
      throw new Error("the transfer coding is unknown");
    }
    // Chunked encoding overrides Content-Length. The target may have meant the length, so the
    // connection is not reused.
    if (isChunked && this.#length !== undefined) this.isReusable = false;
    const hasLength = this.#length !== undefined && !isChunked && status !== 204;
    const length = hasLength ? Number(this.#length) : undefined;
    const isEmpty = this.#isHead || status === 204 || status === 304 || length === 0;
    this.#missing = length ?? Infinity;
    this.fields = [];
    if (isEmpty) this.state = "done";
    else this.state = isChunked ? "size" : "body";
    const closes = this.#connection !== "keep-alive" && itemsOf(this.#connection).includes("close");
    if (closes || this.endsWithConnection) this.isReusable = false;
    const rest = isChunked ? "body and trailers" : "body";
    this.#callbacks.onHead({ status, fields, length, rest: isEmpty ? "nothing" : rest });
  }
}

/**
 * Strips surrounding blanks. `trim` would also remove the byte 0xA0, with which a character in
 * UTF-8 can end.
 */
function trimBlanks(text: string): string {
  let [start, end] = [0, text.length];
  while (start < end && " \t".includes(text.charAt(start))) start++;
  while (end > start && " \t".includes(text.charAt(end - 1))) end--;
  return text.slice(start, end);
}
