/** Divides a number of places among keys, so that no key can take all of them. */
export class Shares {
  readonly #counts = new Map<string, number>();
  readonly #weight: number;
  #free: number;

  /** A key gets a place while `weight` times its places are fewer than the free ones. */
  constructor(places: number, weight = 1) {
    this.#free = places;
    this.#weight = weight;
  }

  hasRoom(key: string): boolean {
    return (this.#counts.get(key) ?? 0) * this.#weight < this.#free;
  }

  take(key: string): void {
    this.#free--;
    this.#counts.set(key, (this.#counts.get(key) ?? 0) + 1);
  }

  release(key: string): void {
    const count = this.#counts.get(key) ?? 0;
    this.#free++;
    if (count > 1) this.#counts.set(key, count - 1);
    else this.#counts.delete(key);
  }
}

/** Places that are divided both among routes and among clients. */
export class Quota {
  readonly #routes: Shares;
  readonly #clients: Shares;

  constructor(places: number, clientWeight: number) {
    this.#routes = new Shares(places);
    this.#clients = new Shares(places, clientWeight);
  }

  /** Returns whether there was a place. */
  take(routeId: string, client: string): boolean {
    if (!this.#routes.hasRoom(routeId) || !this.#clients.hasRoom(client)) return false;
    this.#routes.take(routeId);
    this.#clients.take(client);
    return true;
  }

  release(routeId: string, client: string): void {
    this.#routes.release(routeId);
    this.#clients.release(client);
  }
}
