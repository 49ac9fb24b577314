import type { Trust } from "@waggle/swarm-state";
import { isSameTrust } from "@waggle/swarm-state/internal";
import type { Clock } from "../clock.ts";
import { messageOf } from "../errors.ts";
import type { Logger } from "../logger.ts";
import { type Identity, withoutUnusedKeys } from "./identity.ts";

/** Delay before a failed write of the identity file is tried again. */
export const IDENTITY_RETRY_MS = 5_000;

type Listener = (identity: Identity, before: Identity) => void;

/**
 * The identity of a running member. Changes take effect immediately, and are written one after the
 * other.
 */
export class IdentityStore {
  readonly #write: (identity: Identity) => Promise<void>;
  readonly #logger: Logger;
  readonly #clock: Clock;
  readonly #listeners: Listener[] = [];
  #onStored: () => void = () => undefined;
  #current: Identity;
  #stored: Identity;
  #cancelRetry: (() => void) | undefined;
  #writing: Promise<void> = Promise.resolve();

  constructor(
    identity: Identity,
    write: (identity: Identity) => Promise<void>,
    logger: Logger,
    clock: Clock,
  ) {
    this.#clock = clock;
    this.#current = identity;
    this.#stored = identity;
    this.#write = write;
    this.#logger = logger;
  }

  get current(): Identity {
    return this.#current;
  }

  /** The identity as last persisted. */
  get stored(): Identity {
    return this.#stored;
  }

  /** Sets the function that is called after each successful write. */
  onStored(listener: () => void): void {
    this.#onStored = listener;
  }

  subscribe(listener: Listener): void {
    this.#listeners.push(listener);
  }

  /**
   * Resolves when the change is on disk. A failed write is logged and repeated, so callers may
   * ignore the result.
   */
  update(change: Partial<Identity>): Promise<void> {
    const before = this.#current;
    this.#current = withoutUnusedKeys({ ...before, ...change });
    const written = this.#store();
    for (const listener of this.#listeners) listener(this.#current, before);
    return written;
  }

  /**
   * Adopts the trust bundle unless it is older than the current one.
   * @param options - `isLatest`: the leader has confirmed the bundle. A worker then adopts even an
   *   older one, because the swarm may have been restored from a backup.
   */
  adoptTrust(trust: Trust, { isLatest = false }: { readonly isLatest?: boolean } = {}): void {
    const { trust: currentTrust, manager } = this.#current;
    const isOlder = currentTrust !== undefined && trust.index < currentTrust.index;
    if (isOlder && !(isLatest && manager === undefined)) return;
    if (isSameTrust(currentTrust, trust)) this.#current = { ...this.#current, trust };
    else void this.update({ trust });
  }

  /** Waits for pending writes, and cancels the retry of a failed one. */
  async flush(): Promise<void> {
    await this.#writing;
    this.#cancelRetry?.();
  }

  #store(): Promise<void> {
    const written = this.#writing.then(async () => {
      const identity = this.#current;
      this.#cancelRetry?.();
      await this.#write(identity);
      this.#stored = identity;
      this.#onStored();
    });
    this.#writing = written.catch((error: unknown) => {
      this.#logger.warn("cannot write identity.json; trying again", { error: messageOf(error) });
      const retry = (): void => void this.#store();
      this.#cancelRetry = this.#clock.setTimer(IDENTITY_RETRY_MS, retry, { ref: false });
    });
    return written;
  }
}
