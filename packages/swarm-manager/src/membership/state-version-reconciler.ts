import type { Change, SwarmObject, SwarmStore, Transaction, View } from "@waggle/swarm-state";
import { clusterOf, swarmStateVersion } from "@waggle/swarm-state/internal";
import { type ControlError, invalid } from "../errors.ts";
import type { LeaderReconciler } from "../loop/reconcilers.ts";
import type { RaftPort } from "../ports/raft.ts";

/** Options of {@link StateVersionReconciler}. */
export interface StateVersionReconcilerOptions {
  readonly store: SwarmStore;
  readonly raft: Pick<RaftPort, "status">;
}

const KEY = "managers";

/**
 * Stores the state version of each manager, and raises the swarm's version once all managers
 * understand a newer one. It has one key. Unlike other reconcilers, it outlives a leadership,
 * because joins do.
 */
export class StateVersionReconciler implements LeaderReconciler {
  readonly name = "state-version";
  readonly #options: StateVersionReconcilerOptions;
  /**
   * Versions announced to this leader, by node id. A manager may announce its version before it is
   * in the state.
   */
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

  allKeys(): string[] {
    return [KEY];
  }

  /** The key is due if a node is or was a manager. */
  keysOf(change: Change): string[] {
    const before = change.type === "update" ? change.previous : undefined;
    return isManager(change.object) || isManager(before) ? [KEY] : [];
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
   * Runs `join` for a manager with this version. Meanwhile the swarm's version does not rise above
   * it.
   * @throws ControlError `invalid-argument` if the swarm's version is higher already; `join` is
   *   then not called.
   */
  async whileJoining<T>(stateVersion: number, join: () => Promise<T>): Promise<T> {
    while (this.#write !== undefined) await this.#write;
    if (stateVersion < swarmStateVersion(this.#options.store.view())) throw joinerTooOld();
    const joiner = { stateVersion };
    this.#joining.add(joiner);
    try {
      return await join();
    } finally {
      this.#joining.delete(joiner);
      this.#add?.(KEY);
    }
  }

  #nextChange(): ((tx: Transaction) => void) | undefined {
    const view = this.#options.store.view();
    const news = [...this.#announced].filter(([id, stateVersion]) => {
      const stored = view.get("node", id)?.manager;
      return stored !== undefined && (stored.stateVersion ?? 1) !== stateVersion;
    });
    if (news.length > 0) return (tx) => news.forEach((each) => writeVersion(tx, ...each));
    const cluster = clusterOf(view);
    // This also raises the version of data from before 0.23.0, even if the update is held.
    const lowest = Math.max(this.#lowestVersion(view), swarmStateVersion(view));
    if (cluster === undefined || lowest <= (cluster.stateVersion ?? 1)) return undefined;
    return (tx) => {
      const newest = clusterOf(tx);
      if (newest !== undefined) tx.update({ ...newest, stateVersion: lowest });
    };
  }

  /**
   * The lowest version of all members, including joining ones. A member that is not in the state
   * yet counts as 1.
   */
  #lowestVersion(view: View): number {
    const { voters, learners } = this.#options.raft.status().core.confState;
    const stored = [...view.listBy("node", "role", "member")].flatMap(
      ({ manager }) => manager ?? [],
    );
    const known = new Set(stored.map(({ raftId }) => raftId));
    const isComplete = [...voters, ...learners].every((raftId) => known.has(raftId));
    if (!isComplete || stored.length === 0) return 1;
    return Math.min(...[...stored, ...this.#joining].map(({ stateVersion = 1 }) => stateVersion));
  }
}

function isManager(object: SwarmObject | undefined): boolean {
  return object?.kind === "node" && object.manager !== undefined;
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
