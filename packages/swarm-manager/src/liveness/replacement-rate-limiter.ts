import type { Node, SwarmStore } from "@waggle/swarm-state";
import type { Clock } from "../clock.ts";
import { writeWithSplitting } from "../internal/write-with-splitting.ts";
import type { Logger } from "../logger.ts";
import { isReplacementDeferred } from "../planner/task-predicates.ts";
import { HOLD_MS, NODES_PER_TRANSACTION_MAX } from "./limits.ts";
import type { LeaderHealth } from "./leader-health.ts";
import { releaseRateOf } from "./release-rate.ts";

interface RateLimiterOptions {
  readonly store: SwarmStore;
  readonly clock: Clock;
  readonly leaderHealth: LeaderHealth;
  readonly swarmSize: () => number;
  readonly logger: Logger;
}

/**
 * Limits the rate of task replacement after a mass failure. A held node is down, but keeps its
 * tasks. Held nodes are released to the planners after a wait, at a rate that depends on the size
 * of the swarm.
 */
export class ReplacementRateLimiter {
  readonly #options: RateLimiterOptions;
  /** Since when this leader knows that a node is held, by node id, oldest first. */
  readonly #heldSinceMs = new Map<string, number>();
  #mostHeld = 0;
  /**
   * When the last node would have been released, had there been an interval before each node of a
   * burst.
   */
  #releasedAtMs = -Infinity;
  /** Nodes whose release is being written. */
  readonly #releasing = new Set<string>();
  #returnedAtMs = -Infinity;
  #cancelTimer: (() => void) | undefined;

  constructor(options: RateLimiterOptions) {
    this.#options = options;
  }

  /**
   * Tracks whether a node is held. Call it for each stored version of a node; with `undefined` for
   * a removed one.
   */
  stored(nodeId: string, node: Node | undefined): void {
    if (node?.status.state === "ready" && this.#heldSinceMs.has(nodeId)) {
      this.#returnedAtMs = this.#options.clock.now();
    }
    if (node === undefined || !isReplacementDeferred(node)) this.#heldSinceMs.delete(nodeId);
    else if (!this.#heldSinceMs.has(nodeId)) {
      this.#heldSinceMs.set(nodeId, this.#options.clock.now());
    }
    this.#mostHeld = Math.max(this.#mostHeld, this.#heldSinceMs.size);
    if (this.#heldSinceMs.size === 0) this.stop();
    else if (this.#cancelTimer === undefined) this.#advance();
  }

  stop(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
    this.#heldSinceMs.clear();
    this.#mostHeld = 0;
  }

  /**
   * Releases the nodes that are due. A node stays first in the queue until its release is stored,
   * so a failed write is repeated.
   */
  #advance(): void {
    const { clock, leaderHealth, swarmSize } = this.#options;
    const { holdMsMax, intervalMs, burst } = releaseRateOf(this.#mostHeld, swarmSize());
    const nowMs = clock.now();
    const dueIds: string[] = [];
    let wakeAtMs = nowMs + intervalMs;
    for (const [nodeId, sinceMs] of this.#heldSinceMs) {
      if (this.#releasing.has(nodeId)) continue;
      const nextReleaseAtMs = this.#releasedAtMs + intervalMs;
      const dueAtMs = Math.max(
        sinceMs + HOLD_MS,
        // While held nodes return, the others are likely to follow.
        Math.min(this.#returnedAtMs + HOLD_MS, sinceMs + holdMsMax),
        nextReleaseAtMs,
        leaderHealth.recoveredAtMs(sinceMs + holdMsMax),
      );
      if (dueAtMs > nowMs || dueIds.length === NODES_PER_TRANSACTION_MAX) {
        wakeAtMs = dueAtMs;
        break;
      }
      this.#releasedAtMs = Math.max(nextReleaseAtMs, nowMs - (burst - 1) * intervalMs);
      dueIds.push(nodeId);
    }
    this.#cancelTimer = leaderHealth.setTimerAt(wakeAtMs, () => this.#advance());
    if (dueIds.length > 0) void this.#release(dueIds);
  }

  async #release(nodeIds: readonly string[]): Promise<void> {
    const { store, logger } = this.#options;
    for (const id of nodeIds) this.#releasing.add(id);
    try {
      await writeWithSplitting(nodeIds, (part) =>
        store.update((tx) => {
          for (const node of part.map((id) => tx.get("node", id))) {
            if (node?.outage !== undefined && isReplacementDeferred(node)) {
              tx.update({ ...node, outage: { ...node.outage, isHeld: undefined } });
            }
          }
        }),
      );
    } catch (error) {
      logger.warn({ error, nodeIds }, "could not release the tasks of nodes; trying again");
    }
    for (const id of nodeIds) this.#releasing.delete(id);
  }
}
