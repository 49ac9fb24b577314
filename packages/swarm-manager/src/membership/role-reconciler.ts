import type { Node, SwarmStore, View } from "@waggle/swarm-state";
import type { Clock } from "../clock.ts";
import { type Logger, silentLogger } from "../logger.ts";
import { startReconcilers } from "../loop/reconcilers.ts";
import type { LeaderReconciler, RunningReconcilers } from "../loop/reconcilers.ts";
import type { MembershipPort } from "../ports/membership.ts";
import { missingCopies } from "../rules/artifact-copies.ts";
import { DEMOTION_WAIT_MS } from "../rules/limits.ts";
import { namedNode } from "../rules/format.ts";
import { setManagerMembership } from "./joining.ts";

/** Interval in which the leader checks whether a demoted manager may leave. */
const DEMOTION_CHECK_MS = 1_000;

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
  /**
   * Call it when this manager is no longer the leader. The next leader completes unfinished
   * changes.
   */
  stop(): void;
}

/**
 * Removes demoted nodes from the Raft group, one at a time and only while the group keeps its
 * quorum and its artifacts. Makes learners with the role manager voters as soon as they have caught
 * up; a slow learner does not delay others. All pending work follows from the state, so a new
 * leader can continue.
 */
export function createRoleReconciler(options: RoleReconcilerOptions): RoleReconciler {
  let running: RunningReconcilers | undefined;
  const context = { ...options, logger: options.logger ?? silentLogger };
  return {
    start: () => void (running ??= startReconcilers([nodeRoleReconciler(options)], context)),
    stop: () => {
      running?.stop();
      running = undefined;
    },
  };
}

type Member = Node & { readonly manager: NonNullable<Node["manager"]> };

/** The work of {@link createRoleReconciler} for one leadership. A key is the id of a node. */
export function nodeRoleReconciler({
  store,
  membership,
  clock,
}: RoleReconcilerOptions): LeaderReconciler {
  /** When this leader first saw each demotion, by the id of the node. */
  const demotedAtMs = new Map<string, number>();
  const allKeys = (view: View): string[] =>
    Array.from(view.listBy("node", "role", "member"), ({ id }) => id);

  /**
   * Whether a demoted manager can leave the Raft group. If it has the last copy of an artifact, it
   * stays even after `DEMOTION_WAIT_MS`.
   */
  const mayLeave = (node: Member): boolean => {
    const sinceMs = demotedAtMs.get(node.id) ?? clock.now();
    demotedAtMs.set(node.id, sinceMs);
    if (!membership.canRemoveManager(node.manager.raftId)) return false;
    const { scarce, last } = missingCopies(store.view(), node);
    return (clock.now() - sinceMs < DEMOTION_WAIT_MS ? scarce : last) === 0;
  };

  return {
    name: "node-roles",
    describe: (id, view) =>
      `${isDemoted(view.get("node", id)) ? "demote" : "promote"} node ${namedNode(view, id).name}`,
    allKeys,
    keysOf: ({ object }, view) =>
      object.kind === "node" && object.manager !== undefined ? allKeys(view) : [],
    // Demotions share a lane, so that each is checked against the quorum that the one before has
    // left.
    placeOf: (id, view) => ({ lane: isDemoted(view.get("node", id)) ? "demotions" : id, rank: 0 }),
    parallelMax: 1,
    async reconcile(id) {
      const node = store.view().get("node", id);
      if (isDemoted(node)) {
        if (!mayLeave(node)) return clock.now() + DEMOTION_CHECK_MS;
        await membership.removeManager(node.manager.raftId);
        await setManagerMembership(store, id, undefined);
      } else if (node?.manager !== undefined && membership.isLearner(node.manager.raftId)) {
        await membership.promoteManager(node.manager.raftId);
      }
      demotedAtMs.delete(id);
      return undefined;
    },
  };
}

function isDemoted(node: Node | undefined): node is Member {
  return node?.spec.role === "worker" && node.manager !== undefined;
}
