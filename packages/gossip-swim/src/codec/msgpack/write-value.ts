import type { Packer } from "./packer.ts";

/** Values that Go encodes from structs, maps, slices, text and numbers. */
export type Writable =
  | number
  | boolean
  | string
  | Uint8Array
  | readonly Writable[]
  | WritableFields;

/** A struct or map. Written with sorted keys, as Go does. */
export interface WritableFields {
  readonly [key: string]: Writable;
}

/** Writes a value with any nesting. For rare messages; frequent ones have specialised writers. */
export function writeValue(packer: Packer, value: Writable): void {
  if (typeof value === "number") packer.uint(value);
  else if (typeof value === "boolean") packer.bool(value);
  else if (typeof value === "string") packer.text(value);
  else if (value instanceof Uint8Array) packer.bytes(value);
  else if (isList(value)) {
    packer.list(value.length);
    for (const item of value) writeValue(packer, item);
  } else {
    const keys = Object.keys(value).sort();
    packer.map(keys.length);
    for (const key of keys) {
      packer.text(key);
      writeValue(packer, value[key] ?? 0);
    }
  }
}

function isList(value: readonly Writable[] | WritableFields): value is readonly Writable[] {
  return Array.isArray(value);
}
