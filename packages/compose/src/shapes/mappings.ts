import { ComposeError } from "../errors.ts";
import { isScalar, mappingOf, mapValues, type Node, scalarOf } from "../tree.ts";
import { SPECIAL_SPACE } from "../yaml/parse.ts";
import { findRepeated, list } from "./lists.ts";
import {
  type ValueContext,
  childContext,
  expandChild,
  expected,
  invalid,
  laterUnlessNull,
  merge,
  nullable,
  type FileContext,
  replaceOnMerge,
  type Shape,
  withShortForm,
} from "./shape.ts";
import { suggest } from "./suggest.ts";
import { anyText, string, toPlain } from "./values.ts";

/** A mapping in the model. */
export type Fields<T = unknown> = Record<string, T>;

/** The steps `expand` and `merge` of a mapping. */
function keyByKey(shapeOf: (key: string) => Shape | undefined): Pick<Shape, "expand" | "merge"> {
  return {
    expand: (node, origin) =>
      node.kind === "mapping"
        ? mapValues(node, (child, key) => expandChild(shapeOf(key), child, origin, key))
        : node,
    merge(base, over) {
      if (base.kind !== "mapping" || over.kind !== "mapping") return laterUnlessNull(base, over);
      const entries = new Map(base.entries);
      for (const [key, child] of over.entries) {
        entries.set(key, merge(shapeOf(key), entries.get(key), child));
      }
      return { ...base, entries };
    },
  };
}

/** The value of an `x-` key. It merges like the others. */
const extension: Shape = {
  read: toPlain,
  merge: (base, over) =>
    (over.kind === "list" ? extensionList : extensionMapping).merge?.(base, over) ?? over,
};
const extensionList = list(extension);
const extensionMapping = keyByKey(() => extension);

interface StructOptions {
  readonly required?: readonly string[];
  /** Default values for omitted keys. */
  readonly defaults?: Fields;
}

/** A mapping with known keys, and any that start with `x-`. */
export function struct(
  table: Fields<Shape>,
  { required = [], defaults = {} }: StructOptions = {},
): Shape<Fields> {
  const shapes = new Map(Object.entries(table));
  const shapeOf = (key: string): Shape | undefined =>
    key.startsWith("x-") ? extension : shapes.get(key);
  return {
    ...keyByKey(shapeOf),
    read(node, at) {
      if (node.kind !== "mapping") throw expected("a mapping", node, at);
      // Check for unknown keys first: a misindented key also leaves its parent without a value,
      // which would give a more confusing error.
      node.entries.forEach((child, key) => {
        if (shapeOf(key) === undefined) throw unknownKey(key, child, at, shapes.keys());
      });
      const fields: Fields = {};
      node.entries.forEach((child, key) => {
        const shape = shapes.get(key) ?? extension;
        const value = shape.read(child, childContext(at, key));
        if (value !== undefined && shape.isEmpty?.(value) !== true) fields[key] = value;
      });
      const missing = required.find((key) => !node.entries.has(key));
      if (missing !== undefined) throw invalid(node, at, `needs the key "${missing}".`);
      for (const [key, value] of Object.entries(defaults)) {
        if (!node.entries.has(key)) {
          fields[key] = typeof value === "object" && value !== null ? { ...value } : value;
        }
      }
      return fields;
    },
    print(fields, format) {
      const printed: Fields = {};
      for (const [key, value] of Object.entries(fields as Fields)) {
        const shape = shapes.get(key);
        // JSON has no `x-` keys, and YAML no nulls.
        if (format === "json" ? shape === undefined : shape !== undefined && value === null) {
          continue;
        }
        printed[key] =
          value === null || shape?.print === undefined ? value : shape.print(value, format);
      }
      return printed;
    },
  };
}

function unknownKey(
  key: string,
  { place }: Node,
  { path }: ValueContext,
  known: Iterable<string>,
): ComposeError {
  if (/^[^\S ]/.test(key)) return new ComposeError("syntax", SPECIAL_SPACE, place);
  const where = path === "" ? "at the top of a Compose file" : `in ${path}`;
  const advice = suggest(key, known) || ' Check its indentation. Own keys start with "x-".';
  return new ComposeError("invalid", `the key "${key}" is not allowed ${where}.${advice}`, place);
}

/** A mapping whose keys the author chooses. */
export function mapOf<T>(value: Shape<T>): Shape<Fields<T>> {
  return {
    ...keyByKey(() => value),
    read(node, at) {
      if (node.kind !== "mapping") throw expected("a mapping", node, at);
      return Object.fromEntries(
        [...node.entries].map(([key, child]) => [key, value.read(child, childContext(at, key))]),
      );
    },
    isEmpty: (fields) => Object.keys(fields as Fields).length === 0,
    print: (fields, format) =>
      Object.fromEntries(
        Object.entries(fields as Fields).map(([key, each]) => [
          key,
          each === null ? each : (value.print?.(each, format) ?? each),
        ]),
      ),
  };
}

/** Like `mapOf`. A list of names stands for a mapping in which each has the value `short`. */
export function mapOrNameList<T>(
  value: Shape<T>,
  short: (item: Node) => Node = ({ place }) => scalarOf(null, place),
): Shape<Fields<T>> {
  return withShortForm(mapOf(value), (node, origin) => {
    if (node.kind !== "list") return undefined;
    const repeated = findRepeated(node);
    if (repeated !== undefined) throw invalid(repeated, origin, "has this name twice. Remove one.");
    return mappingOf(
      node.items.map((item, index) => [
        string.read(item, childContext(origin, index)),
        short(item),
      ]),
      node.place,
    );
  });
}

/** A mapping, or a list of `NAME=value`. `bare` gives the value of an item that is only a name. */
export function pairs<T>(
  value: Shape<T>,
  bare: (name: string, item: Node, origin: FileContext) => string | null = () => null,
): Shape<Fields<T>> {
  return withShortForm(mapOf(replaceOnMerge(value)), (node, origin) => {
    if (node.kind !== "list") return undefined;
    const entries = node.items.map((item, index): [string, Node] => {
      const at = childContext(origin, index);
      if (item.kind === "mapping") {
        throw invalid(item, at, 'must be NAME=value. If it contains ": ", put it in quotes.');
      }
      const text = string.read(item, at);
      const end = text.indexOf("=");
      if (end < 0) return [text, scalarOf(bare(text, item, origin), item.place)];
      const references = (isScalar(item) ? item.references : undefined)?.map((reference) => ({
        ...reference,
        start: reference.start - (end + 1),
      }));
      return [text.slice(0, end), { ...scalarOf(text.slice(end + 1), item.place), references }];
    });
    return mappingOf(entries, node.place);
  });
}

/** Labels and the like. A name without a value is empty. */
export const labels: Shape<Fields<string>> = pairs(anyText);

/**
 * Variables. A name without a value is null. With `inherit`, such an item of a list takes the value
 * that its file sees.
 */
export function variables({ inherit = false }: { inherit?: boolean } = {}): Shape<Fields> {
  const shape = pairs(nullable(anyText, null), (name, _item, { lookup }) =>
    inherit ? (lookup(name) ?? null) : null,
  );
  return withShortForm(shape, (node, origin) => {
    const spaced =
      node.kind === "list"
        ? node.items.find((item) => item.kind === "string" && /^[^=]*\s(?:=|$)/.test(item.text))
        : undefined;
    if (spaced !== undefined) {
      throw invalid(spaced, origin, "has a name that ends with a space. Write NAME=value.");
    }
    return undefined;
  });
}
