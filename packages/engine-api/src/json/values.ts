import { EngineApiError, unimplemented } from "../errors.ts";
import { type Codec, convert, invalidJson, isAbsent, isZero } from "./codec.ts";
import { entriesOf, type Field, record, type FieldTable } from "./record.ts";
import { fromNanoseconds, toNanoseconds } from "./times.ts";

function scalar<T>(zero: T, accepts: (json: unknown) => boolean, expected: string): Codec<T> {
  return {
    read: (json, path) => {
      if (isAbsent(json)) return zero;
      if (!accepts(json)) throw invalidJson(path, expected);
      return json as T;
    },
    write: (value) => value,
  };
}

export const text: Codec<string> = scalar("", (json) => typeof json === "string", "text");
export const flag: Codec<boolean> = scalar(
  false,
  (json) => typeof json === "boolean",
  "true or false",
);
/** Integers that every JSON parser reads exactly. */
export const integer: Codec<number> = scalar(0, Number.isSafeInteger, "a whole number");
/** Integers from 0. */
export const count: Codec<number> = scalar(
  0,
  (json) => Number.isSafeInteger(json) && Number(json) >= 0,
  "a whole number from 0",
);
export const float: Codec<number> = scalar(0, (json) => typeof json === "number", "a number");

/** Converts between milliseconds and the integer nanoseconds of Docker's JSON. */
export const duration: Codec<number> = convert(
  scalar(0, (json) => Number.isInteger(json) && Math.abs(Number(json)) < 2 ** 63, "an int64"),
  { read: fromNanoseconds, write: toNanoseconds },
);

export function list<T>(item: Codec<T>): Codec<readonly T[]> {
  return {
    read: (json, path, ignored) => {
      if (isAbsent(json)) return [];
      if (!Array.isArray(json)) throw invalidJson(path, "a list");
      return json.map((each: unknown, at) => item.read(each, `${path}[${at}]`, ignored));
    },
    write: (values, style) => values.map((value) => item.write(value, style)),
  };
}

export const texts: Codec<readonly string[]> = list(text);

/** An object with any keys and string values, e.g. labels. */
export const textMap: Codec<Readonly<Record<string, string>>> = {
  read: (json, path) =>
    Object.fromEntries(
      entriesOf(json, path).map(([key, value]) => [key, text.read(value, `${path}.${key}`)]),
    ),
  write: (map) => map,
};

/** Docker's usual error text for an unknown word. */
export function invalid(name: string): (word: string) => string {
  return (given) => `invalid ${name}: ${JSON.stringify(given)}`;
}

/**
 * An enum of lower-case strings. It is read in any case, as Docker reads most of them.
 * @param unknown - Docker's error text for an unknown value.
 * @param zero - The meaning of an empty string. Default: it is refused.
 * @param refused - Values of Docker that are not supported, each with its error text.
 */
export function enumeration<const T extends string>(
  unknown: (word: string) => string,
  words: readonly T[],
  zero?: NoInfer<T>,
  refused: Readonly<Record<string, string>> = {},
): Codec<T> {
  return {
    read: (json, path) => {
      const given = text.read(json, path);
      const known = given === "" ? zero : words.find((each) => each === given.toLowerCase());
      if (known !== undefined) return known;
      const sentence = Object.hasOwn(refused, given) ? refused[given] : undefined;
      if (sentence !== undefined) throw unimplemented(sentence);
      throw new EngineApiError(400, unknown(given));
    },
    write: (value) => value,
  };
}

/** Unwraps a Docker object that has only one supported field to that field's value. */
export function wrapped<T>(
  name: string,
  only: Field<T>,
  others?: Omit<FieldTable<object>, "fields">,
): Codec<T> {
  const object = record<{ value: T }>(name, { ...others, fields: { value: only } });
  return convert(object, { read: ({ value }) => value, write: (value) => ({ value }) });
}

/** A value that may be absent. A zero value counts as absent. */
export function zeroAsAbsent<T>(codec: Codec<T>): Codec<T | undefined> {
  return {
    read: (json, path, ignored) => (isZero(json) ? undefined : codec.read(json, path, ignored)),
    write: (value, style) => (value === undefined ? undefined : codec.write(value, style)),
  };
}

/** A value that is `undefined` if it is absent or `null`. Zero values are kept. */
export function nullable<T>(codec: Codec<T>): Codec<T | undefined> {
  return {
    read: (json, path, ignored) => (isAbsent(json) ? undefined : codec.read(json, path, ignored)),
    write: zeroAsAbsent(codec).write,
  };
}

/** A value that defaults to `fallback`. */
export function withDefault<T>(codec: Codec<T>, fallback: T): Codec<T> {
  return {
    read: (json, path, ignored) => (isAbsent(json) ? fallback : codec.read(json, path, ignored)),
    write: codec.write,
  };
}

/**
 * A value that defaults to `fallback`. The default is written only on request, since Docker omits
 * what the user did not set.
 */
export function withHiddenDefault<T>(codec: Codec<T>, fallback: T): Codec<T> {
  return {
    read: withDefault(codec, fallback).read,
    write: (value, style) =>
      !style.insertDefaults && isSame(value, fallback) ? undefined : codec.write(value, style),
  };
}

/** Compares scalars, and objects of scalars. */
function isSame<T>(value: T, other: T): boolean {
  if (typeof value !== "object" || value === null) return value === other;
  const keys = Object.keys(other as object) as (keyof T)[];
  return keys.every((key) => value[key] === other[key]);
}
