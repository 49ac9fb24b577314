import type { Changes, HostNetwork, Member, NetworkChange } from "@waggle/host-network";
import type { NetworkService, NetworkState, OverlayNetwork } from "@waggle/host-network";

/** Combines changes into one with the same result. Adding one costs only its own size. */
export class MergedChange {
  readonly #networks = new MergedItems<OverlayNetwork>();
  readonly #members = new MergedItems<Member>();
  readonly #services = new MergedItems<NetworkService>();

  get isEmpty(): boolean {
    return this.#networks.size + this.#members.size + this.#services.size === 0;
  }

  add({ networks, members, services }: NetworkChange): void {
    this.#networks.add(networks);
    this.#members.add(members);
    this.#services.add(services);
  }

  toChange(): NetworkChange {
    return {
      networks: this.#networks.toChanges(),
      members: this.#members.toChanges(),
      services: this.#services.toChanges(),
    };
  }
}

class MergedItems<T extends { readonly id: string }> {
  readonly #put = new Map<string, T>();
  readonly #remove = new Set<string>();

  get size(): number {
    return this.#put.size + this.#remove.size;
  }

  add({ put = [], remove = [] }: Changes<T> = {}): void {
    for (const id of remove) {
      this.#put.delete(id);
      this.#remove.add(id);
    }
    for (const item of put) {
      this.#put.set(item.id, item);
      this.#remove.delete(item.id);
    }
  }

  toChanges(): Changes<T> {
    return { put: [...this.#put.values()], remove: [...this.#remove] };
  }
}

/**
 * Applies changes of networks in order, and merges those that arrive meanwhile into one. The host
 * network keeps what it cannot apply yet, and tries it again.
 */
export class ChangeQueue {
  readonly #host: Pick<HostNetwork, "apply" | "replaceAll">;
  readonly #onError: (error: unknown) => void;
  /** The complete state to apply before `#change`. */
  #state: NetworkState | undefined;
  #change = new MergedChange();
  #applied: Promise<void> = Promise.resolve();
  /** Whether a round is planned that will take the next changes too. */
  #hasNextRound = false;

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
    this.#change = new MergedChange();
    this.#start();
  }

  apply(change: NetworkChange): void {
    this.#change.add(change);
    this.#start();
  }

  #start(): void {
    if (this.#hasNextRound) return;
    this.#hasNextRound = true;
    this.#applied = this.#applied.then(() => this.#applyAll());
  }

  async #applyAll(): Promise<void> {
    this.#hasNextRound = false;
    const [state, change] = [this.#state, this.#change];
    this.#state = undefined;
    this.#change = new MergedChange();
    if (state !== undefined) await this.#host.replaceAll(state).catch(this.#onError);
    if (!change.isEmpty) await this.#host.apply(change.toChange()).catch(this.#onError);
  }
}
