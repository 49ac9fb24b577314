import { readValue, type Value } from "../../codec/msgpack/read-value.ts";
import type { Tags } from "./tags.ts";
import { MessageBody, textOf } from "./body.ts";
import { matchesRegex } from "./bounded-regex.ts";
import { eventBytesMax, filtersMax } from "./limits.ts";
import { encodeSerf } from "./messages.ts";

const filterTypes = { names: 0, tag: 1 } as const;

/** The members that a query addresses. */
export interface QueryFilters {
  /** Only these members. */
  readonly names?: readonly string[] | undefined;
  /** Only members whose tags match: tag names with regular expressions. */
  readonly tags?: Tags | undefined;
}

/** Encodes the filters of a query. */
export function encodeFilters({ names, tags = {} }: QueryFilters): readonly Uint8Array[] {
  const byTag = Object.entries(tags).map(([Tag, Expr]) =>
    encodeSerf(filterTypes.tag, { Expr, Tag }),
  );
  return names === undefined ? byTag : [encodeSerf(filterTypes.names, names), ...byTag];
}

/**
 * Whether a query addresses a member: all filters must match. Unknown filters match no member.
 * @throws CodecError
 */
export function matchesFilters(
  filters: readonly Uint8Array[],
  { name, tags }: { readonly name: string; readonly tags: Tags },
): boolean {
  if (filters.length > filtersMax) return false;
  return filters.every((filter) => {
    const { value } = readValue(filter, 1);
    switch (filter[0]) {
      case filterTypes.names:
        return Array.isArray(value) && value.some((each: Value) => textOf(each) === name);
      case filterTypes.tag: {
        const body = new MessageBody(value);
        const tag = tags[body.text("Tag", eventBytesMax)] ?? "";
        return matchesRegex(tag, body.text("Expr", eventBytesMax));
      }
      default:
        return false;
    }
  });
}
