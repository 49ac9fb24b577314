// Decides which machines of an update restart at the same time.
import type { NodeJson } from "@waggle/client";
import { isManager } from "./swarm/roles.ts";

interface Step {
  readonly node: NodeJson;
}

export interface RolloutOptions {
  /** The number of workers that are updated at once. */
  readonly parallelism: number;
  /** Sets of node ids. Two nodes of one set are never updated at once. */
  readonly groups: readonly ReadonlySet<string>[];
  readonly signal: AbortSignal;
}

export interface RolloutResult<T> {
  readonly done: readonly T[];
  readonly failed: readonly { readonly step: T; readonly error: unknown }[];
  readonly notStarted: readonly T[];
}

/**
 * Runs the steps in their order. A worker may overtake one that waits for its group. A manager runs
 * alone, after all steps before it. After a failure or an abort, no step starts, and those that are
 * running are awaited.
 */
export async function rollOut<T extends Step>(
  steps: readonly T[],
  { parallelism, groups, signal }: RolloutOptions,
  run: (step: T) => Promise<void>,
): Promise<RolloutResult<T>> {
  const waiting = [...steps];
  const running = new Map<T, Promise<void>>();
  const done: T[] = [];
  const failed: { step: T; error: unknown }[] = [];
  const findNext = (): T | undefined => {
    if (failed.length > 0 || signal.aborted || running.size >= parallelism) return undefined;
    if (running.size === 0) return waiting[0];
    const busy = [...running.keys()].map(({ node }) => node);
    if (busy.some(isManager)) return undefined;
    const busyGroups = groups.filter((group) => busy.some(({ ID }) => group.has(ID)));
    const next = waiting.find(
      ({ node }) => isManager(node) || !busyGroups.some((group) => group.has(node.ID)),
    );
    return next && !isManager(next.node) ? next : undefined;
  };
  const runToEnd = async (step: T): Promise<void> => {
    await run(step).then(
      () => done.push(step),
      (error: unknown) => failed.push({ step, error }),
    );
    running.delete(step);
  };
  for (;;) {
    const next = findNext();
    if (next !== undefined) {
      waiting.splice(waiting.indexOf(next), 1);
      running.set(next, runToEnd(next));
    } else if (running.size > 0) await Promise.race(running.values());
    else return { done, failed, notStarted: waiting };
  }
}
