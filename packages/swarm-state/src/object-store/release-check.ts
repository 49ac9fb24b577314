import { isStoreError, StoreError } from "../errors.ts";
import { type Catalog, UNINDEXED, unreadableRow } from "./catalog.ts";
import { slotOfObject } from "./conflicts.ts";
import { encodeEntry } from "./formats.ts";
import { type KindRules, nondeterminismError } from "./kind-rules.ts";
import type { LogCall } from "./log-call.ts";
import { compareSamples, migratedRows } from "./migration-samples.ts";
import type { Put } from "./row.ts";
import type { ObjectState } from "./state.ts";
import { publishUnique, unpublishedIndexes } from "./unique-indexes.ts";

/** Compares this program with what other members have published, and publishes what is missing. */
export class ReleaseCheck {
  readonly #catalog: Catalog;
  readonly #state: ObjectState;
  readonly #report: (error: unknown) => void;
  /** `ObjectState.migrationChanges` when all samples were last found published. */
  #checkedAt = 0;
  #publishing: Promise<unknown> | undefined;

  constructor(catalog: Catalog, state: ObjectState, report: (error: unknown) => void) {
    this.#catalog = catalog;
    this.#state = state;
    this.#report = report;
  }

  /** Compares, and returns whether {@link run} has something to publish. */
  isDue(): boolean {
    return this.#sampleChanges().length + this.#uniqueChanges().length > 0;
  }

  /**
   * Publishes this program's missing migration samples and unique indexes. Throws StoreError
   * `unavailable`.
   */
  async run(call: LogCall): Promise<void> {
    for (;;) {
      if (this.#publishing !== undefined) {
        await call.waitFor(this.#publishing);
        continue;
      }
      const changes = [...this.#sampleChanges(), ...this.#uniqueChanges()];
      if (changes.length === 0) return;
      const published = this.#publish(changes, call).finally(() => (this.#publishing = undefined));
      this.#publishing = published.catch(() => undefined);
      if (await published) return;
    }
  }

  #sampleChanges(): Put[] {
    if (this.#checkedAt === this.#state.migrationChanges) return [];
    const changes = this.#catalog.kinds.flatMap(([kind, rules]) => this.#compare(kind, rules));
    if (changes.length === 0) this.#checkedAt = this.#state.migrationChanges;
    return changes;
  }

  #uniqueChanges(): Put[] {
    const state = this.#state;
    const changes = [];
    for (const [kind, rules] of this.#catalog.kinds) {
      if (unpublishedIndexes(state, kind, rules).length === 0) continue;
      const table = state.tables.of(kind);
      // The first `put` publishes without an extra entry. A broken release must not block others.
      if (table.count() === 0 || table.countKeyed(...UNINDEXED) > 0) continue;
      changes.push(...publishUnique(state, kind, rules));
    }
    return changes;
  }

  #compare(kind: string, rules: KindRules): Put[] {
    const { differing, change } = compareSamples(this.#state, kind, rules);
    if (differing === undefined) return change === undefined ? [] : [change];
    const failure = nondeterminismError(
      `${kind} ${differing.id}`,
      "another value than on another member, or at an earlier start",
    );
    rules.migrationFailure = failure;
    for (const row of migratedRows(this.#state.tables.of(kind))) {
      this.#state.replace(row, unreadableRow(row.stored, failure));
    }
    this.#report(failure);
    return [];
  }

  async #publish(changes: readonly Put[], call: LogCall): Promise<boolean> {
    const slots = changes.map(({ kind, id }) => slotOfObject(kind, id));
    const readWriteSet = {
      base: this.#state.index,
      layout: this.#catalog.layout,
      reads: slots,
      searched: [],
      writes: slots,
    };
    try {
      return (
        (await call.submit(encodeEntry({ ...readWriteSet, attempt: 1, nowMs: 0, changes }))) !==
        undefined
      );
    } catch (cause) {
      if (!isStoreError(cause) || cause.code !== "unknown-outcome") throw cause;
      throw new StoreError(
        "unavailable",
        "this member could not compare its kinds with those of the others. No object has changed; a retry is safe, here or on another member",
        { cause },
      );
    }
  }
}
