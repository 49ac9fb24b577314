import { describeValue, messageOf } from "../base/values.ts";
import { indexEntry } from "../core/table.ts";
import { StoreError } from "../errors.ts";
import { isPlain } from "../schema/schema.ts";
import { hashOf } from "./conflicts.ts";
import { KindRules, NO_ENTRIES } from "./kind-rules.ts";
import type { Kinds, StoredObject } from "./kinds.ts";
import { Row } from "./row.ts";

const NAME = /^[a-z][\w.-]{0,63}$/i;
const FIELDS = ["schema", "indexes", "unique", "migrations"];

/** The index and key of the objects whose real keys are unknown. No user's index has this name. */
export const UNINDEXED = ["", "unindexed"] as const;

/** The kinds that this program knows. Other members may run another release of it, with other kinds. */
export class Catalog {
  /** Equal on members that have the same kinds, formats and indexes. */
  readonly layout: number;
  readonly #rules = new Map<string, KindRules>();

  constructor(kinds: Kinds) {
    if (!isPlain(kinds))
      throw new StoreError("misuse", `kinds must be an object, not ${describeValue(kinds)}`);
    for (const [name, kind] of Object.entries(kinds)) {
      const mistake = mistakeOf(name, kind);
      if (mistake !== undefined) throw new StoreError("misuse", `kind ${name}: ${mistake}`);
      this.#rules.set(name, new KindRules(kind));
    }
    const lines = Array.from(this.#rules, ([name, rules]) =>
      [name, rules.format, ...rules.indexNames].join(),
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

  /** Migrates and indexes a committed object. It never throws: a mistake in this program must not stop the log. */
  rowOf(stored: StoredObject): Row {
    const rules = this.#rules.get(stored.kind);
    if (rules === undefined) return new Row(stored, stored, NO_ENTRIES);
    const subject = `${stored.kind} ${stored.id}`;
    let shown: StoredObject | undefined;
    try {
      shown =
        stored.format === rules.format
          ? stored
          : { ...stored, value: rules.migrate(subject, stored.format, stored.value) };
      return new Row(stored, shown, rules.entriesOf(subject, shown.value));
    } catch (cause) {
      const failure = new StoreError(
        "unreadable",
        `${messageOf(cause)}. The stored object is unchanged`,
        { cause },
      );
      shown ??= {
        ...stored,
        get value(): never {
          throw failure;
        },
      };
      return new Row(stored, shown, [indexEntry(...UNINDEXED)], failure);
    }
  }
}

function mistakeOf(name: string, kind: unknown): string | undefined {
  if (!isPlain(kind) || !isValidator(kind["schema"]))
    return "expected { schema }, with a validator that follows Standard Schema";
  const { indexes = {}, unique = [], migrations = [] } = kind;
  const unknown = Object.keys(kind).find((field) => !FIELDS.includes(field));
  if (unknown !== undefined) return `${unknown} is not one of ${FIELDS.join(", ")}`;
  if (!isPlain(indexes) || !Object.values(indexes).every(isFunction))
    return "indexes must be an object of functions";
  if (![name, ...Object.keys(indexes)].every((each) => NAME.test(each)))
    return "names of kinds and indexes begin with a letter, and have up to 64 letters, digits, _, - and .";
  if (!Array.isArray(unique) || !unique.every((each) => Object.hasOwn(indexes, String(each))))
    return "unique must be a list of names from indexes";
  if (!Array.isArray(migrations) || !migrations.every(isFunction))
    return "migrations must be a list of functions";
  return undefined;
}

/** Some validators are functions. */
function isValidator(schema: unknown): boolean {
  const standard: unknown = Reflect.get(Object(schema), "~standard");
  return isPlain(standard) && isFunction(standard["validate"]);
}

function isFunction(value: unknown): boolean {
  return typeof value === "function";
}
