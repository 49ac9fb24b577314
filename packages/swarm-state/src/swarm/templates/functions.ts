import type { TemplateBudget } from "./budget.ts";
import type { Bytes } from "./bytes.ts";
import { invalid, TemplateError } from "./errors.ts";
import { print, printf } from "./format.ts";
import { escapeHtml, escapeJs, escapeQuery } from "./quoting.ts";
import { isComposite, isInteger, isTrue, printableValue, typeOf, type Value } from "./values.ts";

export interface TemplateFunction {
  /** The fewest and the most arguments. */
  readonly takes: readonly [number, number];
  /**
   * The call ends at the first argument with this truth value, which is its result. Later ones are
   * not evaluated.
   */
  readonly endsAt?: boolean;
  readonly call: (values: readonly Value[], budget: TemplateBudget) => Value;
}

export type Functions = ReadonlyMap<string, TemplateFunction>;

const ANY = Infinity;
const last = (values: readonly Value[]): Value => values.at(-1) ?? null;

/**
 * The built-in functions: Go's (except `call`, since no value is a function), plus SwarmKit's
 * `join`.
 */
export const FUNCTIONS: Functions = new Map<string, TemplateFunction>([
  ["and", { takes: [1, ANY], endsAt: false, call: last }],
  ["or", { takes: [1, ANY], endsAt: true, call: last }],
  ["not", { takes: [1, 1], call: (values) => !isTrue(last(values)) }],
  ["eq", { takes: [2, ANY], call: ([a = null, ...others]) => others.some((b) => isEqual(a, b)) }],
  ["ne", comparison((a, b) => !isEqual(a, b))],
  ["lt", comparison(isLess)],
  ["le", comparison((a, b) => !isLess(b, a))],
  ["gt", comparison((a, b) => isLess(b, a))],
  ["ge", comparison((a, b) => !isLess(a, b))],
  ["len", { takes: [1, 1], call: (values) => BigInt(lengthOf(last(values))) }],
  ["index", { takes: [1, ANY], call: index }],
  ["slice", { takes: [1, 3], call: slice }],
  ["print", { takes: [0, ANY], call: print }],
  [
    "println",
    {
      takes: [0, ANY],
      call: (values, budget) => `${values.map((value) => print([value], budget)).join(" ")}\n`,
    },
  ],
  [
    "printf",
    {
      takes: [1, ANY],
      call: ([pattern = null, ...values], budget) => printf(stringOf(pattern), values, budget),
    },
  ],
  ["html", escaping(escapeHtml)],
  ["js", escaping(escapeJs)],
  ["urlquery", escaping(escapeQuery)],
  ["join", { takes: [1, ANY], call: join }],
]);

/** A function that finds a string by its name. */
export function lookup(find: (name: Bytes) => Bytes): TemplateFunction {
  return { takes: [1, 1], call: (values) => find(stringOf(last(values))) };
}

function comparison(test: (a: Value, b: Value) => boolean): TemplateFunction {
  return { takes: [2, 2], call: ([a = null, b = null]) => test(a, b) };
}

function escaping(escape: (bytes: Bytes) => Bytes): TemplateFunction {
  const call = (values: readonly Value[], budget: TemplateBudget): Bytes => {
    const text = print(values.map(printableValue), budget);
    budget.scan(text.length);
    return escape(text);
  };
  return { takes: [0, ANY], call };
}

function isEqual(a: Value, b: Value): boolean {
  if (isInteger(a) && isInteger(b)) return BigInt(a) === BigInt(b);
  if (a === null || b === null || (typeof a === typeof b && !isComposite(a))) return a === b;
  throw notComparable(a, b);
}

function isLess(a: Value, b: Value): boolean {
  if (isInteger(a) && isInteger(b)) return a < b;
  if (typeof a === "string" && typeof b === "string") return a < b;
  throw notComparable(a, b);
}

function notComparable(a: Value, b: Value): TemplateError {
  const isMixed = [a, b].some(isInteger) && [a, b].some((value) => typeof value === "string");
  const advice = isMixed ? ': all fields are strings, so write a number as "1"' : "";
  return invalid(`cannot compare ${typeOf(a)} with ${typeOf(b)}${advice}`);
}

function lengthOf(value: Value): number {
  return isComposite(value) && value.kind === "map" ? value.entries.size : stringOf(value).length;
}

function index([first = null, ...keys]: readonly Value[]): Value {
  if (first === null) throw invalid("cannot index nil");
  return keys.reduce<Value>((item, key) => {
    if (isComposite(item) && item.kind === "map") return item.entries.get(stringOf(key)) ?? "";
    const bytes = stringOf(item);
    return bytes.charCodeAt(positionOf(key, bytes.length - 1));
  }, first);
}

function slice([item = null, start = 0n, end]: readonly Value[]): Bytes {
  const bytes = stringOf(item);
  const to = end === undefined ? bytes.length : positionOf(end, bytes.length);
  return bytes.slice(positionOf(start, to), to);
}

function join(values: readonly Value[], budget: TemplateBudget): Bytes {
  const [separator = "", ...parts] = values.map(stringOf);
  budget.copy(separator.length * parts.length);
  return parts.join(separator);
}

function positionOf(value: Value, max: number): number {
  if (!isInteger(value)) throw invalid(`expected an integer, not ${typeOf(value)}`);
  if (value < 0 || value > max) throw new TemplateError("bad-value", "an index is out of range");
  return Number(value);
}

function stringOf(value: Value): Bytes {
  if (typeof value !== "string") throw invalid(`expected a string, not ${typeOf(value)}`);
  return value;
}
