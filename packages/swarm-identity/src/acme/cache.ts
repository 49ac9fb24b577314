import {
  ACME_DIRECTORY_AGE_MS_MAX,
  ACME_NONCE_AGE_MS_MAX,
  ACME_NONCES_MAX,
  ACME_STARTED_MAX,
} from "../limits.ts";
import type { Fields } from "./responses.ts";

/** An opaque cache that the clients of one account share, to save requests. */
export interface AcmeCache {
  readonly kind: "acme-cache";
}

/**
 * Creates a cache for the option `cache` of clients.
 * @param now the time in milliseconds; the default is the system's clock
 */
export function createAcmeCache(now: () => number = Date.now): AcmeCache {
  return new Cache(now);
}

interface CacheEntry<T> {
  readonly value: T;
  readonly atMs: number;
}

/** The directory, unused nonces, and the challenges and finalizations that have started. */
export class Cache implements AcmeCache {
  readonly kind = "acme-cache";
  readonly #now: () => number;
  readonly #started = new Set<string>();
  #directory: CacheEntry<Fields> | undefined;
  #nonces: CacheEntry<string>[] = [];

  constructor(now: () => number = Date.now) {
    this.#now = now;
  }

  directory(): Fields | undefined {
    return this.#ifFresh(this.#directory, ACME_DIRECTORY_AGE_MS_MAX);
  }

  putDirectory(value: Fields): void {
    this.#directory = { value, atMs: this.#now() };
  }

  /**
   * Takes the newest nonce, so a request whose nonce was rejected is retried with the nonce from
   * that rejection.
   */
  takeNonce(): string | undefined {
    return this.#ifFresh(this.#nonces.pop(), ACME_NONCE_AGE_MS_MAX);
  }

  putNonce(value: string): void {
    this.#nonces = [...this.#nonces, { value, atMs: this.#now() }].slice(-ACME_NONCES_MAX);
  }

  hasStarted(url: string): boolean {
    return this.#started.has(url);
  }

  putStarted(url: string): void {
    const [oldest = ""] = this.#started.add(url);
    if (this.#started.size > ACME_STARTED_MAX) this.#started.delete(oldest);
  }

  #ifFresh<T>(item: CacheEntry<T> | undefined, ageMsMax: number): T | undefined {
    // The clock may have been set back.
    return item && Math.abs(this.#now() - item.atMs) < ageMsMax ? item.value : undefined;
  }
}
