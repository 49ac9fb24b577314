import type { SwarmObject, Transaction, View } from "@waggle/swarm-state";
import { STACK_LABEL } from "@waggle/swarm-state/internal";
import type { LeaderContext, LeaderReconciler } from "../../loop/reconcilers.ts";
import { FILE_KINDS, FILE_LABEL, findStack } from "../../rules/stack-members.ts";
import { advanceDeployment } from "./advance.ts";
import { recordLastImages } from "./data/last-images.ts";
import { continueRemoval, collectStackGarbage } from "./remove.ts";
import { PageRounds } from "./server-errors/page-rounds.ts";

/**
 * Bounds of the debounce delay before the leader reconciles a changed stack. One pass then handles
 * many changes.
 */
const RECONCILE_SPACING_MS = { min: 10, max: 1_000 };
/**
 * That delay is this many times as long as the last pass took, so a large stack cannot occupy the
 * leader.
 */
const RECONCILE_IDLE_FACTOR = 4;

/**
 * A new leader lets no deadline end for this long, since tasks could not start while there was
 * none.
 */
const NEW_LEADER_GRACE_MS = 60_000;

/**
 * Carries out deployments and removals, and deletes the unused objects of stacks. A key is the name
 * of a stack.
 */
export function createStackReconciler({
  store,
  clock,
  newId,
  requestPage,
}: Pick<LeaderContext, "store" | "clock" | "newId" | "requestPage">): LeaderReconciler {
  const rounds = requestPage && new PageRounds(requestPage, clock);
  const leadsSinceMs = clock.now();
  /**
   * The stacks that are being deployed or removed. Only they react to changes of tasks, nodes and
   * volumes.
   */
  const changing = new Set<string>();
  let idleMs = 0;

  const stacksOf = (object: SwarmObject, view: View): Iterable<string> => {
    if (object.kind === "stack") return [object.name];
    if (object.kind === "node" || object.kind === "volume") return changing;
    if (object.kind === "task") {
      const name = object.service.labels[STACK_LABEL];
      return name !== undefined && changing.has(name) ? [name] : [];
    }
    if (!("spec" in object && "labels" in object.spec)) return [];
    const { [STACK_LABEL]: name, [FILE_LABEL]: file } = object.spec.labels;
    return name !== undefined && (file !== undefined || findStack(view, name)) ? [name] : [];
  };

  const write = (tx: Transaction, name: string): number => {
    const stack = findStack(tx, name);
    const isSettled = stack !== undefined && stack.deployment.state !== "deploying";
    if (isSettled && recordLastImages(tx, stack)) return tx.nowMs;
    if (stack?.isRemoving === true) {
      changing.add(name);
      return continueRemoval(tx, stack);
    }
    if (stack?.deployment.state !== "deploying") {
      changing.delete(name);
      rounds?.forget(name);
      return collectStackGarbage(tx, name);
    }
    changing.add(name);
    // Only a deployment that an earlier leader began has lost time.
    const isInherited = stack.deployment.createdAtMs < leadsSinceMs;
    const graceUntilMs = isInherited ? leadsSinceMs + NEW_LEADER_GRACE_MS : 0;
    return advanceDeployment(tx, stack, { newId, graceUntilMs, rounds });
  };

  return {
    name: "stacks",
    describe: (name) => `continue with stack ${name}`,
    concerns: (name, { stack }) => name === stack,
    allKeys: (view) =>
      [
        ...view.list("stack"),
        ...FILE_KINDS.flatMap((kind) => [...view.listBy(kind, "label", FILE_LABEL)]),
      ].flatMap((object) => [...stacksOf(object, view)]),
    keysOf: ({ object }, view) => stacksOf(object, view),
    ...(rounds && { watch: (add) => rounds.watch(add) }),
    spacingMs: () => Math.min(Math.max(idleMs, RECONCILE_SPACING_MS.min), RECONCILE_SPACING_MS.max),
    reconcile(name) {
      const startMs = clock.now();
      const written = store.update((tx) => write(tx, name));
      idleMs = (clock.now() - startMs) * RECONCILE_IDLE_FACTOR;
      return written;
    },
  };
}
