import { utf8Length } from "../helpers/utf8.ts";
import { describeValue, dropPromise, isPromise, messageOf } from "../helpers/values.ts";
import { indexEntry } from "../core/table.ts";
import { StoreError } from "../core/errors.ts";
import { OBJECT_BYTES_MAX } from "../core/limits.ts";
import { PLAIN_VALUES_MAX } from "../helpers/limits.ts";
import { assertPlain, freezePlain } from "../helpers/schema/plain.ts";
import { isPlain } from "../helpers/schema/schema.ts";
import type { IndexKey, Kinds, Validation, Validator } from "./kinds.ts";
import { SHOWN_ISSUES_MAX } from "./limits.ts";
import type { Steps } from "./steps.ts";
import { fieldSchemasOf } from "./values/field-schemas.ts";
import {
  changedPaths,
  deepCopy,
  isSame,
  partAt,
  partsAt,
  type Path,
  withParts,
} from "./values/fields.ts";
import type { Suspicion, Warnings } from "./warnings.ts";

type Issue = NonNullable<Validation<unknown>["issues"]>[number];

/**
 * Calls the user's functions of one kind, and checks what they return. `subject` names the object
 * in errors.
 */
export class KindRules {
  /** The format version in which new objects are stored. */
  readonly format: number;
  readonly indexNames: readonly string[];
  readonly unique: readonly string[];
  readonly retired: readonly string[];
  readonly migrationSource: string;
  readonly hasToInput: boolean;
  readonly warnings: Warnings;
  /** The formats whose migration is known to change or remove a stored field. */
  readonly breakingFormats: Set<number> = new Set<number>();
  /** Whether the schema has ever returned a promise. */
  isAsync = false;
  /** Set if `strictSchemas` refuses the migrations, because they differ between members. */
  migrationFailure: StoreError | undefined;
  readonly #kind: Kinds[string];
  #fieldSchemas: ReadonlyMap<string, Validator> | undefined;

  constructor(kind: Kinds[string], warnings: Warnings) {
    this.#kind = kind;
    this.warnings = warnings;
    this.retired = kind.retired ?? [];
    this.migrationSource = (kind.migrations ?? []).join();
    this.hasToInput = kind.toInput !== undefined;
    this.format = 1 + (kind.migrations?.length ?? 0);
    this.indexNames = Object.keys(kind.indexes ?? {}).sort();
    this.unique = [...new Set(kind.unique)];
  }

  /** Computed on first use, because a recursive schema may be incomplete before. */
  get fieldSchemas(): ReadonlyMap<string, Validator> {
    return (this.#fieldSchemas ??= fieldSchemasOf(this.#kind.schema));
  }

  /**
   * Returns the output of the schema as a frozen copy, which equals what other members read from
   * the log.
   */
  *parse(subject: string, input: unknown): Steps<unknown> {
    return outputOf(subject, yield* this.#validate(subject, input, this.#kind.schema));
  }

  /** Validates a copy of the input, without the stored fields that a strict schema rejects. */
  *validateKnown(
    subject: string,
    input: unknown,
    stored: unknown,
    schema: Validator = this.#kind.schema,
  ): Steps<Validation<unknown>> {
    const validation = yield* this.#validate(subject, deepCopy(input), schema);
    const unknown = Array.from(validation.issues ?? [])
      .flatMap(unrecognizedPathsOf)
      .filter((path) => path.length > 0)
      .filter((path) => partAt(input, path) !== undefined && partsAt(stored, path).length > 0);
    if (unknown.length === 0) return validation;
    return yield* this.validateKnown(subject, withParts(input, unknown), stored, schema);
  }

  /**
   * Validates a value that did not come from the application. The schema may throw on such a value,
   * which counts as invalid.
   */
  *probe(subject: string, value: unknown): Steps<{ value?: unknown; issues?: readonly Issue[] }> {
    try {
      const validation = yield* this.validateKnown(subject, value, value);
      if (validation.issues === undefined) return { value: validation.value };
      return { issues: validation.issues };
    } catch {
      return { issues: [] };
    }
  }

  /** Converts a stored value back to an input of the schema. */
  inputOf(subject: string, stored: unknown): unknown {
    if (!this.hasToInput) return stored;
    return call(subject, "toInput", () => this.#kind.toInput?.(stored));
  }

  /**
   * Migrates a stored value from an earlier format. The migration runs twice, to detect
   * nondeterministic results such as random IDs.
   */
  *migrate(subject: string, format: number, stored: unknown): Steps<unknown> {
    const migrated = `${subject}, migrated from format ${format},`;
    const { input, changes } = this.#runMigrations(subject, format, stored);
    const value = yield* this.parse(migrated, input);
    // A migration may convert a field to an input, which the schema then converts back.
    for (const change of changes) {
      if (!isSame(change.before, partAt(value, change.path))) {
        this.breakingFormats.add(change.format);
      }
    }
    const again = yield* this.parse(migrated, this.#runMigrations(subject, format, stored).input);
    if (!isSame(value, again)) {
      this.warnings.suspect(varyingMigration(subject, "another value in each run"));
    }
    if (this.migrationFailure !== undefined) throw this.migrationFailure;
    return value;
  }

  /** Throws unless this program can take a value of a newer format for one of its own. */
  *checkNewer(subject: string, format: number, stored: unknown): Steps<void> {
    const isBreaking = [...this.breakingFormats].some((at) => at > this.format && at <= format);
    // A value without fields cannot have gained one, so its meaning has changed.
    if (!isBreaking && typeof stored === "object") {
      const { issues } = yield* this.probe(subject, this.inputOf(subject, stored));
      if (issues === undefined) return;
    }
    const reason = isBreaking ? "a migration has changed its fields" : "the value does not fit";
    throw new StoreError(
      "unreadable",
      `${subject} has format ${format}, but this program knows only formats up to ${this.format}, and ${reason}: update it`,
    );
  }

  *#validate(subject: string, input: unknown, schema: Validator): Steps<Validation<unknown>> {
    let validation: unknown;
    try {
      validation = schema["~standard"].validate(input);
      if (isPromise(validation)) {
        this.isAsync = true;
        validation = yield validation;
      }
    } catch (cause) {
      throw new StoreError("misuse", `${subject}: the schema threw: ${messageOf(cause)}`, {
        cause,
      });
    }
    if (isValidation(validation)) return validation;
    throw new StoreError(
      "misuse",
      `${subject}: the schema must return a value or issues, not ${describeValue(validation)}`,
    );
  }

  /** Returns the result of the last migration, and the parts that each has changed or removed. */
  #runMigrations(subject: string, format: number, stored: unknown) {
    const changes: { format: number; path: Path; before: unknown }[] = [];
    // A copy, so that a migration may change its argument.
    let input: unknown = JSON.parse(JSON.stringify(stored));
    for (const [step, migration] of (this.#kind.migrations ?? []).slice(format - 1).entries()) {
      const name = `the migration from format ${format + step}`;
      const before = step === 0 ? stored : deepCopy(input);
      input = call(subject, name, () => migration(input as never));
      if (input === undefined) {
        throw new StoreError("misuse", `${subject}: ${name} returned nothing`);
      }
      for (const path of changedPaths(before, input)) {
        changes.push({ format: format + step + 1, path, before: partAt(before, path) });
      }
    }
    return { input, changes };
  }

  /** The entries of a value in all indexes. */
  entriesOf(subject: string, value: unknown): readonly string[] {
    if (this.indexNames.length === 0) return NO_ENTRIES;
    const entries = new Set<string>();
    for (const name of this.indexNames) {
      const keys = call(subject, `the index ${name}`, () =>
        this.#kind.indexes?.[name]?.(value as never),
      );
      if (keys === undefined || keys === null) continue;
      // `flat` skips the holes of an array, but is too slow to use on a single key.
      for (const key of Array.isArray(keys) ? keys.flat(0) : [keys]) {
        if (!isIndexKey(key)) {
          throw new StoreError(
            "misuse",
            `${subject}: the index ${name} must return strings, numbers or booleans, not ${describeValue(key)}`,
          );
        }
        entries.add(indexEntry(name, String(key)));
      }
    }
    return [...entries];
  }
}

export const NO_ENTRIES: readonly string[] = [];

export function isIndexKey(key: unknown): key is IndexKey {
  return typeof key === "string" || typeof key === "number" || typeof key === "boolean";
}

/** Describes a migration whose result varies. A time stamp in the schema does that on purpose. */
export function varyingMigration(subject: string, result: string): Suspicion {
  return {
    code: "unreadable",
    topic: "migration",
    problem: `${subject}: its migration gives ${result}`,
    advice:
      "Set each new field in the migration itself, from nothing but the stored value. Write random values and times in a transaction",
  };
}

/** Returns the output as a frozen copy. Throws StoreError `invalid-object`, `too-large`. */
export function outputOf(subject: string, validation: Validation<unknown>): unknown {
  if (validation.issues !== undefined) throw invalidObject(subject, validation.issues);
  return frozenCopy(subject, validation.value);
}

/** The error for the issues of the part at `parent`. */
export function invalidObject(
  subject: string,
  issues: readonly Issue[],
  parent: Path = [],
): StoreError {
  const reasons = Array.from(issues)
    .slice(0, SHOWN_ISSUES_MAX)
    .map((issue) => {
      const path = [...parent, ...pathOf(issue)];
      return path.length === 0 ? issue.message : `${path.join(".")}: ${issue.message}`;
    });
  return new StoreError("invalid-object", `${subject} is invalid: ${reasons.join("; ")}`, {
    cause: issues,
  });
}

export function pathOf({ path = [] }: Issue): Path {
  return Array.from(path, (part) => {
    const key = typeof part === "object" ? part.key : part;
    return typeof key === "number" ? key : String(key);
  });
}

/** The fields that an issue rejects as unknown. Zod lists them, and Valibot expects `never`. */
function unrecognizedPathsOf(issue: Issue): Path[] {
  if ("expected" in issue && issue.expected === "never") return [pathOf(issue)];
  const keys = "keys" in issue && Array.isArray(issue.keys) ? issue.keys : [];
  return keys.map((key) => [...pathOf(issue), String(key)]);
}

function call(subject: string, name: string, usersFunction: () => unknown): unknown {
  let result: unknown;
  try {
    result = usersFunction();
  } catch (cause) {
    throw new StoreError("misuse", `${subject}: ${name} threw: ${messageOf(cause)}`, { cause });
  }
  if (dropPromise(result)) {
    throw new StoreError("misuse", `${subject}: ${name} must be synchronous`);
  }
  return result;
}

/**
 * Whether a value is a validation result. Some validators return an array with an `issues`
 * property.
 */
function isValidation(validation: unknown): validation is Validation<unknown> {
  if (!isPlain(validation) && !Array.isArray(validation)) return false;
  return "issues" in validation && validation["issues"] !== undefined
    ? Array.isArray(validation["issues"])
    : "value" in validation;
}

/** Returns a deeply frozen copy. Throws StoreError `invalid-object`, `too-large`. */
export function frozenCopy(subject: string, value: unknown): unknown {
  if (value === undefined) throw new StoreError("invalid-object", `${subject} has no value`);
  try {
    assertPlain(value, PLAIN_VALUES_MAX);
  } catch (cause) {
    const message = `${subject} is not JSON data (${messageOf(cause)}); JSON has no Date, Map, BigInt, bytes, NaN or cycles`;
    throw new StoreError("invalid-object", message, { cause });
  }
  const copy: unknown = typeof value === "string" ? value : JSON.parse(JSON.stringify(value));
  // Most values are far smaller than the limit, and need not be measured. The subject has the id,
  // which counts too.
  const isLarge = freezePlain(copy, PLAIN_VALUES_MAX).bytesMax > OBJECT_BYTES_MAX / 2;
  if (isLarge && utf8Length(JSON.stringify([subject, copy])) > OBJECT_BYTES_MAX) {
    throw new StoreError("too-large", `${subject} is larger than ${OBJECT_BYTES_MAX} bytes`);
  }
  return copy;
}
