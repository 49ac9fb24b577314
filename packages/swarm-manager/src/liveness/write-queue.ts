import type { SwarmStore, Transaction } from "@waggle/swarm-state";
import type { Clock } from "../clock.ts";
import { writeWithSplitting } from "../internal/write-with-splitting.ts";
import type { Logger } from "../logger.ts";
import { NODES_PER_TRANSACTION_MAX } from "./limits.ts";

/** Delay before a failed write is tried again. */
const WRITE_RETRY_DELAY_MS = 500;

interface WriteQueueOptions {
  readonly store: SwarmStore;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly isLeading: () => boolean;
  readonly write: (tx: Transaction, nodeIds: readonly string[]) => void;
}

/**
 * Nodes whose stored state is outdated. Those that are added during one transaction are written
 * together in the next.
 */
export class WriteQueue {
  readonly #options: WriteQueueOptions;
  readonly #nodeIds = new Set<string>();
  #cancelRetry: (() => void) | undefined;
  #isWriting = false;

  constructor(options: WriteQueueOptions) {
    this.#options = options;
  }

  add(nodeId: string): void {
    this.#nodeIds.add(nodeId);
    void this.#flush();
  }

  clear(): void {
    this.#cancelRetry?.();
    this.#nodeIds.clear();
  }

  async #flush(): Promise<void> {
    const { store, clock, logger, isLeading, write } = this.#options;
    if (this.#isWriting) return;
    this.#isWriting = true;
    this.#cancelRetry?.();
    while (isLeading() && this.#nodeIds.size > 0) {
      const nodeIds = [...this.#nodeIds].slice(0, NODES_PER_TRANSACTION_MAX);
      for (const id of nodeIds) this.#nodeIds.delete(id);
      try {
        await writeWithSplitting(nodeIds, (part) => store.update((tx) => write(tx, part)));
      } catch (error) {
        if (!isLeading()) break;
        for (const id of nodeIds) this.#nodeIds.add(id);
        const fields = { error, nodes: nodeIds.length };
        logger.warn(fields, "could not store the states of nodes; trying again");
        this.#cancelRetry = clock.setTimer(WRITE_RETRY_DELAY_MS, () => void this.#flush());
        break;
      }
    }
    this.#isWriting = false;
  }
}
