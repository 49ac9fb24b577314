import type { Address } from "../../address.ts";
import type { StreamMessage } from "../../codec/wire-messages.ts";
import type { Context } from "../context.ts";
import type { StreamId } from "../effects.ts";
import { streamsMax } from "../../limits.ts";

/**
 * Called once with the response, or with undefined if there is none. Returns whether it was useful.
 */
export type ResponseHandler = (answer: StreamMessage | undefined) => boolean;

/** Streams that the core requested and that are not answered yet. */
export class Streams {
  readonly #open = new Map<StreamId, ResponseHandler>();
  readonly #ctx: Context;
  #lastId = 0;

  constructor(ctx: Context) {
    this.#ctx = ctx;
  }

  /** Opens a stream. If too many are open, returns undefined and never calls `onAnswer`. */
  open(
    to: Address,
    request: StreamMessage,
    { onAnswer, timeoutMs }: { readonly onAnswer: ResponseHandler; readonly timeoutMs?: number },
  ): StreamId | undefined {
    if (this.#open.size >= streamsMax) return undefined;
    this.#lastId += 1;
    const streamId = this.#lastId;
    this.#open.set(streamId, onAnswer);
    const allowedMs = timeoutMs ?? this.#ctx.config.streamTimeoutMs;
    this.#ctx.emit({ type: "open-stream", streamId, to, request, timeoutMs: allowedMs });
    return streamId;
  }

  /** Ends a stream. Returns false if it was not open or the response was not useful. */
  answer(streamId: StreamId, answer: StreamMessage | undefined): boolean {
    const onAnswer = this.#open.get(streamId);
    this.#open.delete(streamId);
    return onAnswer?.(answer) ?? false;
  }
}
