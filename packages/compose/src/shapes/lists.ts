import { isScalar, listOf, type Node } from "../tree.ts";
import {
  childContext,
  expandChild,
  expected,
  invalid,
  laterUnlessNull,
  refined,
  type Shape,
  withShortForm,
} from "./shape.ts";
import { string, toPlain } from "./values.ts";

/**
 * Returns the identity of a list item. Among items with the same key, the last replaces the first.
 */
type KeyOf = (item: Node) => string | undefined;

/** A list. Merging appends the items that it does not have yet. */
export function list<T>(item: Shape<T>, keyOf?: KeyOf): Shape<T[]> {
  const distinct = (items: readonly Node[]): readonly Node[] =>
    keyOf === undefined
      ? items
      : [...new Map(items.map((each) => [keyOf(each) ?? each, each])).values()];
  return {
    expand(node, origin) {
      if (node.kind !== "list") return node;
      return listOf(
        distinct(node.items.map((each, index) => expandChild(item, each, origin, index))),
        node.place,
      );
    },
    merge(base, over) {
      if (base.kind !== "list" || over.kind !== "list") return laterUnlessNull(base, over);
      const known = new Set(base.items.map(contentOf));
      return listOf(
        distinct([...base.items, ...over.items.filter((each) => !known.has(contentOf(each)))]),
        over.place,
      );
    },
    read(node, at) {
      if (node.kind !== "list") throw expected("a list", node, at);
      return node.items.map((each, index) => item.read(each, childContext(at, index)));
    },
    isEmpty: (value) => Array.isArray(value) && value.length === 0,
    print: (items, format) =>
      (items as unknown[]).map((each) => item.print?.(each, format) ?? each),
  };
}

/** A list in which no item may be repeated. */
export function set<T>(item: Shape<T>): Shape<T[]> {
  return refined(list(item), (values, node, at) => {
    const repeated = findRepeated(node);
    if (repeated !== undefined) {
      throw invalid(repeated, at, `has ${contentOf(repeated)} twice. Remove one.`);
    }
    return values;
  });
}

/** The first item of a list that is equal to an earlier one. */
export function findRepeated(node: Node): Node | undefined {
  const seen = new Set<string>();
  return node.kind === "list"
    ? node.items.find((each) => seen.size === seen.add(contentOf(each)).size)
    : undefined;
}

/** A string stands for a list of one. */
export function oneOrMore<T>(shape: Shape<T>): Shape<T> {
  return withShortForm(shape, (node) =>
    node.kind === "string" ? listOf([node], node.place) : undefined,
  );
}

/** The text of an item up to a `=`. */
export const byName: KeyOf = (item) => (isScalar(item) ? item.text.split("=", 1)[0] : undefined);

/** A list of strings. */
export const strings: Shape<string[]> = list(string);

/** A list of strings, without those that are repeated. */
export const names: Shape<string[]> = list(string, byName);

function contentOf(node: Node): string {
  if (node.kind !== "mapping") return JSON.stringify(toPlain(node));
  const fields = [...node.entries].map(
    ([key, child]) => `${JSON.stringify(key)}:${contentOf(child)}`,
  );
  return `{${fields.sort().join(",")}}`;
}
