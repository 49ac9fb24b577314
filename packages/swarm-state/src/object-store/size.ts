import { utf8Length } from "../helpers/utf8.ts";
import type { StoredObject } from "./kinds.ts";

/** The version, the times, the format, and the names of all fields. */
const METADATA_BYTES = 110;
const SCALAR_BYTES = 8;
/** Quotes or brackets, and a separator. */
const PUNCTUATION_BYTES = 3;

/** Estimates the bytes of an object's JSON text. The store's internal kinds do not count. */
export function sizeOf({ kind, id, value }: Pick<StoredObject, "kind" | "id" | "value">): number {
  if (kind.startsWith("$")) return 0;
  return METADATA_BYTES + kind.length + utf8Length(id) + valueBytes(value);
}

function valueBytes(value: unknown): number {
  if (typeof value === "string") return PUNCTUATION_BYTES + utf8Length(value);
  if (typeof value !== "object" || value === null) return SCALAR_BYTES;
  let bytes = PUNCTUATION_BYTES;
  if (Array.isArray(value)) for (const item of value) bytes += valueBytes(item);
  else for (const key in value) bytes += valueBytes(key) + valueBytes(Reflect.get(value, key));
  return bytes;
}
