import type { BroadcastOptions } from "../../swim.ts";
import { encodeMessage } from "../../codec/message/encode-message.ts";
import { userMessagesMax } from "../../limits.ts";
import { BroadcastQueue } from "./queue.ts";

/**
 * Application messages that wait for gossip. This node's own messages go into a packet first;
 * forwarded ones fill the remaining space.
 */
export class UserMessages {
  readonly #own = new BroadcastQueue();
  readonly #forwarded = new BroadcastQueue();
  #count = 0;

  /** `onSpread` is called with the key of a message that was sent often enough. */
  constructor(onSpread: (key: string) => void) {
    for (const queue of [this.#own, this.#forwarded]) {
      queue.onFinished = (queueKey) => {
        if (queueKey.startsWith("1")) onSpread(queueKey.slice(1));
      };
    }
  }

  get size(): number {
    return this.#own.size + this.#forwarded.size;
  }

  put(payload: Uint8Array, { key, isPassedOn = false }: BroadcastOptions): void {
    this.#count += 1;
    // The prefix separates generated keys (0) from the caller's keys (1).
    const queueKey = key === undefined ? `0${this.#count}` : `1${key}`;
    for (const queue of [this.#own, this.#forwarded]) queue.remove(queueKey);
    const queue = isPassedOn ? this.#forwarded : this.#own;
    queue.put(queueKey, encodeMessage({ type: "user", payload }));
    if (this.size > userMessagesMax) {
      (this.#forwarded.size > 0 ? this.#forwarded : this.#own).dropOne();
    }
  }

  /** See {@link BroadcastQueue.take}. */
  take(parts: Uint8Array[], freeBytes: number, limit: number | undefined): number {
    return this.#forwarded.take(parts, this.#own.take(parts, freeBytes, limit), limit);
  }
}
