import { SHORT_TEXT_MAX } from "./limits.ts";
import { firstOf, type IdCursor, NO_IDS } from "./sorted-ids.ts";

/** The texts from `low` up to, but not including, `high`. Without `high`, it has no end. */
export interface Interval {
  readonly low: string;
  readonly high: string | undefined;
}

/** Conditions that a value must all meet. */
export type Bounds<T> = Readonly<Partial<Record<"gt" | "gte" | "lt" | "lte", T | undefined>>>;

/** The interval of the texts that begin with `prefix`. */
export function withPrefix(prefix: string): Interval {
  let last = prefix.length - 1;
  while (prefix[last] === "\uffff") last -= 1;
  if (last < 0) return { low: prefix, high: undefined };
  const high = prefix.slice(0, last) + String.fromCharCode(prefix.charCodeAt(last) + 1);
  return { low: prefix, high };
}

/** The part of an interval that is within the bounds. `textOf` converts a bound to a text. */
export function narrow<T>(
  interval: Interval,
  { gt, gte, lt, lte }: Bounds<T>,
  textOf: (bound: T) => string,
): Interval {
  let { low, high } = interval;
  if (gt !== undefined) low = greater(low, justAfter(textOf(gt)));
  if (gte !== undefined) low = greater(low, textOf(gte));
  if (lt !== undefined) high = firstOf(high, textOf(lt));
  if (lte !== undefined) high = firstOf(high, justAfter(textOf(lte)));
  return { low, high };
}

/** Restricts a cursor to an interval. The cursor must be unused, so that its first step seeks. */
export function within(cursor: IdCursor, { low, high }: Interval, reverse: boolean): IdCursor {
  if (high !== undefined && high <= low) return NO_IDS;
  const first = (): string | undefined =>
    reverse ? cursor.after(high ?? "") : atLeast(cursor, low);
  return {
    after(last) {
      const text = last === "" ? first() : cursor.after(last);
      const isInside = text !== undefined && text >= low && (high === undefined || text < high);
      return isInside ? text : undefined;
    },
  };
}

function atLeast(cursor: IdCursor, low: string): string | undefined {
  let text = cursor.after(low === "" ? "" : justBefore(low));
  // Keys can be longer than ids.
  while (text !== undefined && text < low) text = cursor.after(text);
  return text;
}

/** A text that is less than `text`, with no possible id between them. */
function justBefore(text: string): string {
  const last = text.charCodeAt(text.length - 1);
  const lower = last === 0 ? "" : String.fromCharCode(last - 1).padEnd(SHORT_TEXT_MAX, "\uffff");
  return text.slice(0, -1) + lower;
}

function justAfter(text: string): string {
  return `${text}\0`;
}

function greater(a: string, b: string): string {
  return a > b ? a : b;
}
