/** A number of slots, fixed or dynamic. */
type Places = number | (() => number);

/** Shares a limited number of slots among keys, so that no key can take all of them. */
export class Shares {
  readonly #counts = new Map<string, number>();
  readonly #weight: number;
  readonly #places: () => number;
  #taken = 0;

  /** A key gets a slot while `weight` times the slots that it holds is less than the number of free slots. */
  constructor(places: Places, weight = 1) {
    this.#places = typeof places === "number" ? () => places : places;
    this.#weight = weight;
  }

  hasRoom(key: string): boolean {
    return (this.#counts.get(key) ?? 0) * this.#weight < this.#places() - this.#taken;
  }

  take(key: string, places = 1): void {
    this.#taken += places;
    this.#counts.set(key, (this.#counts.get(key) ?? 0) + places);
  }

  release(key: string, places = 1): void {
    const count = this.#counts.get(key) ?? 0;
    this.#taken -= places;
    if (count > places) this.#counts.set(key, count - places);
    else this.#counts.delete(key);
  }
}

/** Slots that are shared fairly both among routes and among clients. */
export class Quota {
  readonly #routes: Shares;
  readonly #clients: Shares;

  constructor(places: Places, clientWeight: number) {
    this.#routes = new Shares(places);
    this.#clients = new Shares(places, clientWeight);
  }

  /** Acquires slots. Returns false if the quota is exhausted. */
  take(routeId: string, client: string, places = 1): boolean {
    if (!this.#routes.hasRoom(routeId) || !this.#clients.hasRoom(client)) return false;
    this.#routes.take(routeId, places);
    this.#clients.take(client, places);
    return true;
  }

  release(routeId: string, client: string, places = 1): void {
    this.#routes.release(routeId, places);
    this.#clients.release(client, places);
  }
}
