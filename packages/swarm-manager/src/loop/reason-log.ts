import type { Reason } from "../planner/planner.ts";
import { EXPLAINED_OBJECTS_MAX, REASONS_PER_OBJECT_MAX } from "./limits.ts";

/** The latest reasons per object. Limits the number of objects and of reasons. */
export class ReasonLog {
  readonly #byObject = new Map<string, readonly Reason[]>();

  add(reason: Reason): void {
    const known = this.#byObject.get(reason.objectId) ?? [];
    const last = known.at(-1);
    const repeats = last?.text === reason.text && last.planner === reason.planner;
    const kept = repeats ? known.slice(0, -1) : known.slice(1 - REASONS_PER_OBJECT_MAX);
    this.#byObject.delete(reason.objectId);
    this.#byObject.set(reason.objectId, [...kept, reason]);
    if (this.#byObject.size <= EXPLAINED_OBJECTS_MAX) return;
    // Evict in bulk, because finding the first key of a `Map` is slow after many deletions.
    for (const oldest of this.#byObject.keys()) {
      this.#byObject.delete(oldest);
      if (this.#byObject.size <= 0.9 * EXPLAINED_OBJECTS_MAX) return;
    }
  }

  /** Returns the reasons for an object, newest last. */
  of(objectId: string): readonly Reason[] {
    return this.#byObject.get(objectId) ?? [];
  }

  forget(objectId: string): void {
    this.#byObject.delete(objectId);
  }
}
