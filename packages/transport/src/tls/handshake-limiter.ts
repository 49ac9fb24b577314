import type { Socket } from "node:net";
import { TransportError } from "../errors.ts";
import { FairQueue } from "../internal/fair-queue.ts";

/** A socket that waits for a slot. */
interface Waiter {
  /** By `performance.now()`. */
  readonly sinceMs: number;
  readonly admit: () => void;
  readonly reject: (error: TransportError) => void;
}

/**
 * Limits how many handshakes run at the same time. The others wait, and are served round-robin by
 * IP address. Urgent ones have their own queue, which gets every second slot: any peer can claim to
 * be urgent, so it must not starve the others.
 */
export class HandshakeLimiter {
  readonly #ordinary = new FairQueue<Waiter>();
  readonly #urgent = new FairQueue<Waiter>();
  readonly #slots: () => number;
  readonly #slotMs: () => number;
  #used = 0;
  #isUrgentNext = true;

  /**
   * @param slots - Returns the number of slots. If it rises, call `admit`.
   * @param slotMs - Returns the time after which a slot is released automatically.
   */
  constructor(slots: () => number, slotMs: () => number) {
    this.#slots = slots;
    this.#slotMs = slotMs;
  }

  get waiting(): number {
    return this.#ordinary.size + this.#urgent.size;
  }

  /**
   * Acquires a slot, and resolves to a function that releases it.
   * @throws TransportError `broken` if the socket closes first.
   */
  async acquire(
    socket: Socket,
    { isUrgent = false }: { isUrgent?: boolean } = {},
  ): Promise<() => void> {
    if (socket.destroyed) throw closedByPeer();
    if (this.waiting === 0 && this.#used < this.#slots()) this.#used += 1;
    else await this.#wait(socket, isUrgent ? this.#urgent : this.#ordinary);
    let ended = false;
    const end = (): void => {
      if (ended) return;
      ended = true;
      clearTimeout(timer);
      // Let pending events run before the next handshake gets the slot.
      setImmediate(() => {
        this.#used -= 1;
        this.admit();
      });
    };
    const timer = setTimeout(end, this.#slotMs());
    return end;
  }

  /**
   * Makes room for `source` by rejecting a waiter of an address that has far more. Returns whether
   * there was one.
   */
  evictFor(source: string, createError: () => TransportError): boolean {
    const waiter = this.#ordinary.takeSurplus(source);
    waiter?.reject(createError());
    return waiter !== undefined;
  }

  /** Rejects the oldest ordinary waiter if it has waited for `waitMs`. Returns whether it has. */
  evictOverdue(waitMs: number, createError: () => TransportError): boolean {
    const [oldest] = this.#ordinary;
    if (oldest === undefined || performance.now() - oldest.sinceMs < waitMs) return false;
    this.#ordinary.delete(oldest);
    oldest.reject(createError());
    return true;
  }

  /** Gives the free slots to waiters. */
  admit(): void {
    while (this.waiting > 0 && this.#used < this.#slots()) {
      const waiter = this.#isUrgentNext
        ? (this.#urgent.takeNext() ?? this.#ordinary.takeNext())
        : (this.#ordinary.takeNext() ?? this.#urgent.takeNext());
      this.#isUrgentNext = !this.#isUrgentNext;
      this.#used += 1;
      waiter?.admit();
    }
  }

  async #wait(socket: Socket, queue: FairQueue<Waiter>): Promise<void> {
    const { promise, resolve, reject } = Promise.withResolvers<undefined>();
    const waiter = { sinceMs: performance.now(), admit: () => resolve(undefined), reject };
    const onClose = (): void => {
      queue.delete(waiter);
      reject(closedByPeer());
    };
    queue.add(socket.remoteAddress ?? "", waiter);
    socket.once("close", onClose);
    await promise.finally(() => socket.off("close", onClose));
  }
}

export function closedByPeer(): TransportError {
  return new TransportError("broken", "the peer closed the connection");
}
