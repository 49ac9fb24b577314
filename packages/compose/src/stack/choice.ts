import type { Diagnostics } from "./diagnostics.ts";

/** Returns the value if it is one of `words`, and refuses any other. */
export function requireOneOf<const Word extends string>(
  value: string | undefined,
  words: readonly Word[],
  report: Diagnostics,
): Word | undefined {
  const found = words.find((word) => word === value);
  if (value !== undefined && found === undefined) {
    report.refuse(`${value} is not supported. Write one of: ${words.join(", ")}`);
  }
  return found;
}
