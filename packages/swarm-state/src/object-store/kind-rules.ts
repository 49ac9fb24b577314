import { utf8Length } from "../base/utf8.ts";
import { describeValue, dropPromise, isPromise, messageOf } from "../base/values.ts";
import { indexEntry } from "../core/table.ts";
import { StoreError } from "../errors.ts";
import { OBJECT_BYTES_MAX, PLAIN_VALUES_MAX } from "../limits.ts";
import { assertPlain, freezePlain } from "../schema/plain.ts";
import { isPlain } from "../schema/schema.ts";
import { deepCopy, isSame } from "./fields.ts";
import type { IndexKey, Kinds, Validation } from "./kinds.ts";
import { SHOWN_ISSUES_MAX } from "./limits.ts";
import type { Steps } from "./steps.ts";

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
  /** Whether the schema has ever returned a promise. */
  isAsync = false;
  /** Set when the migrations have proved to differ between members. */
  migrationFailure: StoreError | undefined;
  readonly #kind: Kinds[string];
  #report: ((error: unknown) => void) | undefined;

  constructor(kind: Kinds[string], report: (error: unknown) => void) {
    this.#kind = kind;
    this.#report = report;
    this.retired = kind.retired ?? [];
    this.migrationSource = (kind.migrations ?? []).join();
    this.format = 1 + (kind.migrations?.length ?? 0);
    this.indexNames = Object.keys(kind.indexes ?? {}).sort();
    this.unique = [...new Set(kind.unique)];
  }

  /**
   * Returns the output of the schema as a frozen copy, which equals what other members read from
   * the log.
   */
  *parse(subject: string, input: unknown): Steps<unknown> {
    const validation = yield* this.#validate(subject, input);
    if (validation.issues === undefined) return frozenCopy(subject, validation.value);
    const reasons = Array.from(validation.issues)
      .slice(0, SHOWN_ISSUES_MAX)
      .map((issue) => {
        const keys = keysOf(issue);
        return keys.length === 0 ? issue.message : `${keys.join(".")}: ${issue.message}`;
      });
    throw new StoreError("invalid-object", `${subject} is invalid: ${reasons.join("; ")}`, {
      cause: validation.issues,
    });
  }

  /**
   * Validates a value that did not come from the application. The schema may throw on such a value,
   * which counts as invalid.
   */
  *tryValidate(subject: string, value: unknown): Steps<Validation<unknown>> {
    try {
      return yield* this.#validate(subject, deepCopy(value));
    } catch {
      return { issues: [] };
    }
  }

  /** Like {@link tryValidate}, and returns the output, if there is one. */
  *probe(subject: string, value: unknown): Steps<unknown> {
    const validation = yield* this.tryValidate(subject, value);
    return validation.issues === undefined ? validation.value : undefined;
  }

  /** Reports the first likely mistake in this kind to `onError`. */
  warnOnce(message: string): void {
    this.#report?.(new StoreError("misuse", message));
    this.#report = undefined;
  }

  checkFormat(subject: string, format: number): void {
    if (format <= this.format) return;
    throw new StoreError(
      "unreadable",
      `${subject} has format ${format}, but this program knows only formats up to ${this.format}: update it`,
    );
  }

  /**
   * Migrates a stored value from an earlier format. The migration runs twice, to detect
   * nondeterministic results such as random IDs.
   */
  *migrate(subject: string, format: number, stored: unknown): Steps<unknown> {
    this.checkFormat(subject, format);
    const value = yield* this.#migrateOnce(subject, format, stored);
    if (!isSame(value, yield* this.#migrateOnce(subject, format, stored))) {
      throw nondeterminismError(subject, "another value in each run");
    }
    if (this.migrationFailure !== undefined) throw this.migrationFailure;
    return value;
  }

  *#validate(subject: string, input: unknown): Steps<Validation<unknown>> {
    let validation: unknown;
    try {
      validation = this.#kind.schema["~standard"].validate(input);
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

  #migrateOnce(subject: string, format: number, stored: unknown): Steps<unknown> {
    // A copy, so that a migration may change its argument.
    let value: unknown = JSON.parse(JSON.stringify(stored));
    for (const [step, migration] of (this.#kind.migrations ?? []).slice(format - 1).entries()) {
      const name = `the migration from format ${format + step}`;
      value = call(subject, name, () => migration(value as never));
      if (value === undefined) {
        throw new StoreError("misuse", `${subject}: ${name} returned nothing`);
      }
    }
    return this.parse(`${subject}, migrated from format ${format},`, value);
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

/** The error for a migration whose result varies. */
export function nondeterminismError(subject: string, result: string): StoreError {
  return new StoreError(
    "unreadable",
    `${subject}: its migration gives ${result}. Set each new field in the migration itself, from nothing but the stored value. Write random values and times in a transaction`,
  );
}

/** The path of an issue. */
export function keysOf({ path = [] }: Issue): string[] {
  return Array.from(path, (part) => String(typeof part === "object" ? part.key : part));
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
