import { indexEntry } from "../core/table.ts";
import { Writes } from "../core/writes.ts";
import { StoreError } from "../errors.ts";
import { SHORT_TEXT_MAX } from "../limits.ts";
import { isPlain } from "../schema/schema.ts";
import { checkOptions, checkText, wrongArgument } from "./arguments.ts";
import type { Catalog } from "./catalog.ts";
import { slotOfEntry, slotOfKind, slotOfObject } from "./conflicts.ts";
import type { Entry } from "./formats.ts";
import { OBJECTS_MAX } from "./limits.ts";
import { Row, written } from "./row.ts";
import type { Expected } from "./store.ts";
import { type ReadRecorder, type Rows, RowView } from "./view.ts";

/** The version of an object whose entry has no log index yet. */
const UNCOMMITTED = -1;

/** One call of the user's function. */
export interface Run<T> {
  /** It has no changes if the function threw. */
  readonly entry: Entry;
  readonly outcome: { readonly result: T } | { readonly error: unknown };
}

/** What a transaction starts with. */
export interface RunSetup extends Pick<Entry, "attempt" | "nowMs"> {
  readonly catalog: Catalog;
  readonly committed: Rows;
}

/** Calls `write` on the committed state, which stays unchanged. */
export function runTransaction<T>(write: (tx: RowTransaction) => T, setup: RunSetup): Run<T> {
  const { catalog, committed, attempt, nowMs } = setup;
  const writes = new Writes(committed.tables, ({ kind, id }) => `${kind}/${id}`);
  const reads = new Reads();
  let outcome: Run<T>["outcome"];
  try {
    outcome = { result: writes.run(write, new RowTransaction(setup, writes, reads)) };
    if (writes.changes.some(({ type }) => type === "create")) checkRoom(committed);
  } catch (error) {
    outcome = { error };
  }
  const slots = new Set<number>();
  const changes = ("error" in outcome ? [] : writes.changes).map(({ type, object }) => {
    const { kind, id, format, value } = object.stored;
    const before = committed.tables.of(kind).get(id)?.entries ?? [];
    slots.add(slotOfKind(kind)).add(slotOfObject(kind, id));
    for (const entry of [...before, ...object.entries]) slots.add(slotOfEntry(kind, entry));
    return type === "delete" ? { kind, id } : { kind, id, format, value };
  });
  const entry = {
    base: committed.index,
    layout: catalog.layout,
    attempt,
    nowMs,
    reads: [...reads.slots],
    searched: [...reads.searched],
    writes: [...slots],
    changes,
  };
  return { entry, outcome };
}

function checkRoom({ tables }: Rows): void {
  const count = tables.kinds().reduce((sum, kind) => sum + tables.of(kind).count(), 0);
  if (count >= OBJECTS_MAX)
    throw new StoreError("too-large", `the store is full with ${count} objects; delete some`);
}

class Reads implements ReadRecorder {
  readonly slots = new Set<number>();
  readonly searched = new Set<number>();

  object(kind: string, id: string): void {
    this.slots.add(slotOfObject(kind, id));
  }

  kind(kind: string): void {
    this.slots.add(slotOfKind(kind));
  }

  key(kind: string, index: string, key: string): void {
    this.slots.add(slotOfEntry(kind, indexEntry(index, key)));
    this.searched.add(slotOfKind(kind));
  }
}

/** Implements `ObjectTransaction`. */
export class RowTransaction extends RowView {
  readonly nowMs: number;
  readonly #catalog: Catalog;
  readonly #writes: Writes<Row>;
  readonly #reads: ReadRecorder;

  constructor({ catalog, committed, nowMs }: RunSetup, writes: Writes<Row>, reads: ReadRecorder) {
    super(catalog, { tables: writes.tables, index: committed.index }, reads);
    this.nowMs = nowMs;
    this.#catalog = catalog;
    this.#writes = writes;
    this.#reads = reads;
  }

  create(kind: string, id: string, input: unknown): void {
    this.#target(kind, id, undefined);
    this.#reads.object(kind, id);
    this.#writes.assertAbsent({ kind, id });
    this.put(kind, id, input);
  }

  put(kind: string, id: string, input: unknown, expected?: Expected): void {
    const before = this.#target(kind, id, expected);
    const rules = this.#catalog.rulesOf(kind);
    const subject = `${kind} ${id}`;
    const value = rules.parse(subject, input);
    const object = written(
      { kind, id, format: rules.format, value },
      before,
      UNCOMMITTED,
      this.nowMs,
    );
    const row = new Row(object, object, rules.entriesOf(subject, value));
    // The entry names the keys that the object loses. Without indexes, it does not matter what the object was.
    if (rules.indexNames.length > 0) this.#reads.object(kind, id);
    for (const index of rules.unique) this.#checkUnique(index, row, before);
    this.#writes.put(before === undefined ? "create" : "update", row);
  }

  delete(kind: string, id: string, expected?: Expected): boolean {
    const before = this.#target(kind, id, expected);
    this.#reads.object(kind, id);
    if (before !== undefined) this.#writes.delete(before);
    return before !== undefined;
  }

  /** Checks the arguments and the condition of a write. Returns the object before it. */
  #target(kind: string, id: string, expected: Expected | undefined): Row | undefined {
    this.#writes.assertOpen();
    this.#catalog.rulesOf(kind);
    checkText("an id", id);
    if (id === "" || id.length > SHORT_TEXT_MAX)
      throw new StoreError(
        "invalid-object",
        `an id has 1 to ${SHORT_TEXT_MAX} UTF-16 code units, not ${id.length}`,
      );
    const version = versionOf(expected);
    if (version !== undefined) {
      this.#reads.object(kind, id);
      this.#writes.assertVersion({ kind, id, version });
    }
    return this.#writes.tables.of(kind).get(id);
  }

  /** Only new keys are checked, so objects that shared a key before the index was unique can still be written. */
  #checkUnique(index: string, { kind, entries }: Row, before: Row | undefined): void {
    const prefix = indexEntry(index, "");
    const kept = new Set(before?.entries);
    for (const entry of entries) {
      if (!entry.startsWith(prefix) || kept.has(entry)) continue;
      const key = entry.slice(prefix.length);
      // Throws while the keys of any object are unknown. The write that repairs such an object must pass.
      if (before?.failure === undefined) this.countBy(kind, index, key);
      else this.#reads.key(kind, index, key);
      const other = this.#writes.tables.of(kind).keyed(index, key).after("");
      if (other !== undefined)
        throw new StoreError("exists", `${kind} ${other} already has the ${index} ${key}`);
    }
  }
}

/** An object that was read is a valid condition too. One with only other fields is a misspelt condition. */
function versionOf(expected: unknown = {}): number | undefined {
  if (!isPlain(expected)) throw wrongArgument("a condition", "{ version }", expected);
  if (!("version" in expected)) checkOptions(expected, ["version"]);
  const { version } = expected;
  if (version === undefined || (typeof version === "number" && Number.isSafeInteger(version)))
    return version;
  throw wrongArgument("version", "an integer", version);
}
