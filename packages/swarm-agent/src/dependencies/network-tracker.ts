import { dependencyKey } from "@waggle/swarm-state/internal";
import type { Network, NetworkMember, NetworkService, Site } from "@waggle/swarm-state";

/** Changes in the networks that this node is connected to. */
export interface NetworkUpdate {
  /** Whether `changed` is complete: everything that it does not contain was removed. */
  readonly complete: boolean;
  readonly changed: readonly (Network | NetworkMember | NetworkService)[];
  /** New and changed sites, if the node serves routes. In a complete update: all of them. */
  readonly sites?: readonly Site[] | undefined;
  /** Removed items, by `dependencyKey`. */
  readonly removed: readonly string[];
}

export interface NetworkTrackerOptions {
  /** Whether a task on this node still uses the network. */
  readonly isInUse: (networkId: string) => boolean;
  readonly onUpdate: (update: NetworkUpdate) => void;
}

/**
 * Forwards network changes from the managers. Removing a network is delayed until no task on the
 * node uses it, because managers drop a task before its node has stopped it.
 */
export interface NetworkTracker {
  apply(update: NetworkUpdate): void;
  /** Call it after a task has ended or was removed from the node. */
  taskEnded(): void;
}

export function createNetworkTracker({ isInUse, onUpdate }: NetworkTrackerOptions): NetworkTracker {
  const networks = new Map<string, Network>();
  /** Keys of networks that the managers removed but tasks still use. */
  const leaving = new Set<string>();

  const put = ({ changed }: NetworkUpdate): void => {
    for (const item of changed) {
      if (item.kind !== "network") continue;
      networks.set(dependencyKey(item), item);
      leaving.delete(dependencyKey(item));
    }
  };
  /** Returns whether the item can be removed now. Only networks may have to wait. */
  const remove = (key: string): boolean => {
    const network = networks.get(key);
    if (network === undefined) return true;
    if (isInUse(network.id)) {
      leaving.add(key);
      return false;
    }
    networks.delete(key);
    leaving.delete(key);
    return true;
  };
  return {
    apply: (update) => {
      put(update);
      if (update.complete) {
        const wanted = new Set(update.changed.map(dependencyKey));
        const kept = [...networks.keys()].filter((key) => !wanted.has(key) && !remove(key));
        const stillUsed = kept.flatMap((key) => networks.get(key) ?? []);
        onUpdate({ ...update, changed: [...update.changed, ...stillUsed] });
        return;
      }
      const removed = update.removed.filter(remove);
      const { changed, sites = [] } = update;
      if (changed.length + sites.length + removed.length > 0) onUpdate({ ...update, removed });
    },
    taskEnded: () => {
      const removed = [...leaving].filter(remove);
      if (removed.length > 0) onUpdate({ complete: false, changed: [], removed });
    },
  };
}
