import type { HostNetwork, NetworkChange, NetworkState } from "@waggle/host-network";
import { isEmpty, mergeChanges } from "./merge-changes.ts";

/**
 * Applies changes of networks in order, and everything that arrives meanwhile at once. The host network keeps what it cannot
 * apply yet, and tries it again.
 */
export class ChangeQueue {
  readonly #host: Pick<HostNetwork, "apply" | "replaceAll">;
  readonly #onError: (error: unknown) => void;
  /** The complete state to apply before `#change`. */
  #state: NetworkState | undefined;
  #change: NetworkChange = {};
  #applied: Promise<void> = Promise.resolve();

  constructor(host: Pick<HostNetwork, "apply" | "replaceAll">, onError: (error: unknown) => void) {
    this.#host = host;
    this.#onError = onError;
  }

  /** Resolves when everything so far was applied or refused. */
  get applied(): Promise<void> {
    return this.#applied;
  }

  replaceAll(state: NetworkState): void {
    this.#state = state;
    this.#change = {};
    this.#start();
  }

  apply(change: NetworkChange): void {
    this.#change = mergeChanges(this.#change, change);
    this.#start();
  }

  #start(): void {
    this.#applied = this.#applied.then(() => this.#applyAll());
  }

  async #applyAll(): Promise<void> {
    const [state, change] = [this.#state, this.#change];
    this.#state = undefined;
    this.#change = {};
    if (state !== undefined) await this.#host.replaceAll(state).catch(this.#onError);
    if (!isEmpty(change)) await this.#host.apply(change).catch(this.#onError);
  }
}
