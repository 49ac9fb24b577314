import type { BroadcastOptions } from "../../swim.ts";
import { encodeMessage } from "../../codec/message/encode-message.ts";
import { userMessagesMax } from "../../limits.ts";
import { BroadcastQueue } from "./queue.ts";

/** Application messages that wait for gossip. This node's own messages go into a packet first; forwarded ones fill the remaining space. */
export class UserMessages {
  readonly #own = new BroadcastQueue();
  readonly #passedOn = new BroadcastQueue();
  #count = 0;

  /** `onSpread` is called with the key of a message that was sent often enough. */
  constructor(onSpread: (key: string) => void) {
    for (const queue of [this.#own, this.#passedOn]) {
      queue.onFinished = (place) => {
        if (place.startsWith("1")) onSpread(place.slice(1));
      };
    }
  }

  get size(): number {
    return this.#own.size + this.#passedOn.size;
  }

  put(payload: Uint8Array, { key, isPassedOn = false }: BroadcastOptions): void {
    this.#count += 1;
    // The prefix separates generated keys (0) from the caller's keys (1).
    const place = key === undefined ? `0${this.#count}` : `1${key}`;
    for (const queue of [this.#own, this.#passedOn]) queue.remove(place);
    const queue = isPassedOn ? this.#passedOn : this.#own;
    queue.put(place, encodeMessage({ type: "user", payload }));
    if (this.size > userMessagesMax) {
      (this.#passedOn.size > 0 ? this.#passedOn : this.#own).dropOne();
    }
  }

  /** See {@link BroadcastQueue.take}. */
  take(parts: Uint8Array[], freeBytes: number, limit: number | undefined): number {
    return this.#passedOn.take(parts, this.#own.take(parts, freeBytes, limit), limit);
  }
}
