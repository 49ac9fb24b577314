import type { Node, SwarmStore } from "@waggle/swarm-state";
import { missingCopies } from "../rules/artifact-copies.ts";
import { DEMOTION_WAIT_MS } from "../features/artifacts/limits.ts";
import type { Clock } from "../clock.ts";
import { type Logger, silentLogger } from "../logger.ts";
import { setManagerMembership } from "./joining.ts";
import type { MembershipPort } from "../ports/membership.ts";

/** Delay before a failed role change is tried again. */
const RETRY_DELAY_MS = 1_000;

/** Options of {@link createRoleReconciler}. */
export interface RoleReconcilerOptions {
  readonly store: SwarmStore;
  readonly membership: MembershipPort;
  readonly clock: Clock;
  /** Default: no logging. */
  readonly logger?: Logger;
}

/** Applies promotions and demotions to the Raft group. Runs only on the leader. */
export interface RoleReconciler {
  /** Call it when this manager becomes the leader. */
  start(): void;
  /** Call it when this manager is no longer the leader. The next leader completes unfinished changes. */
  stop(): void;
}

/**
 * Removes demoted nodes from the Raft group, one at a time and only while the group keeps its quorum and its artifacts.
 * Makes learners with the role manager voters as soon as they have caught up; a slow learner does not delay others. All
 * pending work follows from the state, so a new leader can continue.
 */
export function createRoleReconciler(options: RoleReconcilerOptions): RoleReconciler {
  return new Reconciler(options);
}

type Member = Node & { readonly manager: NonNullable<Node["manager"]> };

class Reconciler implements RoleReconciler {
  readonly #options: RoleReconcilerOptions;
  #unsubscribe: (() => void) | undefined;
  #cancelTimer: (() => void) | undefined;
  #working = false;
  readonly #promoting = new Set<number>();
  /** When this leader first saw each demotion, by the id of the node. */
  #demotedAtMs = new Map<string, number>();

  constructor(options: RoleReconcilerOptions) {
    this.#options = options;
  }

  start(): void {
    if (this.#unsubscribe !== undefined) return;
    this.#unsubscribe = this.#options.store.subscribe(({ changes, restored }) => {
      if (
        restored ||
        changes.some(({ object }) => object.kind === "node" && object.manager !== undefined)
      ) {
        void this.#work();
      }
    });
    void this.#work();
  }

  stop(): void {
    this.#unsubscribe?.();
    this.#unsubscribe = undefined;
    this.#demotedAtMs.clear();
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
  }

  async #work(): Promise<void> {
    this.#promoteLearners();
    if (this.#working) return;
    this.#working = true;
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
    try {
      while (this.#unsubscribe !== undefined) {
        const demoted = this.#findDemoted();
        if (demoted.length === 0) break;
        const node = demoted.find((each) => this.#mayLeave(each));
        if (node === undefined || !(await this.#demote(node))) {
          this.#retryLater();
          break;
        }
      }
    } finally {
      this.#working = false;
    }
  }

  #findDemoted(): Member[] {
    const { store, clock } = this.#options;
    const demoted = [...store.view().list("node")].filter(isDemoted);
    this.#demotedAtMs = new Map(
      demoted.map(({ id }) => [id, this.#demotedAtMs.get(id) ?? clock.now()]),
    );
    return demoted;
  }

  /** No deadline deletes the last copy of an artifact. */
  #mayLeave(node: Member): boolean {
    const { membership, store, clock } = this.#options;
    if (!membership.canRemoveManager(node.manager.raftId)) return false;
    const { scarce, last } = missingCopies(store.view(), node);
    const waitedMs = clock.now() - (this.#demotedAtMs.get(node.id) ?? Infinity);
    return (waitedMs < DEMOTION_WAIT_MS ? scarce : last) === 0;
  }

  /** Returns whether it succeeded. A failed demotion is tried again, here or by the next leader. */
  async #demote(node: Member): Promise<boolean> {
    const { membership, store } = this.#options;
    try {
      await membership.removeManager(node.manager.raftId);
      await setManagerMembership(store, node.id, undefined);
      return true;
    } catch {
      return false;
    }
  }

  #promoteLearners(): void {
    const { membership, store } = this.#options;
    for (const { spec, manager } of store.view().list("node")) {
      if (manager === undefined || spec.role !== "manager") continue;
      if (!membership.isLearner(manager.raftId) || this.#promoting.has(manager.raftId)) continue;
      void this.#promote(manager.raftId);
    }
  }

  async #promote(raftId: number): Promise<void> {
    const { membership, logger = silentLogger } = this.#options;
    this.#promoting.add(raftId);
    try {
      await membership.promoteManager(raftId);
    } catch (error) {
      if (this.#unsubscribe === undefined) return;
      const reason = error instanceof Error ? error.message : String(error);
      logger.warn({ raftId, error: reason }, "could not make a learner a voter yet; trying again");
      this.#retryLater();
    } finally {
      this.#promoting.delete(raftId);
    }
  }

  #retryLater(): void {
    if (this.#unsubscribe === undefined || this.#cancelTimer !== undefined) return;
    this.#cancelTimer = this.#options.clock.setTimer(RETRY_DELAY_MS, () => {
      this.#cancelTimer = undefined;
      void this.#work();
    });
  }
}

function isDemoted(node: Node): node is Member {
  return node.spec.role === "worker" && node.manager !== undefined;
}
