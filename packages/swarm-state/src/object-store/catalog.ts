import { describeValue, messageOf } from "../helpers/values.ts";
import { indexEntry } from "../core/table.ts";
import { StoreError } from "../core/errors.ts";
import { isPlain } from "../helpers/schema/schema.ts";
import { hashOf } from "./conflicts.ts";
import { KindRules, NO_ENTRIES } from "./kind-rules.ts";
import type { Kinds, StoredObject } from "./kinds.ts";
import { Row } from "./row.ts";
import { runSteps, type Steps } from "./steps.ts";
import { type WarningPolicy, Warnings } from "./warnings.ts";

const NAME = /^[a-z][\w.-]{0,63}$/i;
const FIELDS = ["schema", "indexes", "unique", "migrations", "retired", "toInput"];

/**
 * An internal kind. Each object's ID is the name of an application kind, and its value is a list of
 * formats; see `breaking-formats.ts`. Snapshots are sorted by kind, so it precedes the objects.
 */
export const BREAKING = "$breaking";

/** The index and key of the objects whose real keys are unknown. No user's index has this name. */
export const UNINDEXED = ["", "unindexed"] as const;

/** Likewise for the objects of a newer format that this program cannot read. Indexes omit them. */
export const TOO_NEW = ["", "too-new"] as const;

/** The reserved index and key of the objects that this program has migrated. */
export const MIGRATED = ["", "migrated"] as const;
const MIGRATED_ENTRY = indexEntry(...MIGRATED);

/**
 * The kinds that this program knows. Other members may run another release of it, with other kinds.
 */
export class Catalog {
  /**
   * A hash of the kinds, formats, indexes and unique indexes. Equal on members that define the same
   * ones.
   */
  readonly layout: number;
  readonly kinds: readonly (readonly [name: string, rules: KindRules])[];
  /** Placeholder rows whose asynchronous validation is still running. `PendingRows` takes them. */
  readonly pending: { readonly row: Row; readonly ready: Promise<Row> }[] = [];
  readonly #rules = new Map<string, KindRules>();
  readonly #isStrict: boolean;

  constructor(kinds: Kinds, policy: WarningPolicy) {
    this.#isStrict = policy.isStrict;
    if (!isPlain(kinds)) {
      throw new StoreError("misuse", `kinds must be an object, not ${describeValue(kinds)}`);
    }
    for (const [name, kind] of Object.entries(kinds)) {
      const problem = findKindError(name, kind);
      if (problem !== undefined) throw new StoreError("misuse", `kind ${name}: ${problem}`);
      this.#rules.set(name, new KindRules(kind, new Warnings(policy)));
    }
    this.kinds = [...this.#rules];
    const lines = Array.from(this.#rules, ([name, rules]) =>
      [
        name,
        rules.format,
        ...rules.indexNames,
        ...rules.unique.map((index) => `!${index}`).sort(),
      ].join(),
    );
    this.layout = hashOf(lines.sort().join("\n"));
  }

  knows(kind: string): boolean {
    return this.#rules.has(kind);
  }

  rulesOf(kind: string): KindRules {
    const rules = this.#rules.get(kind);
    if (rules !== undefined) return rules;
    const given = typeof kind === "string" ? kind : describeValue(kind);
    throw new StoreError(
      "misuse",
      `${given} is not a kind; the store has ${[...this.#rules.keys()].join(", ")}`,
    );
  }

  /**
   * Migrates and indexes a committed object. It never throws: a bug in this program must not stop
   * the log.
   */
  rowOf(stored: StoredObject): Row {
    if (stored.kind === BREAKING) {
      const known = this.#rules.get(stored.id)?.breakingFormats;
      for (const format of stored.value as readonly number[]) known?.add(format);
    }
    const rules = this.#rules.get(stored.kind);
    if (rules === undefined) return new Row(stored, stored, NO_ENTRIES);
    if (stored.format === rules.format) return indexedRow(rules, stored, stored);
    const migrated = runSteps(
      stored.format < rules.format ? migratedRow(rules, stored) : this.#newerRow(rules, stored),
    );
    if (migrated instanceof Row) return migrated;
    let current = unreadableRow(
      stored,
      `${stored.kind} ${stored.id}: the schema is still checking its format; read() waits for that`,
    );
    // Events keep this object, so it must show the later value.
    const shown = {
      ...stored,
      get value(): unknown {
        return current.shown.value;
      },
    };
    const row = new Row(stored, shown, current.entries, current.failure);
    this.pending.push({ row, ready: migrated.then((ready) => (current = ready)) });
    return row;
  }

  /** Whether watches omit a row: it has a newer format, which this program cannot read. */
  isOmitted({ stored, shown, failure }: Row): boolean {
    if (failure === undefined || this.#isStrict) return false;
    if (stored.format <= this.rulesOf(stored.kind).format) return false;
    try {
      // The value of a placeholder row may have become readable.
      return shown.value === undefined;
    } catch {
      return true;
    }
  }

  /** Shows an object of a newer format as it is stored, including the fields that are new. */
  *#newerRow(rules: KindRules, stored: StoredObject): Steps<Row> {
    const subject = `${stored.kind} ${stored.id}`;
    try {
      yield* rules.checkNewer(subject, stored.format, stored.value);
      return new Row(stored, stored, rules.entriesOf(subject, stored.value));
    } catch (cause) {
      const row = unreadableRow(stored, cause);
      if (this.#isStrict) return row;
      const message = `${messageOf(cause)}. Until then, indexes and watches of this member omit such objects`;
      rules.warnings.report(`format ${stored.format}`, "unreadable", message);
      return new Row(stored, row.shown, [indexEntry(...TOO_NEW)], row.failure);
    }
  }
}

function* migratedRow(rules: KindRules, stored: StoredObject): Steps<Row> {
  try {
    const value = yield* rules.migrate(`${stored.kind} ${stored.id}`, stored.format, stored.value);
    return indexedRow(rules, stored, { ...stored, value });
  } catch (cause) {
    return unreadableRow(stored, cause);
  }
}

function indexedRow(rules: KindRules, stored: StoredObject, shown: StoredObject): Row {
  try {
    const entries = rules.entriesOf(`${stored.kind} ${stored.id}`, shown.value);
    return new Row(stored, shown, shown === stored ? entries : [...entries, MIGRATED_ENTRY]);
  } catch (cause) {
    return unreadableRow(stored, cause, shown);
  }
}

/** A row whose keys are unknown. Without `shown`, its value throws too. */
export function unreadableRow(stored: StoredObject, cause: unknown, shown?: StoredObject): Row {
  const failure = new StoreError(
    "unreadable",
    `${messageOf(cause)}. The stored object is unchanged`,
    { cause },
  );
  const throwing = {
    ...stored,
    get value(): never {
      throw failure;
    },
  };
  return new Row(stored, shown ?? throwing, [indexEntry(...UNINDEXED)], failure);
}

function findKindError(name: string, kind: unknown): string | undefined {
  if (!isPlain(kind) || !isValidator(kind["schema"])) {
    return "expected { schema }, with a validator that follows Standard Schema";
  }
  const { indexes = {}, unique = [], migrations = [], retired = [], toInput } = kind;
  const unknown = Object.keys(kind).find((field) => !FIELDS.includes(field));
  if (unknown !== undefined) return `${unknown} is not one of ${FIELDS.join(", ")}`;
  if (!isPlain(indexes) || !Object.values(indexes).every(isFunction)) {
    return "indexes must be an object of functions";
  }
  if (![name, ...Object.keys(indexes)].every((each) => NAME.test(each))) {
    return "names of kinds and indexes begin with a letter, and have up to 64 letters, digits, _, - and .";
  }
  if (!Array.isArray(unique) || !unique.every((each) => Object.hasOwn(indexes, String(each)))) {
    return "unique must be a list of names from indexes";
  }
  if (!Array.isArray(migrations) || !migrations.every(isFunction)) {
    return "migrations must be a list of functions";
  }
  if (toInput !== undefined && !isFunction(toInput)) return "toInput must be a function";
  const areNames = Array.isArray(retired) && retired.every((each) => typeof each === "string");
  return areNames ? undefined : "retired must be a list of names of fields and indexes";
}

/** Whether a value is a Standard Schema validator, which may be an object or a function. */
function isValidator(schema: unknown): boolean {
  const standard: unknown = Reflect.get(Object(schema), "~standard");
  return isPlain(standard) && isFunction(standard["validate"]);
}

function isFunction(value: unknown): boolean {
  return typeof value === "function";
}
