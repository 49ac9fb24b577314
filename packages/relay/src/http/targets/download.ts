import { BACKLOG_BYTES } from "../../limits.ts";
import type { ResponseHead } from "../clients/exchange.ts";
import type { Fields } from "../fields.ts";
import { REFUSALS } from "../local-responses.ts";
import { BodyFlow } from "./body-flow.ts";
import {
  acceptsGzip,
  compressedHead,
  compressedTrailers,
  forbidsTransform,
  isCompressible,
  notModifiedHead,
  uncompressedHead,
} from "./compression.ts";
import { GzipBody } from "./gzip-body.ts";

/** Streams a target's response to the client, and compresses it if its route asks for that. */
export class Download extends BodyFlow {
  /** Present if the response is compressed. */
  #gzip: GzipBody | undefined;
  #length: number | undefined;

  /** Sends the target's head with these fields. @throws if Node refuses a field. */
  start(ofTarget: ResponseHead, fields: Fields): void {
    const { exchange, route } = this.options;
    const head = fields === ofTarget.fields ? ofTarget : { ...ofTarget, fields };
    // A fixed `Cache-Control` does not lift the target's ban.
    const mayCompress = route.compress === true && !forbidsTransform(ofTarget.fields);
    this.#length = head.length;
    exchange.start(mayCompress ? this.#negotiate(head) : head);
  }

  /** Returns false if the rest should wait until the client has read more. */
  write(chunk: Buffer): boolean {
    return this.#gzip === undefined ? this.#send(chunk) : this.#gzip.write(chunk);
  }

  end(trailers: Fields | undefined): void {
    (this.#gzip ?? this.options.exchange).end(trailers);
  }

  /** Continues when the client takes more. */
  resume(): void {
    this.removeBacklog();
    if (this.#gzip === undefined) this.owner.sender?.resumeAnswer();
    else this.#gzip.resume();
  }

  /** Frees the compressor. Call it once, when the exchange has ended. */
  close(): void {
    this.#gzip?.close();
  }

  /** Begins to compress the response if it qualifies. Returns its head for the client. */
  #negotiate(head: ResponseHead): ResponseHead {
    const { compressors, exchange, request } = this.options;
    if (head.status === 304) return notModifiedHead(request, head);
    if (!isCompressible(head)) return head;
    // Without its length, a response that is cut off could look complete.
    const needsLength = exchange.isCloseDelimited && head.length !== undefined;
    if (head.status === 206 || needsLength || !acceptsGzip(request)) return uncompressedHead(head);
    if (request.method !== "HEAD") {
      if (head.rest === "nothing" || !compressors.take()) return uncompressedHead(head);
      this.#gzip = this.#openGzip();
    }
    return compressedHead(request, head);
  }

  #openGzip(): GzipBody {
    const { compressors, exchange } = this.options;
    const { owner } = this;
    return new GzipBody({
      compressors,
      write: (chunk) => this.#send(chunk),
      end: (trailers) => exchange.end(compressedTrailers(trailers)),
      onDrain: () => owner.sender?.resumeAnswer(),
      onError: ({ message }) => owner.refuse(REFUSALS.noMemory, `compression failed: ${message}`),
    });
  }

  #send(chunk: Buffer): boolean {
    if (this.options.exchange.write(chunk)) return true;
    this.addBacklog(BACKLOG_BYTES, this.#length);
    return false;
  }
}
