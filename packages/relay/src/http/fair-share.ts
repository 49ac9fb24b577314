/** A number of slots, fixed or dynamic. */
type SlotCount = number | (() => number);

/** Shares a limited number of slots among keys, so that no key can take all of them. */
export class FairShareLimiter {
  readonly #counts = new Map<string, number>();
  readonly #weight: number;
  readonly #slots: () => number;
  #taken = 0;

  /**
   * A key gets a slot while `weight` times the slots that it holds is less than the number of free
   * slots.
   */
  constructor(slots: SlotCount, weight = 1) {
    this.#slots = typeof slots === "number" ? () => slots : slots;
    this.#weight = weight;
  }

  hasCapacity(key: string): boolean {
    return (this.#counts.get(key) ?? 0) * this.#weight < this.#slots() - this.#taken;
  }

  take(key: string, slots = 1): void {
    this.#taken += slots;
    this.#counts.set(key, (this.#counts.get(key) ?? 0) + slots);
  }

  release(key: string, slots = 1): void {
    const count = this.#counts.get(key) ?? 0;
    this.#taken -= slots;
    if (count > slots) this.#counts.set(key, count - slots);
    else this.#counts.delete(key);
  }
}

/** Slots that are shared fairly both among routes and among clients. */
export class Quota {
  readonly #routes: FairShareLimiter;
  readonly #clients: FairShareLimiter;

  constructor(slots: SlotCount, clientWeight: number) {
    this.#routes = new FairShareLimiter(slots);
    this.#clients = new FairShareLimiter(slots, clientWeight);
  }

  /** Acquires slots. Returns false if the quota is exhausted. */
  take(routeId: string, client: string, slots = 1): boolean {
    if (!this.#routes.hasCapacity(routeId) || !this.#clients.hasCapacity(client)) return false;
    this.#routes.take(routeId, slots);
    this.#clients.take(client, slots);
    return true;
  }

  release(routeId: string, client: string, slots = 1): void {
    this.#routes.release(routeId, slots);
    this.#clients.release(client, slots);
  }
}
