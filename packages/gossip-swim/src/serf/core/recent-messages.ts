import { LamportClock } from "./lamport-clock.ts";
import { messagesRememberedMax, timesRemembered } from "./limits.ts";

/**
 * Recent messages by Lamport time, and their clock. Gossip delivers each message many times; only
 * the first one counts.
 */
export class RecentMessages<Message> {
  readonly clock: LamportClock = new LamportClock();
  readonly #isSame: (a: Message, b: Message) => boolean;
  readonly #byTime = new Map<number, Message[]>();
  #size = 0;
  #firstTime = 0;

  constructor(isSame: (a: Message, b: Message) => boolean) {
    this.#isSame = isSame;
  }

  /** All remembered messages with their times. */
  get entries(): readonly (readonly [number, readonly Message[]])[] {
    return [...this.#byTime];
  }

  /** Treats messages from before this time as old. */
  ignoreBefore(time: number): void {
    if (time <= this.#firstTime) return;
    this.#firstTime = time;
    for (const [old, messages] of this.#byTime) {
      if (old >= time) continue;
      this.#byTime.delete(old);
      this.#size -= messages.length;
    }
  }

  /** Remembers a message. Returns false if it is a duplicate or too old. */
  add(time: number, message: Message): boolean {
    this.clock.witness(time);
    this.ignoreBefore(this.clock.time - timesRemembered);
    if (time < this.#firstTime) return false;
    const known = this.#byTime.get(time) ?? [];
    if (known.some((other) => this.#isSame(other, message))) return false;
    known.push(message);
    this.#byTime.set(time, known);
    this.#size += 1;
    if (this.#size > messagesRememberedMax) this.ignoreBefore(Math.min(...this.#byTime.keys()) + 1);
    return true;
  }
}
