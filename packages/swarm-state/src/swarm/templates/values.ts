import type { Bytes } from "./bytes.ts";

/**
 * A value of a template. A `bigint` is Go's `int`, and a `number` its `uint8`, which `index` takes
 * from a string.
 */
export type Value = Bytes | bigint | number | boolean | null | CompositeValue;

/** Values by name: a struct, a pointer to a struct, or a map with sorted keys. */
export interface CompositeValue {
  readonly kind: "struct" | "pointer" | "map";
  readonly entries: ReadonlyMap<Bytes, Value>;
}

export function isComposite(value: Value): value is CompositeValue {
  return typeof value === "object" && value !== null;
}

export function isInteger(value: Value): value is bigint | number {
  return typeof value === "bigint" || typeof value === "number";
}

export function isTrue(value: Value): boolean {
  return isComposite(value) ? value.entries.size > 0 : Boolean(value);
}

/** Go's name of the type, or the kind of a composite value. */
export function typeOf(value: Value): string {
  if (value === null) return "nil";
  if (typeof value === "object") return value.kind === "map" ? "map" : "struct";
  if (typeof value === "string") return "string";
  if (typeof value === "boolean") return "bool";
  return typeof value === "bigint" ? "int" : "uint8";
}

/** What an action prints for a value. It differs from `print` for nil and for pointers. */
export function printableValue(value: Value): Value {
  if (value === null) return "<no value>";
  return isComposite(value) && value.kind === "pointer" ? { ...value, kind: "struct" } : value;
}
