import { fail, type Schema } from "./schema.ts";

function scalar<T>(accepts: (value: unknown) => boolean, expected: string): Schema<T> {
  const check = (value: unknown, path: string): void => {
    if (!accepts(value)) fail(path, expected);
  };
  return {
    check,
    read: (value, path) => {
      check(value, path);
      return value as T;
    },
  };
}

/** A string of at most `unitsMax` UTF-16 code units. */
export function text(unitsMax: number): Schema<string> {
  return scalar(
    (value) => typeof value === "string" && value.length <= unitsMax,
    `text of at most ${unitsMax} characters`,
  );
}

/** A string that matches `pattern`. `expected` describes it in errors. */
export function matching(pattern: RegExp, expected: string): Schema<string> {
  return scalar((value) => typeof value === "string" && pattern.test(value), expected);
}

/** A finite number from `min` to `max`. */
export function number(
  min: number = -Number.MAX_VALUE,
  max: number = Number.MAX_VALUE,
): Schema<number> {
  return scalar(
    (value) => typeof value === "number" && value >= min && value <= max,
    `a number from ${min} to ${max}`,
  );
}

/** A safe integer from `min` to `max`. */
export function integer(
  min: number = Number.MIN_SAFE_INTEGER,
  max: number = Number.MAX_SAFE_INTEGER,
): Schema<number> {
  return scalar(
    (value) => Number.isSafeInteger(value) && Number(value) >= min && Number(value) <= max,
    `an integer from ${min} to ${max}`,
  );
}

/** `true` or `false`. */
export const flag: Schema<boolean> = scalar((value) => typeof value === "boolean", "true or false");

/** One of the given strings. */
export function oneOf<const T extends string>(words: readonly T[]): Schema<T> {
  const known = new Set<unknown>(words);
  return scalar((value) => known.has(value), `one of ${words.join(", ")}`);
}
