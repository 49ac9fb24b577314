import { indexEntry } from "../core/table.ts";
import type { WriteSet } from "../core/write-set.ts";
import { isStoreError, StoreError } from "../errors.ts";
import { isPlain } from "../schema/schema.ts";
import { checkId, checkOptions, wrongArgument } from "./arguments.ts";
import type { Catalog } from "./catalog.ts";
import { NO_ENTRIES } from "./kind-rules.ts";
import { LEASE } from "./leases/keys.ts";
import { leaseRow, rowIdOf, winnerOf } from "./leases/records.ts";
import { leaseEnded, leaseIdOf } from "./leases/rules.ts";
import type { LeaseRef } from "./leases/types.ts";
import type { ReadSet } from "./read-set.ts";
import type { RewriteSource } from "./rewrite.ts";
import { type Put, Row, objectAfterPut } from "./row.ts";
import type { LeaseAttachment, WritePrecondition } from "./store.ts";
import { UNIQUE, uniqueRefusal } from "./unique-indexes.ts";
import type { ValidationOutcome, Validations } from "./validations.ts";
import { type Rows, RowView } from "./view.ts";

/** The version of an object whose entry has no log index yet. */
const UNCOMMITTED = -1;

/** The record of one run of a transaction function. */
export interface Journal {
  readonly reads: ReadSet;
  readonly validations: Validations;
  /** Its writes, which can be replayed once their validation has finished. */
  readonly calls: ((tx: RowTransaction) => unknown)[];
  /** Number of `put` calls whose validation result was available immediately. */
  answered: number;
}

/** Implements `ObjectTransaction`. */
export class RowTransaction extends RowView {
  readonly nowMs: number;
  readonly #catalog: Catalog;
  readonly #writes: WriteSet<Row>;
  readonly #committed: Rows;
  readonly #journal: Journal;
  readonly #reads: ReadSet;

  constructor(
    { catalog, committed, nowMs }: { catalog: Catalog; committed: Rows; nowMs: number },
    writes: WriteSet<Row>,
    journal: Journal,
  ) {
    super(catalog, { tables: writes.tables, index: committed.index }, journal.reads);
    this.nowMs = nowMs;
    this.#catalog = catalog;
    this.#writes = writes;
    this.#committed = committed;
    this.#journal = journal;
    this.#reads = journal.reads;
  }

  create(kind: string, id: string, input: unknown, options: LeaseAttachment = {}): void {
    checkOptions(options, ["lease"]);
    this.#target(kind, id, undefined);
    this.#reads.object(kind, id);
    this.#writes.assertAbsent({ kind, id });
    this.put(kind, id, input, options);
  }

  put(
    kind: string,
    id: string,
    input: unknown,
    expected?: WritePrecondition & LeaseAttachment,
  ): void {
    const before = this.#target(kind, id, versionOf(expected, ["version", "lease"]));
    const target = { kind, id, lease: this.#leaseAfterPut(kind, id, expected?.lease) };
    const rules = this.#catalog.rulesOf(kind);
    const subject = `${kind} ${id}`;
    const refusal = uniqueRefusal(this.#committed, kind, rules);
    if (refusal !== undefined) {
      this.#reads.object(UNIQUE, kind);
      throw refusal;
    }
    const source = this.#sourceOf(kind, before, expected);
    this.#dependOnFailure(kind, id, () => {
      if (before !== undefined) rules.checkFormat(subject, before.stored.format);
      const answer = this.#journal.validations.validate({ rules, subject, input, source });
      this.#store(target, answer);
      this.#journal.calls.push((tx) =>
        tx.#dependOnFailure(kind, id, () => tx.#store(target, answer)),
      );
    });
  }

  delete(kind: string, id: string, expected?: WritePrecondition): boolean {
    const before = this.#target(kind, id, versionOf(expected, ["version"]));
    this.#reads.object(kind, id);
    if (before !== undefined) this.#writes.delete(before);
    this.#journal.calls.push((tx) => tx.delete(kind, id));
    return before !== undefined;
  }

  assertLease(lease: LeaseRef): void {
    const id = leaseIdOf(lease);
    this.#reads.object(LEASE, rowIdOf(id));
    if (leaseRow(this.#committed, id) === undefined) throw leaseEnded(id);
  }

  /** Checks the `lease` option of a write, and returns it as `Put.lease`. */
  #leaseAfterPut(kind: string, id: string, option: LeaseAttachment["lease"]): Put["lease"] {
    const lease = option === undefined || option === null ? option : leaseIdOf(option);
    if (typeof lease === "number") this.assertLease(lease);
    // The entry names the lease only if it differs from the stored one.
    if (lease !== undefined) this.#reads.object(kind, id);
    const stored = this.#committed.tables.of(kind).get(id)?.stored;
    const winner = stored && winnerOf(this.#committed, stored);
    if (winner === undefined || winner === lease) return lease;
    this.#reads.object(kind, id);
    throw new StoreError(
      "misuse",
      `${kind} ${id} belongs to the winner of its election. Nothing was written. Pass its lock, lease ${winner}, as { lease }`,
    );
  }

  /**
   * Runs a write, and records a read of the object if it fails. A refusal to drop newer data
   * depends on the stored object, which may be stale on this member.
   */
  #dependOnFailure(kind: string, id: string, write: () => void): void {
    try {
      write();
    } catch (error) {
      if (isStoreError(error) && error.code === "unreadable") this.#reads.object(kind, id);
      throw error;
    }
  }

  #sourceOf(
    kind: string,
    before: Row | undefined,
    expected: WritePrecondition | undefined,
  ): RewriteSource | undefined {
    let row = before ?? this.#reads.lastOf(kind);
    if (row !== undefined && this.#reads.isPending(row)) {
      row = this.#committed.tables.of(kind).get(row.id);
    }
    if (row === undefined || (row.failure !== undefined && row.shown !== row.stored)) {
      return undefined;
    }
    const wasRead = this.#reads.rows.has(row) || expected?.version !== undefined;
    return { value: row.shown.value, isReplaced: before !== undefined, wasRead };
  }

  #store(
    { kind, id, lease }: Pick<Put, "kind" | "id" | "lease">,
    { take }: ValidationOutcome,
  ): void {
    const rules = this.#catalog.rulesOf(kind);
    const before = this.#writes.tables.of(kind).get(id);
    if (take === undefined) this.#reads.addPending(kind, id);
    else this.#journal.answered += 1;
    const value = take?.();
    const object = objectAfterPut(
      { kind, id, format: rules.format, value, lease },
      before,
      UNCOMMITTED,
      this.nowMs,
    );
    const entries = take === undefined ? NO_ENTRIES : rules.entriesOf(`${kind} ${id}`, value);
    const row = new Row(object, object, entries);
    // The log entry lists the index keys that the object loses, so the write depends on the
    // previous object. Without indexes, it does not.
    if (rules.indexNames.length > 0) this.#reads.object(kind, id);
    // While validations are running, some keys are unknown. Uniqueness is then checked when the
    // writes are replayed.
    if (this.#journal.validations.running.length === 0) {
      for (const index of rules.unique) this.#checkUnique(index, row, before);
    }
    this.#writes.put(before === undefined ? "create" : "update", row);
  }

  /** Checks the arguments and the condition of a write. Returns the object before it. */
  #target(kind: string, id: string, version: number | undefined): Row | undefined {
    this.#writes.assertOpen();
    this.#catalog.rulesOf(kind);
    checkId("an id", id);
    if (version !== undefined) {
      this.#reads.object(kind, id);
      this.#writes.assertVersion({ kind, id, version });
    }
    return this.#writes.tables.of(kind).get(id);
  }

  /**
   * Enforces a unique index. Only new keys are checked, so objects that shared a key before the
   * index was unique can still be written.
   */
  #checkUnique(index: string, { kind, entries }: Row, before: Row | undefined): void {
    const prefix = indexEntry(index, "");
    const kept = new Set(before?.entries);
    for (const entry of entries) {
      if (!entry.startsWith(prefix) || kept.has(entry)) continue;
      const key = entry.slice(prefix.length);
      // Throws while the keys of any object are unknown. The write that repairs such an object must
      // pass.
      if (before?.failure === undefined) this.countBy(kind, index, key);
      else this.#reads.key(kind, index, key);
      const other = this.#writes.tables.of(kind).keyed(index, key).after("");
      if (other !== undefined) {
        throw new StoreError("exists", `${kind} ${other} already has the ${index} ${key}`);
      }
    }
  }
}

/**
 * Extracts the expected version from a condition. An object that was read is a valid condition too;
 * one with only other fields is treated as misspelt.
 */
function versionOf(expected: unknown, names: readonly string[]): number | undefined {
  if (expected === undefined) return undefined;
  if (!isPlain(expected)) throw wrongArgument("a condition", "{ version }", expected);
  if (!("version" in expected)) checkOptions(expected, names);
  const { version } = expected;
  if (version === undefined || (typeof version === "number" && Number.isSafeInteger(version))) {
    return version;
  }
  throw wrongArgument("version", "an integer", version);
}
