import { type Bounds, narrow, within, withPrefix } from "./interval.ts";
import { type IdCursor, unionOf } from "./sorted-ids.ts";
import { decodeNumber, encodeNumber, isNumeral } from "./sorted-keys.ts";
import { indexEntry, type TableReader } from "./table.ts";

type Indexes = Pick<TableReader<unknown>, "keys" | "keyed">;

/** A part of an index. The prefix and the bounds are all strings, or all numbers. */
interface Scan extends Bounds<string | number> {
  readonly prefix?: string | undefined;
  readonly after?: Position | undefined;
  readonly reverse?: boolean | undefined;
}

interface Position {
  readonly key: string;
  readonly id: string;
}

/** Keys with a common order: numerals by their value, all other keys, or both as text. */
type Section = "numbers" | "words" | "texts";

/** Yields the positions in a part of an index, sorted by key and then by id. */
export function* scanIndex(
  table: Indexes,
  index: string,
  scan: Scan,
): Generator<Position, void, undefined> {
  const { after, reverse } = scan;
  for (const [at, section] of sectionsOf(scan).entries()) {
    for (const key of keysOf(table, index, section, at === 0 ? scan : { reverse })) {
      const ids = table.keyed(index, key, reverse);
      for (const id of walk(ids, key === after?.key ? after.id : "")) yield { key, id };
    }
  }
}

/** The sections that a scan has yet to read. Only a scan without bounds has more than one. */
function sectionsOf({ prefix, gt, gte, lt, lte, after, reverse = false }: Scan): Section[] {
  const bound = prefix ?? gt ?? gte ?? lt ?? lte;
  if (bound !== undefined) return [typeof bound === "number" ? "numbers" : "texts"];
  const sections: Section[] = reverse ? ["words", "numbers"] : ["numbers", "words"];
  if (after === undefined) return sections;
  return sections.slice(sections.indexOf(isNumeral(after.key) ? "numbers" : "words"));
}

function* keysOf(
  table: Indexes,
  index: string,
  section: Section,
  scan: Scan,
): Generator<string, void, undefined> {
  const { prefix = "", after, reverse = false } = scan;
  const entryOf = (key: string | number): string =>
    indexEntry(index, section === "numbers" ? encodeNumber(Number(key)) : String(key));
  const whole = narrow(withPrefix(indexEntry(index, prefix)), scan, entryOf);
  const rest = narrow(whole, reverse ? { lte: after?.key } : { gte: after?.key }, entryOf);
  const entries =
    section === "texts"
      ? unionOf(table.keys("words", reverse), table.keys("numerals", reverse), reverse)
      : table.keys(section, reverse);
  const keyAt = indexEntry(index, "").length;
  for (const entry of walk(within(entries, rest, reverse), "")) {
    const key = entry.slice(keyAt);
    yield section === "numbers" ? String(decodeNumber(key)) : key;
  }
}

function* walk(cursor: IdCursor, after: string): Generator<string, void, undefined> {
  for (let text = cursor.after(after); text !== undefined; text = cursor.after(text)) yield text;
}
