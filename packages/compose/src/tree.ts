// The parsed tree of a YAML file. Nodes are immutable, so aliases and services that extend others
// can share them.
import type { SourceLocation } from "./errors.ts";
import type { VariableReference } from "./model/project.ts";

interface Located {
  /** For the value of a key, the line of the key. */
  readonly place: SourceLocation;
  /** How it is merged over an earlier value: `!reset` or `!override`. */
  readonly tag?: "reset" | "override" | undefined;
}

/** A single value. */
export interface Scalar extends Located {
  readonly kind: "string" | "integer" | "float" | "boolean" | "time" | "null";
  /** The value as Compose turns it into text: `31` for `0x1F`. */
  readonly text: string;
  /** The original text, if YAML parsed it as something other than a string. */
  readonly written?: string;
  /** For a resolved path: whether it was written relative to its file. */
  readonly wasRelative?: boolean;
  /** Whether the text began with the variable `PWD`. */
  readonly beganWithPwd?: boolean | undefined;
  /** The references to variables that were replaced in the text. */
  readonly references?: readonly VariableReference[] | undefined;
}

/** A list of YAML. */
export interface List extends Located {
  readonly kind: "list";
  readonly items: readonly Node[];
}

/** A mapping of YAML. */
export interface Mapping extends Located {
  readonly kind: "mapping";
  readonly entries: ReadonlyMap<string, Node>;
}

/** Any value. */
export type Node = Scalar | List | Mapping;

/** The keys and indexes that lead to a value. */
export type Path = readonly (string | number)[];

/** Creates a string, or null. */
export function scalarOf(text: string | null, place: SourceLocation): Scalar {
  return { kind: text === null ? "null" : "string", text: text ?? "", place };
}

/** Creates a list. */
export function listOf(items: readonly Node[], place: SourceLocation): List {
  return { kind: "list", items, place };
}

/** Creates a mapping. Of equal keys, the last one counts. */
export function mappingOf(
  entries: Iterable<readonly [string, Node]>,
  place: SourceLocation,
): Mapping {
  return { kind: "mapping", entries: new Map(entries), place };
}

/** Creates the long form of a value. Leaves out fields that are undefined. */
export function fieldsOf(
  fields: Readonly<Record<string, Node | string | undefined>>,
  place: SourceLocation,
): Mapping {
  const entries = new Map<string, Node>();
  for (const [key, value] of Object.entries(fields)) {
    if (value !== undefined) {
      entries.set(key, typeof value === "string" ? scalarOf(value, place) : value);
    }
  }
  return { kind: "mapping", entries, place };
}

/** Whether a node is a single value. */
export function isScalar(node: Node): node is Scalar {
  return node.kind !== "list" && node.kind !== "mapping";
}

/** The value of a key, if `node` is a mapping that has it. */
export function childOf(node: Node | undefined, key: string): Node | undefined {
  const child = node?.kind === "mapping" ? node.entries.get(key) : undefined;
  return child?.tag === "reset" ? undefined : child;
}

/** The text of a key, if it has a single value. */
export function textOf(node: Node | undefined, key: string): string | undefined {
  const child = childOf(node, key);
  return child !== undefined && isScalar(child) && child.kind !== "null" ? child.text : undefined;
}

/** A copy of a mapping with one key set, or removed. */
export function withChild(node: Mapping, key: string, child: Node | undefined): Mapping {
  const entries = new Map(node.entries);
  if (child === undefined) entries.delete(key);
  else entries.set(key, child);
  return { ...node, entries };
}

/**
 * A mapping with changed values, or `node` itself if none changes. Keys that are reset stay as they
 * are.
 */
export function mapValues(node: Mapping, change: (child: Node, key: string) => Node): Mapping {
  let entries: Map<string, Node> | undefined;
  node.entries.forEach((child, key) => {
    const changed = child.tag === "reset" ? child : change(child, key);
    if (changed !== child) (entries ??= new Map(node.entries)).set(key, changed);
  });
  return entries === undefined ? node : { ...node, entries };
}

/** A list with changed items, or `node` itself if none changes. */
export function mapItems(node: List, change: (item: Node) => Node): List {
  const items = node.items.map((item) => change(item));
  return items.every((item, index) => item === node.items[index]) ? node : { ...node, items };
}

/** Removes the tags, and the keys that are reset, once they have had their effect. */
export function untagged(node: Node): Node {
  if (node.tag !== undefined) return untagged({ ...node, tag: undefined });
  if (node.kind === "list") return mapItems(node, untagged);
  if (node.kind !== "mapping") return node;
  const kept = [...node.entries].filter(([, child]) => child.tag !== "reset");
  return mapValues(kept.length < node.entries.size ? mappingOf(kept, node.place) : node, untagged);
}

/** The place of the deepest part of a path that exists. */
export function locate(root: Node, path: Path): SourceLocation {
  return nearest(root, path).place;
}

/** Whether the part at `path` is a path that was written relative to its file. */
export function wasRelative(root: Node, path: Path): boolean {
  const node = nearest(root, path);
  return isScalar(node) && node.wasRelative === true;
}

/** Whether the part at `path` began with the variable `PWD`. */
export function beganWithPwd(root: Node, path: Path): boolean {
  const node = nearest(root, path);
  return isScalar(node) && node.beganWithPwd === true;
}

/** The references to variables in the text at `path`. */
export function referencesAt(root: Node, path: Path): readonly VariableReference[] {
  const node = nearest(root, path);
  return (isScalar(node) ? node.references : undefined) ?? [];
}

function nearest(root: Node, path: Path): Node {
  let node = root;
  for (const step of path) {
    const child = node.kind === "list" ? node.items[Number(step)] : childOf(node, String(step));
    if (child === undefined) break;
    node = child;
  }
  return node;
}
