import {
  type ChangeEvent,
  clusterOf,
  type Node,
  type SwarmStore,
  type Transaction,
} from "@waggle/swarm-state";
import type { Clock } from "../clock.ts";
import { type ControlError, invalid } from "../errors.ts";
import type { Logger } from "../logger.ts";
import type { RaftPort } from "../ports/raft.ts";
import { STATE_VERSION_RETRY_MS } from "./limits.ts";

/** Options of {@link StateVersionReconciler}. */
export interface StateVersionReconcilerOptions {
  readonly store: SwarmStore;
  readonly raft: Pick<RaftPort, "status">;
  readonly clock: Clock;
  readonly logger: Logger;
}

interface StoredManager {
  readonly raftId: number;
  readonly stateVersion: number;
}

/**
 * Stores the state version of each manager, and raises the swarm's version once all managers understand a newer one.
 * Runs only on the leader.
 */
export class StateVersionReconciler {
  readonly #options: StateVersionReconcilerOptions;
  /** The managers in the state, by node id. */
  readonly #stored = new Map<string, StoredManager>();
  /** Versions announced to this leader, by node id. A manager may announce its version before it is in the state. */
  readonly #announced = new Map<string, number>();
  readonly #joining = new Set<{ readonly stateVersion: number }>();
  #unsubscribe: (() => void) | undefined;
  #cancelRetry: () => void = () => undefined;
  #isWriting = false;
  #written: Promise<void> = Promise.resolve();

  constructor(options: StateVersionReconcilerOptions) {
    this.#options = options;
  }

  start(): void {
    if (this.#unsubscribe !== undefined) return;
    const { store } = this.#options;
    this.#unsubscribe = store.subscribe((event) => this.#onEvent(event));
    this.#readAll();
    this.#work();
  }

  stop(): void {
    this.#unsubscribe?.();
    this.#unsubscribe = undefined;
    this.#cancelRetry();
    this.#announced.clear();
  }

  /** A manager announced its version. Managers do this after every change of leader. */
  announced(managerId: string, stateVersion: number): void {
    if (this.#unsubscribe === undefined) return;
    this.#announced.set(managerId, stateVersion);
    this.#work();
  }

  /**
   * Runs `join` for a manager with this version. Meanwhile the swarm's version does not rise above it.
   * @throws ControlError `invalid-argument` if the swarm's version is higher already; `join` is then not called.
   */
  async whileJoining<T>(stateVersion: number, join: () => Promise<T>): Promise<T> {
    while (this.#isWriting) await this.#written;
    const { stateVersion: needed = 1 } = clusterOf(this.#options.store.view()) ?? {};
    if (stateVersion < needed) throw joinerTooOld();
    const joiner = { stateVersion };
    this.#joining.add(joiner);
    try {
      return await join();
    } finally {
      this.#joining.delete(joiner);
      this.#work();
    }
  }

  #onEvent({ changes, restored }: ChangeEvent): void {
    let isChanged = restored;
    if (restored) this.#readAll();
    for (const { type, object } of changes) {
      if (object.kind !== "node") continue;
      isChanged = this.#read(object, type === "delete") || isChanged;
    }
    if (isChanged) this.#work();
  }

  #readAll(): void {
    this.#stored.clear();
    for (const node of this.#options.store.view().list("node")) this.#read(node, false);
  }

  /** Returns whether the node is or was a manager. */
  #read({ id, manager }: Node, isDeleted: boolean): boolean {
    if (manager === undefined || isDeleted) return this.#stored.delete(id);
    const { raftId, stateVersion = 1 } = manager;
    this.#stored.set(id, { raftId, stateVersion });
    return true;
  }

  #work(): void {
    if (!this.#isWriting) this.#written = this.#writeChanges();
  }

  /** Never rejects. */
  async #writeChanges(): Promise<void> {
    const { store, clock, logger } = this.#options;
    this.#isWriting = true;
    this.#cancelRetry();
    try {
      while (this.#unsubscribe !== undefined) {
        const change = this.#nextChange();
        if (change === undefined) return;
        await store.update(change);
      }
    } catch (error) {
      // No longer the leader: the next leader does it.
      if (this.#unsubscribe === undefined) return;
      logger.warn({ error }, "could not store the managers' state versions; trying again");
      this.#cancelRetry = clock.setTimer(STATE_VERSION_RETRY_MS, () => this.#work());
    } finally {
      this.#isWriting = false;
    }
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
