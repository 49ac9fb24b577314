import { WriteSet } from "../core/write-set.ts";
import { StoreError } from "../core/errors.ts";
import { publishBreaking } from "./breaking-formats.ts";
import type { Catalog } from "./catalog.ts";
import { slotOfEntry, slotOfKind, slotOfObject } from "./conflicts.ts";
import type { Change, Entry } from "./formats.ts";
import { OBJECTS_MAX, RUNS_WITHOUT_PROGRESS_MAX } from "./limits.ts";
import { ReadSet } from "./read-set.ts";
import type { Row } from "./row.ts";
import { type Journal, RowTransaction } from "./transaction.ts";
import { publishUnique, UNIQUE } from "./unique-indexes.ts";
import { Validations } from "./values/validations.ts";
import type { Rows } from "./view.ts";

/** The function of a transaction. */
export type TransactionFunction<T> = (tx: RowTransaction) => T;

/** One call of the user's function. */
export interface TransactionRun<T> {
  /** The resulting log entry. It has no changes if the function threw. */
  readonly entry: Entry;
  readonly outcome: { readonly result: T } | { readonly error: unknown };
  /** Set while schemas are running. After `answered`, call `resume` if the entry is current. */
  readonly paused?: {
    readonly answered: Promise<unknown>;
    readonly resume: () => TransactionRun<T>;
  };
}

/** The inputs of a transaction run. */
export interface RunSetup extends Pick<Entry, "attempt" | "nowMs"> {
  readonly catalog: Catalog;
  readonly committed: Rows;
}

/**
 * Runs `write` against the committed state without changing it. After asynchronous validation
 * finishes, only its writes are replayed, because it may have generated IDs. The function itself
 * reruns if it needs a validation result: to read its own write, or to catch an error.
 */
export function runTransaction<T>(
  write: TransactionFunction<T>,
  setup: RunSetup,
): TransactionRun<T> {
  const validations = new Validations();
  let mostAnswered = -1;
  let stalls = 0;
  const start = (): TransactionRun<T> => {
    const journal: Journal = { reads: new ReadSet(), validations, calls: [], answered: 0 };
    const run = runOnce(write, setup, journal);
    if (validations.running.length === 0) return run;
    if (journal.answered <= mostAnswered) stalls += 1;
    mostAnswered = Math.max(mostAnswered, journal.answered);
    const resume = (): TransactionRun<T> => {
      const repeated = repeatWrites(setup, journal);
      if ("error" in repeated.outcome) {
        return stalls < RUNS_WITHOUT_PROGRESS_MAX
          ? start()
          : { entry: repeated.entry, outcome: repeated.outcome };
      }
      const changes = "error" in run.outcome ? [] : repeated.entry.changes;
      return { entry: { ...repeated.entry, changes }, outcome: run.outcome };
    };
    return { ...run, paused: { answered: Promise.all(validations.running.splice(0)), resume } };
  };
  return start();
}

function repeatWrites(setup: RunSetup, journal: Journal): TransactionRun<void> {
  journal.reads.clearPending();
  const write: TransactionFunction<void> = (tx) => {
    for (const call of journal.calls) call(tx);
    if (!journal.reads.isInterrupted) return;
    throw new StoreError(
      "misuse",
      "with an asynchronous schema, a transaction that reads its own writes must write the same in each run. Nothing was written. Use tx.nowMs, and create random values before update()",
    );
  };
  return runOnce(write, setup, { ...journal, calls: [] });
}

function runOnce<T>(
  write: TransactionFunction<T>,
  setup: RunSetup,
  journal: Journal,
): TransactionRun<T> {
  const writes = new WriteSet(setup.committed.tables, ({ kind, id }) => `${kind}/${id}`);
  try {
    const result = writes.run(write, new RowTransaction(setup, writes, journal));
    if (writes.changes.some(({ type }) => type === "create")) checkObjectLimit(setup.committed);
    return { entry: entryOf(writes.changes, journal.reads, setup), outcome: { result } };
  } catch (error) {
    // An interrupted transaction keeps its slots, and so its position in the queue.
    const intended = journal.reads.isInterrupted ? writes.changes : [];
    return {
      entry: { ...entryOf(intended, journal.reads, setup), changes: [] },
      outcome: { error },
    };
  }
}

function entryOf(written: WriteSet<Row>["changes"], reads: ReadSet, setup: RunSetup): Entry {
  const { catalog, committed, attempt, nowMs } = setup;
  const slots = new Set<number>();
  const kinds: string[] = [];
  const changes = written.map(({ type, object }): Change => {
    const { kind, id, format, value, lease } = object.stored;
    const before = committed.tables.of(kind).get(id);
    const slot = slotOfObject(kind, id);
    slots.add(slotOfKind(kind)).add(slot);
    for (const entry of [...(before?.entries ?? []), ...object.entries]) {
      slots.add(slotOfEntry(kind, entry));
    }
    if (type === "delete") return { kind, id };
    // Even a write that reads nothing must notice that the object has got a newer format.
    if (!reads.slots.has(slot)) reads.searched.add(slot);
    if (!kinds.includes(kind)) kinds.push(kind);
    const put = { kind, id, format, value };
    return lease === before?.stored.lease ? put : { ...put, lease: lease ?? null };
  });
  for (const kind of kinds) {
    const rules = catalog.rulesOf(kind);
    changes.unshift(...publishBreaking(committed, kind, rules));
    const slot = slotOfObject(UNIQUE, kind);
    reads.searched.add(slot);
    for (const change of publishUnique(committed, kind, rules)) {
      changes.push(change);
      slots.add(slot);
    }
  }
  return {
    base: committed.index,
    layout: catalog.layout,
    attempt,
    nowMs,
    reads: [...reads.slots],
    searched: [...reads.searched],
    writes: [...slots],
    changes,
  };
}

function checkObjectLimit({ tables }: Rows): void {
  const count = tables.kinds().reduce((sum, kind) => sum + tables.of(kind).count(), 0);
  if (count >= OBJECTS_MAX) {
    throw new StoreError("too-large", `the store is full with ${count} objects; delete some`);
  }
}
