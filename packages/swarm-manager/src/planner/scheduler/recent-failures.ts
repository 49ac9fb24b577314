import type { Task } from "@waggle/swarm-state";
import { FAULTY_NODE_WINDOW_MS, RECENT_FAILURES_MAX } from "../limits.ts";
import { hasFailed, versionKey } from "../node-usage.ts";

/** Times of task failures, by node. */
export type FailuresByNode = ReadonlyMap<string, readonly number[]>;

/**
 * Recent failures of tasks that were deleted from the history of their replica. Without them, a
 * service with few replicas and a short history would never have enough failures to avoid a faulty
 * node. A new leader can start without them.
 */
export class RecentFailures {
  /** By {@link versionKey}. The longest unchanged entry is first. */
  readonly #byVersion = new Map<string, Map<string, readonly number[]>>();

  /** Adds a deleted task if it had failed. */
  add(task: Task): void {
    if (!hasFailed(task)) return;
    const version = versionKey(task);
    const byNode = this.#byVersion.get(version) ?? new Map<string, readonly number[]>();
    const { appliedAtMs } = task.status;
    const since = appliedAtMs - FAULTY_NODE_WINDOW_MS;
    const known = (byNode.get(task.nodeId) ?? []).filter((atMs) => atMs > since);
    byNode.set(task.nodeId, [...known, appliedAtMs]);
    this.#byVersion.delete(version);
    this.#byVersion.set(version, byNode);
    const [oldest] = this.#byVersion.keys();
    if (this.#byVersion.size > RECENT_FAILURES_MAX && oldest !== undefined) {
      this.#byVersion.delete(oldest);
    }
  }

  /** The failures of a service version, older ones included. */
  of(version: string): FailuresByNode | undefined {
    return this.#byVersion.get(version);
  }
}
