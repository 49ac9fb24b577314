// A shape is the schema of one value in the Compose specification. It defines the value's short
// forms, merging, validation and form in the model.
import { ComposeError } from "../errors.ts";
import type { LoadContext } from "../load-context.ts";
import { type Node, untagged } from "../tree.ts";

/** Where a value is in the project. */
export interface ValueContext {
  /** Such as `services.web.ports[0]`. */
  readonly path: string;
  readonly reading: LoadContext;
}

/** The context of one file, against which its values are resolved. */
export interface FileContext extends ValueContext {
  readonly directory: string;
  readonly lookup: (name: string) => string | undefined;
}

/** How a model is printed. */
export type PrintFormat = "json" | "yaml";

/** The schema of a value. Its processing steps are listed in the order in which they run. */
export interface Shape<T = unknown> {
  /**
   * For each file: returns the long form, with absolute paths. Leaves a value of the wrong kind to
   * `read`.
   */
  readonly expand?: (node: Node, origin: FileContext) => Node;
  /** Merges a later value over an earlier one. By default the later one wins, unless it is null. */
  readonly merge?: (base: Node, over: Node) => Node;
  /** Checks the merged value, and returns its form in the model. */
  readonly read: (node: Node, at: ValueContext) => T;
  /** Whether the model leaves a key with this value out. */
  readonly isEmpty?: ((value: unknown) => boolean) | undefined;
  /** Returns the form for printing, if that is not the one in the model. */
  readonly print?: (value: unknown, format: PrintFormat) => unknown;
}

/** Runs the step `expand`. */
export function expand(shape: Shape | undefined, node: Node, origin: FileContext): Node {
  const expanded = shape?.expand?.(node, origin) ?? node;
  return expanded.tag === node.tag ? expanded : { ...expanded, tag: node.tag };
}

/**
 * Runs the step `merge`. The tags of `over` stay in the result, because they also apply to the
 * values that `base` is later merged over.
 */
export function merge(shape: Shape | undefined, base: Node | undefined, over: Node): Node {
  if (base === undefined || base.tag === "reset" || over.tag !== undefined) return over;
  return shape?.merge?.(base, over) ?? laterUnlessNull(base, over);
}

/** The later value, unless it is null. */
export function laterUnlessNull(base: Node, over: Node): Node {
  return over.kind === "null" ? untagged(base) : over;
}

/** The position of a key or an item. */
export function childContext({ path, reading }: ValueContext, step: string | number): ValueContext {
  if (typeof step === "number") return { path: `${path}[${step}]`, reading };
  return { path: path === "" ? step : `${path}.${step}`, reading };
}

/** Runs the step `expand` for a key or an item. */
export function expandChild(
  shape: Shape | undefined,
  node: Node,
  origin: FileContext,
  step: string | number,
): Node {
  if (shape?.expand === undefined) return node;
  const { reading, directory, lookup } = origin;
  return expand(shape, node, { path: childContext(origin, step).path, reading, directory, lookup });
}

/**
 * Creates the error for an invalid value. The message is the value's path, followed by `problem`.
 */
export function invalid(node: Node, at: ValueContext, problem: string): ComposeError {
  return new ComposeError("invalid", `${at.path} ${problem}`, node.place);
}

/** Names a node kind for an error message. */
export function describeKind(kind: Node["kind"]): string {
  if (kind === "integer" || kind === "float") return "a number";
  return kind === "time" ? "a date" : `a ${kind}`;
}

/** The error for a value of the wrong kind. */
export function expected(what: string, node: Node, at: ValueContext): ComposeError {
  if (node.kind === "null") {
    return invalid(node, at, `has no value. Give it ${what}, or remove it.`);
  }
  const advice = "written" in node && what.startsWith("a string") ? " Put it in quotes." : "";
  return invalid(node, at, `must be ${what}, not ${describeKind(node.kind)}.${advice}`);
}

/** Keeps the key in the model even if its value is false, zero or empty. */
export function keepEmpty<T>(shape: Shape<T>): Shape<T> {
  return { ...shape, isEmpty: undefined };
}

/** Like `keepEmpty`, but the printed JSON leaves an empty string out. */
export function keepEmptyInModel(shape: Shape<string>): Shape<string> {
  return {
    ...keepEmpty(shape),
    print: (text, format) => (text === "" && format === "json" ? undefined : text),
  };
}

/** A later value replaces an earlier one, also if it is a list or null. */
export function replaceOnMerge<T>(shape: Shape<T>): Shape<T> {
  return { ...shape, merge: (_base, over) => over };
}

/** The value may be null. The model then has `value`, or no key if that is undefined. */
export function nullable<T>(shape: Shape<T>, value?: null): Shape<T | null | undefined> {
  return { ...shape, read: (node, at) => (node.kind === "null" ? value : shape.read(node, at)) };
}

/** Adds a short form. `lengthen` returns undefined for other forms. */
export function withShortForm<T>(
  shape: Shape<T>,
  lengthen: (node: Node, origin: FileContext) => Node | undefined,
): Shape<T> {
  return {
    ...shape,
    expand: (node, origin) => expand(shape, lengthen(node, origin) ?? node, origin),
  };
}

/** Adds a check or a conversion after `read`. */
export function refined<T, U>(
  shape: Shape<T>,
  refine: (value: T, node: Node, at: ValueContext) => U,
): Shape<U> {
  return { ...shape, read: (node, at) => refine(shape.read(node, at), node, at) };
}
