import type { Changes, Listener, Peer, RelayChange, RelayState, Target } from "./types.ts";

interface Item {
  readonly id: string;
}

/** The wanted state. The controller and each process of the relay have a copy. */
export class Model {
  readonly listeners: Map<string, Listener> = new Map<string, Listener>();
  readonly targets: Map<string, Target> = new Map<string, Target>();
  readonly peers: Map<string, Peer> = new Map<string, Peer>();

  get state(): RelayState {
    return {
      listeners: [...this.listeners.values()],
      targets: [...this.targets.values()],
      peers: [...this.peers.values()],
    };
  }

  apply({ listeners, targets, peers }: RelayChange): void {
    applyTo(this.listeners, listeners);
    applyTo(this.targets, targets);
    applyTo(this.peers, peers);
  }

  /** The change that leads to `state`. It also puts the items that stay the same. */
  changeTo({ listeners, targets, peers }: RelayState): RelayChange {
    return {
      listeners: replacing(this.listeners, listeners),
      targets: replacing(this.targets, targets),
      peers: replacing(this.peers, peers),
    };
  }
}

/** Ids of all items that the changes remove or put. */
export function changedIds({ put = [], remove = [] }: Changes<Item> = {}): Set<string> {
  return new Set([...remove, ...put.map(({ id }) => id)]);
}

function applyTo<T extends Item>(items: Map<string, T>, changes: Changes<T> = {}): void {
  for (const id of changes.remove ?? []) items.delete(id);
  for (const item of changes.put ?? []) items.set(item.id, item);
}

function replacing<T extends Item>(items: Map<string, T>, put: readonly T[]): Changes<T> {
  const kept = changedIds({ put });
  return { put, remove: [...items.keys()].filter((id) => !kept.has(id)) };
}
