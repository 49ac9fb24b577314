import { BACKLOG_BYTES } from "../../limits.ts";
import type { ResponseHead } from "../clients/exchange.ts";
import type { Fields } from "../fields.ts";
import { REFUSALS } from "../local-responses.ts";
import { BodyFlow } from "./body-flow.ts";
import { GzipBody } from "./gzip-body.ts";

/** Streams a target's response to the client, and compresses it if its route asks for that. */
export class Download extends BodyFlow {
  /** Present if the response is compressed. */
  #gzip: GzipBody | undefined;
  #length: number | undefined;

  /** Sends the head. @throws if Node refuses a field. */
  start(head: ResponseHead): void {
    const { exchange, route } = this.options;
    this.#length = head.length;
    exchange.start(route.compress === true ? this.#compress(head) : head);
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
  #compress(original: ResponseHead): ResponseHead {
    const { compressors, exchange, request } = this.options;
    const { owner } = this;
    const { head, isCompressed } = compressors.negotiate(request, original);
    if (!isCompressed) return head;
    this.#gzip = new GzipBody({
      compressors,
      write: (chunk) => this.#send(chunk),
      end: (trailers) => exchange.end(trailers),
      onDrain: () => owner.sender?.resumeAnswer(),
      onError: ({ message }) => owner.refuse(REFUSALS.noMemory, `compression failed: ${message}`),
    });
    return head;
  }

  #send(chunk: Buffer): boolean {
    if (this.options.exchange.write(chunk)) return true;
    this.addBacklog(BACKLOG_BYTES, this.#length);
    return false;
  }
}
