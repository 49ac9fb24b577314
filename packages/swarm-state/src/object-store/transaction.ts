import { indexEntry } from "../core/table.ts";
import type { WriteSet } from "../core/write-set.ts";
import { isStoreError, StoreError } from "../core/errors.ts";
import { isPlain } from "../helpers/schema/schema.ts";
import { checkId, checkOptions, wrongArgument } from "./arguments.ts";
import { type Catalog, TOO_NEW } from "./catalog.ts";
import { NO_ENTRIES } from "./kind-rules.ts";
import { LEASE } from "./leases/keys.ts";
import { leaseRow, rowIdOf, winnerOf } from "./leases/records.ts";
import { leaseEnded, leaseIdOf } from "./leases/rules.ts";
import type { LeaseRef } from "./leases/types.ts";
import type { ReadSet } from "./read-set.ts";
import { type Put, Row, objectAfterPut } from "./row.ts";
import type { LeaseAttachment, WritePrecondition } from "./store.ts";
import { UNIQUE, uniqueRefusal } from "./unique-indexes.ts";
import { isArrayOrPlainObject } from "./values/fields.ts";
import type { ValidationOutcome, Validations } from "./values/validations.ts";
import type { Write } from "./values/write.ts";
import { type Rows, RowView } from "./view.ts";

/** The version of an object whose entry has no log index yet. */
const UNCOMMITTED = -1;

/** The record of one run of a transaction function. */
export interface Journal {
  readonly reads: ReadSet;
  readonly validations: Validations;
  /** Its writes, which can be replayed once their validation has finished. */
  readonly calls: ((tx: RowTransaction) => unknown)[];
  /** Number of writes whose validation result was available immediately. */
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
    // A value that this transaction is still validating cannot be the source of the input.
    const isPending = before !== undefined && this.#reads.isPending(before);
    const source = isPending ? this.#committed.tables.of(kind).get(id) : before;
    const isUnreadable = source?.failure !== undefined && source.shown !== source.stored;
    const stored = isUnreadable ? undefined : source?.shown.value;
    this.#write(kind, id, expected?.lease, { input, stored, patched: undefined });
  }

  patch(
    kind: string,
    id: string,
    fields: unknown,
    expected?: WritePrecondition & LeaseAttachment,
  ): void {
    this.#target(kind, id, versionOf(expected, ["version", "lease"]));
    if (!isPlain(fields) || !isArrayOrPlainObject(fields)) {
      throw wrongArgument("the fields", "a plain object", fields);
    }
    const stored = this.get(kind, id)?.value;
    if (stored === undefined) throw new StoreError("not-found", `${kind} ${id} does not exist`);
    if (!isPlain(stored)) {
      throw new StoreError("misuse", `${kind} ${id} has no fields to patch: use put`);
    }
    this.#write(kind, id, expected?.lease, { input: fields, stored, patched: Object.keys(fields) });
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

  #write(
    kind: string,
    id: string,
    leaseOption: LeaseAttachment["lease"],
    call: Pick<Write, "input" | "stored" | "patched">,
  ): void {
    const rules = this.#catalog.rulesOf(kind);
    const before = this.#writes.tables.of(kind).get(id);
    // An object keeps a newer format, because updated members must not migrate it again.
    const format = Math.max(rules.format, before?.stored.format ?? 0);
    const isNewer = format > rules.format;
    if (isNewer) this.#reads.object(kind, id);
    if (isNewer && before?.failure !== undefined) throw before.failure;
    const target = { kind, id, format, lease: this.#leaseAfterPut(kind, id, leaseOption) };
    const refusal = uniqueRefusal(this.#committed, kind, rules);
    if (refusal !== undefined) {
      this.#reads.object(UNIQUE, kind);
      throw refusal;
    }
    this.#dependOnFailure(kind, id, () => {
      const write = { ...call, rules, subject: `${kind} ${id}`, isNewer };
      const answer = this.#journal.validations.validate(write);
      this.#store(target, answer);
      this.#journal.calls.push((tx) =>
        tx.#dependOnFailure(kind, id, () => tx.#store(target, answer)),
      );
    });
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
   * Runs a write, and records a read of the object if it fails. A refusal may depend on the stored
   * object, which may be stale on this member.
   */
  #dependOnFailure(kind: string, id: string, write: () => void): void {
    try {
      write();
    } catch (error) {
      const code = isStoreError(error) ? error.code : undefined;
      if (code === "unreadable" || code === "misuse") this.#reads.object(kind, id);
      throw error;
    }
  }

  #store(target: Omit<Put, "value">, { take }: ValidationOutcome): void {
    const { kind, id } = target;
    const rules = this.#catalog.rulesOf(kind);
    const before = this.#writes.tables.of(kind).get(id);
    if (take === undefined) this.#reads.addPending(kind, id);
    else this.#journal.answered += 1;
    const value = take?.();
    const object = objectAfterPut({ ...target, value }, before, UNCOMMITTED, this.nowMs);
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
      const table = this.#writes.tables.of(kind);
      // An object that this program cannot read may have the key.
      const failure = table.get(table.keyed(...TOO_NEW).after("") ?? "")?.failure;
      if (failure !== undefined) throw failure;
      const other = table.keyed(index, key).after("");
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
