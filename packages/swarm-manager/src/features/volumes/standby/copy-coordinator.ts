// Coordinates the standby copies of a stack, so that a deployment's recovery point is consistent
// across volumes.
import { TaskAccessError, volumeNamed } from "@waggle/swarm-state";
import type { CopyBarrier, SwarmStore, View } from "@waggle/swarm-state";
import { onAbort, orAborted } from "@waggle/swarm-state/internal";
import { createGroupNamer } from "../../../planner/volumes/consumers.ts";
import type { WantedPoint } from "../../../rules/deployment-points.ts";
import { COORDINATED_COPIES_PER_NODE_MAX } from "../limits.ts";
import type { ConsistencyGroup } from "./group.ts";

/** The part of a standby run that a coordinated copy uses. */
interface Run {
  readonly store: SwarmStore;
  readonly group: ConsistencyGroup;
  readonly newId: () => string;
  readonly ended: AbortController;
}

/**
 * One attempt to take a consistent recovery point of all volumes of a deployment. Each group is
 * copied in its own run.
 */
export class CoordinatedCopy {
  /** Absent if the copies do not wait for each other: there is only one, or they cannot. */
  readonly id: string | undefined;
  /**
   * After an attempt has failed, idle volumes are paused too, so that none can miss the instant.
   */
  readonly mustPause: boolean;
  readonly ended: AbortController = new AbortController();
  readonly #point: WantedPoint;
  readonly #arrived = new Map<string, Set<string>>();
  #nextBarrier = Promise.withResolvers<undefined>();

  constructor(point: WantedPoint, { id, mustPause }: Pick<CoordinatedCopy, "id" | "mustPause">) {
    this.#point = point;
    this.id = id;
    this.mustPause = mustPause;
  }

  /** Resolves when the copies of all volumes are at this barrier. */
  async waitAtBarrier(run: Run, barrier: CopyBarrier, signal: AbortSignal): Promise<void> {
    const { promise, resolve } = this.#nextBarrier;
    if (this.#arrive(run, barrier)) {
      this.#nextBarrier = Promise.withResolvers();
      resolve(undefined);
    }
    await orAborted(promise, signal);
  }

  hasStored(name: string): boolean {
    return this.#arrived.get("stored")?.has(name) === true;
  }

  /**
   * Notes that the copy of this run is in its store. After the last one, the deployment continues.
   */
  async noteStored(run: Run): Promise<void> {
    if (!this.#arrive(run, "stored")) return;
    await run.store.update((tx) => {
      const stack = tx.get("stack", this.#point.stackId);
      if (stack?.deployment.point?.askedAtMs !== this.#point.askedAtMs) return;
      const point = { ...stack.deployment.point, isTaken: true, moment: this.id };
      tx.update({ ...stack, deployment: { ...stack.deployment, point } });
    });
  }

  /**
   * Lets the group of this run take its point again. The others must too, if they waited for it.
   */
  noteFailure({ group }: Run): void {
    for (const { name } of group.created) this.#arrived.get("stored")?.delete(name);
    if (this.id !== undefined) this.ended.abort();
  }

  /** Records that a group has reached a step. Returns whether all volumes have arrived. */
  #arrive({ store, group }: Run, step: CopyBarrier | "stored"): boolean {
    const arrived = this.#arrived.getOrInsertComputed(step, () => new Set<string>());
    for (const { name } of group.created) arrived.add(name);
    return this.#point.volumes.every(
      (name) => arrived.has(name) || volumeNamed(store.view(), name)?.isCreated !== true,
    );
  }
}

/**
 * Tracks the coordinated copies in progress. They are not in the state, so a new leader starts
 * over.
 */
export class CopyCoordinator {
  /** The current attempt of each stack, by stack id. */
  readonly #attempts = new Map<string, CoordinatedCopy>();
  readonly #enqueue: (volume: string) => void;

  constructor(enqueue: (volume: string) => void) {
    this.#enqueue = enqueue;
  }

  /** Whether the attempt in progress has the point of this volume. */
  hasStored({ stackId }: WantedPoint, name: string): boolean {
    const moment = this.#attempts.get(stackId);
    return moment?.ended.signal.aborted === false && moment.hasStored(name);
  }

  /**
   * Runs `copy` as a part of the attempt in progress, or of a new one. The run ends if the attempt
   * does.
   */
  async participate(
    run: Run,
    point: WantedPoint,
    copy: (moment: CoordinatedCopy) => Promise<void>,
  ): Promise<void> {
    const moment = this.#attemptFor(run, point);
    const unlink = onAbort(moment.ended.signal, () => run.ended.abort());
    try {
      await copy(moment).finally(unlink);
      if (!moment.ended.signal.aborted) await moment.noteStored(run);
    } catch (error) {
      moment.noteFailure(run);
      // A volume that seemed idle may have changed. That is no problem: the next attempt pauses it.
      const isTemporary = error instanceof TaskAccessError && error.code === "unavailable";
      if (!isTemporary || moment.id === undefined || moment.mustPause) throw error;
    }
  }

  /**
   * Aborts the stack's attempt. Call it when the deployment waits no longer. A later copy could
   * have the writes of its revision.
   */
  end(stackId: string): void {
    this.#attempts.get(stackId)?.ended.abort();
    this.#attempts.delete(stackId);
  }

  #attemptFor({ store, newId }: Run, point: WantedPoint): CoordinatedCopy {
    const last = this.#attempts.get(point.stackId);
    if (last?.ended.signal.aborted === false) return last;
    const moment = new CoordinatedCopy(point, {
      id: usesBarriers(store.view(), point) ? newId() : undefined,
      mustPause: last !== undefined,
    });
    this.#attempts.set(point.stackId, moment);
    for (const name of point.volumes) this.#enqueue(name);
    return moment;
  }
}

/** Whether the point has several groups, and their nodes can copy all of them concurrently. */
export function usesBarriers(view: View, point: WantedPoint): boolean {
  const groupNameOf = createGroupNamer(view);
  const groupsByNode = new Map<string, Set<string>>();
  for (const volume of point.volumes.flatMap((name) => volumeNamed(view, name) ?? [])) {
    if (!volume.isCreated) continue;
    groupsByNode.getOrInsertComputed(volume.nodeId, () => new Set()).add(groupNameOf(volume));
  }
  const counts = Array.from(groupsByNode.values(), ({ size }) => size);
  return (
    counts.reduce((sum, count) => sum + count, 0) > 1 &&
    Math.max(...counts) <= COORDINATED_COPIES_PER_NODE_MAX
  );
}
