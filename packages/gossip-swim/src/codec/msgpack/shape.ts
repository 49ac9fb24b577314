import { encodeText } from "../text.ts";

/** The fields of a Go struct, for reading. */
export interface Fields<Name extends string> {
  /** In the order of declaration, which applies to structs that are sent as lists. */
  readonly declared: readonly Name[];
  /** In the order on the wire: sorted. */
  readonly sorted: readonly Name[];
  /** The sorted names as msgpack. */
  readonly sortedKeys: readonly Uint8Array[];
}

/** The fields of a Go struct, for writing. */
export interface Shape<Name extends string> extends Fields<Name> {
  /** The names as msgpack. */
  readonly keys: Readonly<Record<Name, Uint8Array>>;
}

/**
 * Describes a struct with these fields in Go's declaration order. Names have at most 31 ASCII
 * characters.
 */
export function shapeOf<const Name extends string>(...declared: readonly Name[]): Shape<Name> {
  return extendedShapeOf(declared, []);
}

/**
 * As `shapeOf`, with additional fields of this package that Go ignores. They occur in maps only,
 * never in lists.
 */
export function extendedShapeOf<const Name extends string>(
  declared: readonly Name[],
  own: readonly Name[],
): Shape<Name> {
  const sorted = [...declared, ...own].sort();
  const sortedKeys = sorted.map((name) => Uint8Array.of(0xa0 | name.length, ...encodeText(name)));
  const keys = Object.fromEntries(sorted.map((name, at) => [name, sortedKeys[at]]));
  return { declared, sorted, sortedKeys, keys: keys as Record<Name, Uint8Array> };
}
