import { orAborted } from "../../helpers/promises.ts";
import { TaskAccessError } from "./task-access.ts";

/**
 * The barriers that synchronize volume copies so that all capture the same instant. A copy reaches
 * them in this order:
 *
 * - `sent`: it has sent what it can while the containers run.
 * - `ready`: it has sent what changed while it waited, and can pause them immediately.
 * - `paused`: its files do not change. When the last copy gets here, all show that instant.
 */
export type CopyBarrier = "sent" | "ready" | "paused";

export const COPY_BARRIERS: readonly CopyBarrier[] = ["sent", "ready", "paused"];

/** Lets a copy pass one barrier, and waits until it is at another. */
export interface AdvanceRequest {
  readonly storeId: string;
  readonly moment: string;
  readonly pass?: CopyBarrier | undefined;
  readonly until?: CopyBarrier | undefined;
}

interface Copy {
  readonly storeId: string;
  readonly moment?: string | undefined;
}

/** Holds the copies that a node sends at their barriers, until the leader lets them pass. */
export class CopyBarriers {
  readonly #waiting = new Map<string, () => void>();
  #nextArrival: PromiseWithResolvers<undefined> = Promise.withResolvers();

  /** Resolves when the copy may pass. */
  async wait(copy: Copy, barrier: CopyBarrier, signal: AbortSignal): Promise<void> {
    const key = keyOf(copy, barrier);
    const passed = new Promise<void>((resolve) => this.#waiting.set(key, resolve));
    this.#nextArrival.resolve(undefined);
    this.#nextArrival = Promise.withResolvers();
    await orInterrupted(passed, signal).finally(() => this.#waiting.delete(key));
  }

  /** Implements `VolumeCopies.advance`. The copy need not have started. */
  async advance({ pass, until, ...copy }: AdvanceRequest, signal: AbortSignal): Promise<void> {
    if (pass !== undefined) this.#waiting.get(keyOf(copy, pass))?.();
    while (until !== undefined && !this.#waiting.has(keyOf(copy, until))) {
      await orInterrupted(this.#nextArrival.promise, signal);
    }
  }
}

function keyOf({ storeId, moment = "" }: Copy, barrier: CopyBarrier): string {
  return `${storeId} ${moment} ${barrier}`;
}

function orInterrupted(work: Promise<void>, signal: AbortSignal): Promise<void> {
  return orAborted(work, signal).catch((cause: unknown) => {
    throw new TaskAccessError("unavailable", "the copy was interrupted", { cause });
  });
}
