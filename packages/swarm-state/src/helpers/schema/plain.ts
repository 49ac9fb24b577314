import { utf8Length } from "../utf8.ts";
import { PLAIN_DEPTH_MAX } from "../limits.ts";
import { ShapeError } from "./schema.ts";

/** Size of plain data. */
export interface PlainSize {
  /** Number of objects and arrays. */
  readonly values: number;
  /** How deeply they are nested; 0 if none contains another one. */
  readonly depth: number;
  /** Its JSON text has no more bytes than this. */
  readonly bytesMax: number;
}

/** Bytes of a UTF-16 code unit in JSON, at most: an escape sequence. */
const UNIT_BYTES_MAX = 6;
/** Bytes of a number, or of the brackets or quotes of another value, with separators. */
const VALUE_BYTES_MAX = 32;

/**
 * Checks that `value` is plain data: objects, arrays, strings, finite numbers, booleans, null and
 * undefined, nested at most `PLAIN_DEPTH_MAX` deep, with at most `valuesMax` objects and arrays.
 * Such data survives JSON, except for undefined fields, and has no cycles. Throws
 * {@link ShapeError}.
 */
export function assertPlain(value: unknown, valuesMax: number): void {
  new Walk(valuesMax, () => undefined).visit(value, 0);
}

/** As {@link assertPlain}; returns whether the value is deeply frozen. */
export function isFrozenPlain(value: unknown, valuesMax: number): boolean {
  let isFrozen = true;
  const walk = new Walk(valuesMax, (item) => {
    isFrozen &&= Object.isFrozen(item);
  });
  walk.visit(value, 0);
  return isFrozen;
}

/** As {@link assertPlain}, and deeply freezes the value. Returns its size. */
export function freezePlain(value: unknown, valuesMax: number): PlainSize {
  const walk = new Walk(valuesMax, (item) => Object.freeze(item));
  walk.visit(value, 0);
  return walk;
}

/** Frozen values that are part of many objects, or were prepared for a large one. */
const sharedParts = new WeakMap<object, PlainSize>();

/** As {@link freezePlain}. When `value` is part of another value later, it is not read again. */
export function freezeSharedPart(value: object, valuesMax: number): void {
  if (sharedParts.has(value)) return;
  const { values, depth, bytesMax } = freezePlain(value, valuesMax);
  sharedParts.set(value, { values, depth, bytesMax });
}

/** Whether {@link freezeSharedPart} was called for `value`. */
export function isSharedPart(value: unknown): boolean {
  return typeof value === "object" && value !== null && sharedParts.has(value);
}

const bytesOfSharedParts = new WeakMap<object, number>();

/**
 * Bytes of the JSON text of a shared part. It is encoded only once. From then on, size calculations
 * use this number instead of an estimate.
 */
export function measureSharedPart(part: object): number {
  const bytes = bytesOfSharedParts.get(part) ?? utf8Length(JSON.stringify(part));
  bytesOfSharedParts.set(part, bytes);
  return bytes;
}

/** Bytes of the JSON text of an object. */
export function jsonBytes(value: object): number {
  const own: Record<string, unknown> = { ...value };
  let sharedBytes = 0;
  for (const [key, part] of Object.entries(own)) {
    if (!isContainer(part) || !sharedParts.has(part)) continue;
    // A placeholder of one byte.
    own[key] = 0;
    sharedBytes += measureSharedPart(part) - 1;
  }
  return sharedBytes + utf8Length(JSON.stringify(own));
}

class Walk implements PlainSize {
  values = 0;
  depth = 0;
  bytesMax = 0;
  readonly #valuesMax: number;
  readonly #leave: (item: object) => void;

  constructor(valuesMax: number, leave: (item: object) => void) {
    this.#valuesMax = valuesMax;
    this.#leave = leave;
  }

  visit(item: unknown, depth: number): void {
    this.bytesMax += VALUE_BYTES_MAX;
    if (this.#isScalar(item)) return;
    if (!isContainer(item)) throw new ShapeError("value: expected plain data");
    const known = sharedParts.get(item);
    this.values += known?.values ?? 1;
    this.depth = Math.max(this.depth, depth + (known?.depth ?? 0));
    if (this.values > this.#valuesMax) {
      throw new ShapeError(`value: more than ${this.#valuesMax} objects and arrays`);
    }
    if (this.depth > PLAIN_DEPTH_MAX) throw new ShapeError("value: nested too deeply");
    if (known !== undefined) {
      this.bytesMax += bytesOfSharedParts.get(item) ?? known.bytesMax;
      return;
    }
    if (Array.isArray(item)) this.#visitItems(item, depth);
    else {
      for (const key in item) {
        this.bytesMax += UNIT_BYTES_MAX * key.length;
        this.visit((item as Record<string, unknown>)[key], depth + 1);
      }
    }
    this.#leave(item);
  }

  #visitItems(items: readonly unknown[], depth: number): void {
    for (const item of items) {
      // JSON would turn it into null.
      if (item === undefined) throw new ShapeError("value: expected lists without undefined items");
      this.visit(item, depth + 1);
    }
  }

  #isScalar(item: unknown): boolean {
    switch (typeof item) {
      case "string":
        this.bytesMax += UNIT_BYTES_MAX * item.length;
        return true;
      case "number":
        if (!Number.isFinite(item)) throw new ShapeError("value: expected finite numbers");
        return true;
      case "boolean":
      case "undefined":
        return true;
      default:
        return item === null;
    }
  }
}

function isContainer(item: unknown): item is object {
  if (typeof item !== "object" || item === null) return false;
  if (Array.isArray(item)) return true;
  const prototype: unknown = Object.getPrototypeOf(item);
  return prototype === Object.prototype || prototype === null;
}
