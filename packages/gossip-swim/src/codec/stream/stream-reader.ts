import { CodecError, type CodecErrorCode } from "../../errors.ts";
import { readCompressed } from "../compression.ts";
import { messageTypes } from "../message-types.ts";
import { readAck } from "../message/ack.ts";
import { readPing } from "../message/ping.ts";
import type { StreamMessage } from "../wire-messages.ts";
import { ByteQueue, type IncrementalParser } from "./byte-queue.ts";
import { readError } from "./error.ts";
import { readExtension } from "./extension.ts";
import { type DropCounter, readPushPull } from "./push-pull.ts";
import { readUser } from "./user.ts";

/**
 * Assembles the single message of a stream. A message of more than `bytesMax` bytes, compressed or
 * not, is `too-large`.
 */
export class StreamReader {
  readonly #bytesMax: number;
  readonly #queue = new ByteQueue();
  readonly #dropped = { entries: 0 };
  readonly #reading: IncrementalParser<StreamMessage>;
  #bytes = 0;
  #isOver = false;

  constructor({ bytesMax }: { readonly bytesMax: number }) {
    this.#bytesMax = bytesMax;
    this.#reading = readMessage(this.#queue, bytesMax, this.#dropped);
  }

  /** Number of invalid members in a push/pull so far. They are skipped. */
  get dropped(): number {
    return this.#dropped.entries;
  }

  /**
   * Accepts the next decrypted bytes; keeps no reference to them. Returns the message once it is
   * complete. Later bytes are ignored.
   * @throws CodecError if the message is invalid
   */
  push(chunk: Uint8Array): StreamMessage | undefined {
    if (this.#isOver) return undefined;
    this.#isOver = true;
    this.#queue.append(chunk);
    this.#bytes += chunk.length;
    const { done, value } = this.#reading.next();
    const bytes = done === true ? this.#bytes - this.#queue.length : this.#bytes;
    if (bytes > this.#bytesMax) {
      throw new CodecError("too-large", `the message exceeds ${this.#bytesMax} bytes`);
    }
    this.#isOver = done === true;
    return value;
  }
}

/** Reads the message of a stream, compressed or not. @throws CodecError */
function* readMessage(
  queue: ByteQueue,
  bytesMax: number,
  dropped: DropCounter,
): IncrementalParser<StreamMessage> {
  const type = yield* readType(queue);
  if (type !== messageTypes.compress) return yield* readPlain(type, queue, bytesMax, dropped);
  const start = yield* queue.value();
  const plain = throwIfInvalid(readCompressed(queue.bytes, start, queue.start, bytesMax));
  const inner = new ByteQueue(plain);
  const innerType = yield* readType(inner);
  const { done, value } = readPlain(innerType, inner, bytesMax, dropped).next();
  if (done !== true) throw new CodecError("truncated", "the compressed message is incomplete");
  return value;
}

function* readType(queue: ByteQueue): IncrementalParser<number> {
  while (queue.length === 0) yield;
  return queue.bytes[queue.start++] ?? 0;
}

function* readPlain(
  type: number,
  queue: ByteQueue,
  bytesMax: number,
  dropped: DropCounter,
): IncrementalParser<StreamMessage> {
  switch (type) {
    case messageTypes.pushPull:
      return yield* readPushPull(queue, dropped);
    case messageTypes.ping: {
      const start = yield* queue.value();
      return throwIfInvalid(readPing(queue.bytes, start, queue.start));
    }
    case messageTypes.ack: {
      const start = yield* queue.value();
      return throwIfInvalid(readAck(queue.bytes, start, queue.start));
    }
    case messageTypes.user:
      return yield* readUser(queue);
    case messageTypes.error:
      return yield* readError(queue);
    case messageTypes.extension:
      return yield* readExtension(queue, bytesMax);
    default:
      throw new CodecError("unsupported", `message type ${type} is not valid on a stream`);
  }
}

function throwIfInvalid<Message extends object>(message: Message | CodecErrorCode): Message {
  if (typeof message === "string") throw new CodecError(message, "the message is invalid");
  return message;
}
