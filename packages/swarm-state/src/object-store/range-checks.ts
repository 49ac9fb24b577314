import { checkLimit } from "../core/options.ts";
import { isNumeral } from "../core/sorted-keys.ts";
import { isPlain } from "../helpers/schema/schema.ts";
import { checkOptions, checkText, wrongArgument } from "./arguments.ts";
import type { IdRange, KeyRange } from "./object-view.ts";

const BOUNDS = ["prefix", "gt", "gte", "lt", "lte"] as const;
const OPTIONS = [...BOUNDS, "after", "limit", "reverse"];

/** Checks a range of ids. Throws StoreError `misuse`. */
export function checkIdRange(range: IdRange): void {
  checkSharedOptions(range);
  for (const name of BOUNDS) if (range[name] !== undefined) checkText(name, range[name]);
  if (range.after !== undefined) checkText("after", range.after);
}

/** Checks a range of index keys. Throws StoreError `misuse`. */
export function checkKeyRange(range: KeyRange): void {
  checkSharedOptions(range);
  const given = BOUNDS.filter((name) => range[name] !== undefined);
  const isNumeric =
    range.prefix === undefined && given.some((name) => typeof range[name] === "number");
  for (const name of given) {
    const bound = range[name];
    if (typeof bound !== "string" && (typeof bound !== "number" || Number.isNaN(bound))) {
      throw wrongArgument(name, "a string or a number", bound);
    }
    if (!isNumeric) checkText(name, bound);
    else if (typeof bound !== "number") {
      throw wrongArgument(name, "a number, like the other bounds", bound);
    }
  }
  if (range.after !== undefined && !isCursor(range.after, isNumeric)) {
    throw wrongArgument("after", "the `next` of a page of this range", range.after);
  }
}

function checkSharedOptions(range: IdRange | KeyRange): void {
  checkOptions(range, OPTIONS);
  const { limit, reverse = false } = range;
  if (limit !== undefined) checkLimit("limit", limit);
  if (typeof reverse !== "boolean") throw wrongArgument("reverse", "a boolean", reverse);
}

function isCursor(cursor: unknown, isNumeric: boolean): boolean {
  if (!isPlain(cursor)) return false;
  const { key, id } = cursor;
  return typeof id === "string" && typeof key === "string" && (!isNumeric || isNumeral(key));
}
