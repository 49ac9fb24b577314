import type { Changes, HostNetwork, NetworkChange, NetworkState } from "@waggle/host-network";

/** Combines two changes into one with the same result. */
export function mergeChanges(first: NetworkChange, second: NetworkChange): NetworkChange {
  return {
    networks: mergeItems(first.networks, second.networks),
    members: mergeItems(first.members, second.members),
    services: mergeItems(first.services, second.services),
  };
}

export function isEmpty({ networks, members, services }: NetworkChange): boolean {
  return [networks, members, services].every(
    ({ put = [], remove = [] } = {}) => put.length + remove.length === 0,
  );
}

function mergeItems<T extends { readonly id: string }>(
  first: Changes<T> = {},
  second: Changes<T> = {},
): Changes<T> {
  const put = new Map<string, T>();
  const remove = new Set<string>();
  for (const changes of [first, second]) {
    for (const id of changes.remove ?? []) {
      put.delete(id);
      remove.add(id);
    }
    for (const item of changes.put ?? []) {
      put.set(item.id, item);
      remove.delete(item.id);
    }
  }
  return { put: [...put.values()], remove: [...remove] };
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
