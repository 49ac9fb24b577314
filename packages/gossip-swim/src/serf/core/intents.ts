import type { Intent } from "./messages.ts";
import { intentRetentionMs, intentsMax } from "./limits.ts";

/**
 * Join and leave intents of unknown nodes: gossip may deliver a leave intent before the member
 * itself. Keeps the latest one per node.
 */
export class Intents {
  readonly #byName = new Map<string, { readonly intent: Intent; readonly heardMs: number }>();

  /**
   * Stores an intent. Returns false if it is outdated or the buffer is full. Intents that are not
   * stored must not be forwarded, or they would circulate forever.
   */
  put(intent: Intent, nowMs: number): boolean {
    this.#forget(nowMs);
    const known = this.#byName.get(intent.name);
    if (known === undefined && this.#byName.size >= intentsMax) return false;
    if (known !== undefined && known.intent.time >= intent.time) return false;
    this.#byName.delete(intent.name);
    this.#byName.set(intent.name, { intent, heardMs: nowMs });
    return true;
  }

  /** Removes and returns the intent of a node that just became a member. */
  take(name: string, nowMs: number): Intent | undefined {
    this.#forget(nowMs);
    const known = this.#byName.get(name);
    this.#byName.delete(name);
    return known?.intent;
  }

  /** Drops expired intents. Maps preserve insertion order, so the oldest come first. */
  #forget(nowMs: number): void {
    for (const [name, { heardMs }] of this.#byName) {
      if (nowMs - heardMs < intentRetentionMs) return;
      this.#byName.delete(name);
    }
  }
}
