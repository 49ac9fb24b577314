import { type Catalog, UNINDEXED, unreadableRow } from "./catalog.ts";
import { slotOfObject } from "./conflicts.ts";
import { encodeEntry } from "./formats.ts";
import { type KindRules, varyingMigration } from "./kind-rules.ts";
import type { LogCall } from "./log-call.ts";
import { compareSamples, migratedRows } from "./migration-samples.ts";
import type { Put } from "./row.ts";
import type { ObjectState } from "./state.ts";
import { publishUnique, unpublishedIndexes } from "./unique-indexes.ts";

/** Compares this program with what other members have published, and publishes what is missing. */
export class ReleaseCheck {
  readonly #catalog: Catalog;
  readonly #state: ObjectState;
  /** `ObjectState.migrationChanges` when all samples were last found published. */
  #checkedAt = 0;
  #publishing: Promise<unknown> | undefined;

  constructor(catalog: Catalog, state: ObjectState) {
    this.#catalog = catalog;
    this.#state = state;
  }

  /** Compares, and returns whether {@link run} has something to publish. */
  isDue(): boolean {
    return this.#sampleChanges().length + this.#uniqueChanges().length > 0;
  }

  /**
   * Publishes this program's missing migration samples and unique indexes. They only serve
   * warnings, so a failure is left to the next call.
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
      this.#publishing = published;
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
    const result = "another value than on another member, or at an earlier start";
    const failure = rules.warnings.warnOrRefuse(
      varyingMigration(`${kind} ${differing.id}`, result),
    );
    if (failure === undefined) return [];
    rules.migrationFailure = failure;
    for (const row of migratedRows(this.#state.tables.of(kind))) {
      this.#state.replace(row, unreadableRow(row.stored, failure));
    }
    return [];
  }

  /** Resolves to false after a conflict. */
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
    } catch {
      return true;
    }
  }
}
