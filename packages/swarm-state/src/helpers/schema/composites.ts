import { PLAIN_VALUES_MAX } from "../limits.ts";
import { freezeSharedPart, isSharedPart, measureSharedPart } from "./plain.ts";
import { text } from "./scalars.ts";
import { fail, type Fields, isPlain, type NewContent, type Schema } from "./schema.ts";

/** The results of {@link optional}. */
const optionals = new WeakSet<object>();

/** An object with the given fields. */
export function record<T>(fields: Fields<T>): Schema<T> {
  const entries = Object.entries<Schema<unknown>>(fields);
  const versioned = entries.filter(([, field]) => field.newest !== undefined);
  const byKey = new Map(
    entries.map(([key, field]) => [key, { field, isRequired: !optionals.has(field) }]),
  );
  const required = [...byKey.values()].filter(({ isRequired }) => isRequired).length;
  return {
    check: (value, path) => {
      if (!isPlain(value)) return fail(path, "an object");
      // Iterate over the value's keys, not the schema's: most optional fields are absent, and
      // looking up an absent field is slowest.
      let missing = required;
      for (const key in value) {
        const known = byKey.get(key);
        if (known === undefined) continue;
        const item = value[key];
        if (known.isRequired) missing -= 1;
        else if (item === undefined) continue;
        known.field.check(item, pathOf(path, key));
      }
      if (missing > 0) {
        for (const [key, field] of entries) field.check(value[key], pathOf(path, key));
      }
    },
    read: (value, path) => {
      if (!isPlain(value)) return fail(path, "an object");
      const result: Record<string, unknown> = {};
      for (const [key, field] of entries) {
        const item = field.read(value[key], pathOf(path, key));
        if (item !== undefined) result[key] = item;
      }
      return result as T;
    },
    ...(versioned.length > 0 && {
      newest: (value: T): NewContent | undefined => {
        let newest: NewContent | undefined;
        for (const [key, field] of versioned) {
          const found = field.newest?.(value[key as keyof T]);
          if (found !== undefined) newest = newerOf(newest, within(key, found));
        }
        return newest;
      },
    }),
  };
}

function pathOf(path: string, key: string): string {
  return path === "" ? key : `${path}.${key}`;
}

function within(key: string, { stateVersion, path }: NewContent): NewContent {
  return { stateVersion, path: path === "" ? key : `${key}.${path}` };
}

/** Returns the version requirement with the higher state version, `a` if they are equal. */
function newerOf(a: NewContent | undefined, b: NewContent | undefined): NewContent | undefined {
  if (a === undefined || b === undefined) return a ?? b;
  return b.stateVersion > a.stateVersion ? b : a;
}

/**
 * A field that may be absent. `read` also leaves out empty lists and objects. `since` is the state
 * version that added the field; managers with an earlier version would lose it.
 */
export function optional<T>(
  schema: Schema<T>,
  { since = 1 }: { readonly since?: number } = {},
): Schema<T | undefined> {
  const isVersioned = since > 1 || schema.newest !== undefined;
  const whole = since > 1 ? { stateVersion: since, path: "" } : undefined;
  const result: Schema<T | undefined> = {
    check: (value, path) => {
      if (value !== undefined) schema.check(value, path);
    },
    read: (value, path) => {
      if (value === undefined || value === null) return undefined;
      const item = schema.read(value, path);
      return isEmpty(item) ? undefined : item;
    },
    ...(isVersioned && {
      newest: (value: T | undefined): NewContent | undefined =>
        value === undefined ? undefined : newerOf(whole, schema.newest?.(value)),
    }),
  };
  optionals.add(result);
  return result;
}

function isEmpty(value: unknown): boolean {
  return typeof value === "object" && value !== null && Object.keys(value).length === 0;
}

/** A value that many objects share. It is checked only once, since it is frozen afterwards. */
export function shared<T extends object>(schema: Schema<T>): Schema<T> {
  const checked = new WeakSet<object>();
  return {
    ...schema,
    check: (value, path) => {
      if (isSharedPart(value) && checked.has(value as object)) return;
      schema.check(value, path);
      checked.add(value as object);
    },
  };
}

/**
 * A part of an object that is too large to validate in one time slice. `read` also freezes and
 * measures the copy, so a transaction that writes the object need not inspect it again.
 */
export function prevalidated<T extends object>(schema: Schema<T>): Schema<T> {
  const part = shared(schema);
  return {
    ...part,
    read: (value, path) => {
      const copy = part.read(value, path);
      part.check(copy, path);
      freezeSharedPart(copy, PLAIN_VALUES_MAX);
      measureSharedPart(copy);
      return copy;
    },
  };
}

/** An array of at most `itemsMax` items. */
export function list<T>(item: Schema<T>, itemsMax: number): Schema<readonly T[]> {
  const expected = `a list of at most ${itemsMax} items`;
  return {
    check: (value, path) => {
      if (!Array.isArray(value) || value.length > itemsMax) return fail(path, expected);
      for (let i = 0; i < value.length; i++) item.check(value[i], `${path}[${i}]`);
    },
    read: (value, path) => {
      if (!Array.isArray(value) || value.length > itemsMax) return fail(path, expected);
      return value.map((each: unknown, i) => item.read(each, `${path}[${i}]`));
    },
    ...(item.newest !== undefined && {
      newest: (value: readonly T[]): NewContent | undefined => {
        let newest: NewContent | undefined;
        for (const each of value) newest = newerOf(newest, item.newest?.(each));
        return newest;
      },
    }),
  };
}

/** An object whose values are all strings. */
export function textMap(
  entriesMax: number,
  unitsMax: number,
): Schema<Readonly<Record<string, string>>> {
  const item = text(unitsMax);
  const check = (value: unknown, path: string): void => {
    if (!isPlain(value)) return fail(path, "an object");
    const keys = Object.keys(value);
    if (keys.length > entriesMax) return fail(path, `at most ${entriesMax} entries`);
    for (const key of keys) {
      item.check(key, path);
      item.check(value[key], `${path}.${key}`);
    }
  };
  return {
    check,
    read: (value, path) => {
      check(value, path);
      return { ...(value as Readonly<Record<string, string>>) };
    },
  };
}

/**
 * One schema per value of the field `key`. `since` is the state version that added the value, if
 * later than 1.
 */
export type Variants<T, K extends keyof T> = {
  readonly [V in T[K] & string]: {
    readonly schema: Schema<Extract<T, Readonly<Record<K, V>>>>;
    readonly since?: number;
  };
};

/** A discriminated union: `key` is the discriminating field. */
export function variants<T extends object, const K extends keyof T & string>(
  key: K,
  cases: Variants<T, K>,
): Schema<T> {
  const known = new Map(
    Object.entries<{ readonly schema: Schema<T>; readonly since?: number }>(cases),
  );
  const expected = `one of ${[...known.keys()].join(", ")}`;
  const find = (value: unknown, path: string): Schema<T> => {
    if (!isPlain(value)) return fail(path, "an object");
    const name = value[key];
    const found = typeof name === "string" ? known.get(name) : undefined;
    return found?.schema ?? fail(pathOf(path, key), expected);
  };
  const isVersioned = known
    .values()
    .some(({ schema, since = 1 }) => since > 1 || "newest" in schema);
  return {
    check: (value, path) => find(value, path).check(value, path),
    read: (value, path) => find(value, path).read(value, path),
    ...(isVersioned && {
      newest: (value: T): NewContent | undefined => {
        const name = String(value[key]);
        const found = known.get(name);
        const { since = 1 } = found ?? {};
        const whole = since > 1 ? { stateVersion: since, path: name } : undefined;
        return newerOf(whole, found?.schema.newest?.(value));
      },
    }),
  };
}
