import type { Node, SwarmStore } from "@waggle/swarm-state";
import type { Clock } from "../clock.ts";
import type { Logger } from "../logger.ts";
import { isHeld } from "../planner/task-facts.ts";
import {
  HOLD_MS,
  HOLD_MS_MAX,
  OVERLOADED_RELEASE_INTERVAL_MS,
  RELEASE_ALL_MS,
  RELEASE_INTERVAL_MS,
} from "./limits.ts";
import type { OwnTrouble } from "./own-trouble.ts";

interface BrakeOptions {
  readonly store: SwarmStore;
  readonly clock: Clock;
  readonly trouble: OwnTrouble;
  readonly isOverloaded: () => boolean;
  readonly logger: Logger;
}

/** Lets the planners replace the tasks of held nodes: after a wait, and then one node after the other. */
export class Brake {
  readonly #options: BrakeOptions;
  /** Since when this leader knows that a node is held, by node id, oldest first. */
  readonly #heldSinceMs = new Map<string, number>();
  #mostHeld = 0;
  #releasedAtMs = -Infinity;
  #returnedAtMs = -Infinity;
  #cancelTimer: (() => void) | undefined;

  constructor(options: BrakeOptions) {
    this.#options = options;
  }

  /** Call it for each stored version of a node; with `undefined` for a removed one. */
  stored(nodeId: string, node: Node | undefined): void {
    if (node?.status.state === "ready" && this.#heldSinceMs.has(nodeId))
      this.#returnedAtMs = this.#options.clock.now();
    if (node === undefined || !isHeld(node)) this.#heldSinceMs.delete(nodeId);
    else if (!this.#heldSinceMs.has(nodeId))
      this.#heldSinceMs.set(nodeId, this.#options.clock.now());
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

  /** A node stays first until its release is stored, so a failed write is repeated. */
  #advance(): void {
    const { clock, trouble, isOverloaded } = this.#options;
    const [first] = this.#heldSinceMs;
    if (first === undefined) return;
    const [nodeId, sinceMs] = first;
    const intervalMs = isOverloaded()
      ? OVERLOADED_RELEASE_INTERVAL_MS
      : Math.min(RELEASE_INTERVAL_MS, Math.ceil(RELEASE_ALL_MS / this.#mostHeld));
    const dueAtMs = Math.max(
      sinceMs + HOLD_MS,
      // While held nodes return, the others are likely to follow.
      Math.min(this.#returnedAtMs + HOLD_MS, sinceMs + HOLD_MS_MAX),
      this.#releasedAtMs + intervalMs,
      trouble.recoveredAtMs(),
    );
    const nowMs = clock.now();
    const isDue = dueAtMs <= nowMs;
    this.#cancelTimer = trouble.setTimerAt(isDue ? nowMs + intervalMs : dueAtMs, () =>
      this.#advance(),
    );
    if (!isDue) return;
    this.#releasedAtMs = nowMs;
    void this.#release(nodeId);
  }

  async #release(nodeId: string): Promise<void> {
    const { store, logger } = this.#options;
    try {
      await store.update((tx) => {
        const node = tx.get("node", nodeId);
        if (node?.outage === undefined || !isHeld(node)) return;
        tx.update({ ...node, outage: { ...node.outage, isHeld: undefined } });
      });
    } catch (error) {
      logger.warn({ error, nodeId }, "could not release the tasks of a node; trying again");
    }
  }
}
