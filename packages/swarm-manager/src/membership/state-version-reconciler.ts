import { clusterOf } from "@waggle/swarm-state";
import type { Change, Node, SwarmStore, Transaction, View } from "@waggle/swarm-state";
import { type ControlError, invalid } from "../errors.ts";
import type { LeaderReconciler } from "../loop/reconcilers.ts";
import type { RaftPort } from "../ports/raft.ts";

/** Options of {@link StateVersionReconciler}. */
export interface StateVersionReconcilerOptions {
  readonly store: SwarmStore;
  readonly raft: Pick<RaftPort, "status">;
}

const KEY = "managers";

interface StoredManager {
  readonly raftId: number;
  readonly stateVersion: number;
}

/**
 * Stores the state version of each manager, and raises the swarm's version once all managers understand a newer one.
 * It has one key. Unlike other reconcilers, it outlives a leadership, because joins do.
 */
export class StateVersionReconciler implements LeaderReconciler {
  readonly name = "state-version";
  readonly #options: StateVersionReconcilerOptions;
  /** The managers in the state, by node id. */
  readonly #stored = new Map<string, StoredManager>();
  /** Versions announced to this leader, by node id. A manager may announce its version before it is in the state. */
  readonly #announced = new Map<string, number>();
  readonly #joining = new Set<{ readonly stateVersion: number }>();
  /** Set while this manager is the leader. */
  #add: ((key: string) => void) | undefined;
  /** The write in flight. Never rejects. */
  #write: Promise<unknown> | undefined;

  constructor(options: StateVersionReconcilerOptions) {
    this.#options = options;
  }

  describe(): string {
    return "store the state versions of the managers";
  }

  watch(add: (key: string) => void): () => void {
    this.#add = add;
    return () => {
      this.#add = undefined;
      this.#announced.clear();
    };
  }

  allKeys(view: View): string[] {
    this.#stored.clear();
    for (const node of view.list("node")) this.#read(node, false);
    return [KEY];
  }

  keysOf({ type, object }: Change): string[] {
    return object.kind === "node" && this.#read(object, type === "delete") ? [KEY] : [];
  }

  async reconcile(): Promise<undefined> {
    const change = this.#nextChange();
    if (change === undefined) return;
    const written = this.#options.store.update(change);
    this.#write = written.catch(() => undefined).finally(() => (this.#write = undefined));
    await written;
  }

  /** A manager announced its version. Managers do this after every change of leader. */
  announced(managerId: string, stateVersion: number): void {
    if (this.#add === undefined) return;
    this.#announced.set(managerId, stateVersion);
    this.#add(KEY);
  }

  /**
   * Runs `join` for a manager with this version. Meanwhile the swarm's version does not rise above it.
   * @throws ControlError `invalid-argument` if the swarm's version is higher already; `join` is then not called.
   */
  async whileJoining<T>(stateVersion: number, join: () => Promise<T>): Promise<T> {
    while (this.#write !== undefined) await this.#write;
    const { stateVersion: needed = 1 } = clusterOf(this.#options.store.view()) ?? {};
    if (stateVersion < needed) throw joinerTooOld();
    const joiner = { stateVersion };
    this.#joining.add(joiner);
    try {
      return await join();
    } finally {
      this.#joining.delete(joiner);
      this.#add?.(KEY);
    }
  }

  /** Returns whether the node is or was a manager. */
  #read({ id, manager }: Node, isDeleted: boolean): boolean {
    if (manager === undefined || isDeleted) return this.#stored.delete(id);
    const { raftId, stateVersion = 1 } = manager;
    this.#stored.set(id, { raftId, stateVersion });
    return true;
  }

  #nextChange(): ((tx: Transaction) => void) | undefined {
    const news = [...this.#announced].filter(([id, stateVersion]) => {
      const stored = this.#stored.get(id);
      return stored !== undefined && stored.stateVersion !== stateVersion;
    });
    if (news.length > 0) return (tx) => news.forEach((each) => writeVersion(tx, ...each));
    const cluster = clusterOf(this.#options.store.view());
    const lowest = this.#lowestVersion();
    if (cluster === undefined || lowest <= (cluster.stateVersion ?? 1)) return undefined;
    return (tx) => {
      const newest = clusterOf(tx);
      if (newest !== undefined) tx.update({ ...newest, stateVersion: lowest });
    };
  }

  /** The lowest version of all members, including joining ones. A member that is not in the state yet counts as 1. */
  #lowestVersion(): number {
    const { voters, learners } = this.#options.raft.status().core.confState;
    const stored = [...this.#stored.values()];
    const known = new Set(stored.map(({ raftId }) => raftId));
    const isComplete = [...voters, ...learners].every((raftId) => known.has(raftId));
    if (!isComplete || stored.length === 0) return 1;
    return Math.min(...[...stored, ...this.#joining].map(({ stateVersion }) => stateVersion));
  }
}

function writeVersion(tx: Transaction, nodeId: string, stateVersion: number): void {
  const node = tx.get("node", nodeId);
  if (node?.manager === undefined) return;
  tx.update({ ...node, manager: { ...node.manager, stateVersion } });
}

function joinerTooOld(): ControlError {
  return invalid(
    "the release on this machine is too old for a manager of this swarm. Update it to the release of the managers and join" +
      " again.",
  );
}
