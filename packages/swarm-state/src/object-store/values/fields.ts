// Compares and copies values field by field. The values may be unvalidated input, which need not be
// JSON data.
import { PLAIN_DEPTH_MAX } from "../../helpers/limits.ts";

/** The path to a nested value. Numbers are array indexes. */
export type Path = readonly (string | number)[];

type ArrayOrPlainObject = Readonly<Record<string, unknown>>;

/** Whether `value` is an array or a plain object. */
export function isArrayOrPlainObject(value: unknown): value is ArrayOrPlainObject {
  if (typeof value !== "object" || value === null) return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === Object.prototype || prototype === null || Array.isArray(value);
}

function fieldOf(value: unknown, key: string | number): unknown {
  return isArrayOrPlainObject(value) && Object.hasOwn(value, key) ? value[key] : undefined;
}

export function partAt(value: unknown, path: Path): unknown {
  return path.reduce(fieldOf, value);
}

/** Like {@link partAt}, but for all positions in each array, because items may have moved. */
export function partsAt(value: unknown, path: Path): unknown[] {
  const step = (part: unknown, key: string | number): unknown =>
    typeof key === "number" && Array.isArray(part) ? part : [fieldOf(part, key)];
  return path
    .reduce((parts, key) => parts.flatMap((part) => step(part, key)), [value])
    .filter((part) => part !== undefined);
}

/** The path without its positions, as in `steps.note`. */
export function nameOf(path: Path): string {
  return path.filter((key) => typeof key === "string").join(".");
}

/** Groups the paths that differ only in their positions. */
export function byField(paths: readonly Path[]): Iterable<readonly [Path, ...Path[]]> {
  const groups = new Map<string, [Path, ...Path[]]>();
  for (const path of paths) {
    const field = JSON.stringify(path.map((key) => (typeof key === "number" ? 0 : key)));
    if (groups.get(field)?.push(path) === undefined) groups.set(field, [path]);
  }
  return groups.values();
}

/** The smallest parts of `from` that `to` has changed, or lacks. */
export function changedPaths(from: unknown, to: unknown): Path[] {
  const found: Path[] = [];
  if (from !== to) compare(from, to, [], found);
  return found;
}

/**
 * Collects the paths at which two values differ. It runs on most writes, so it copies `path` only
 * for a difference.
 */
function compare(from: unknown, to: unknown, path: (string | number)[], found: Path[]): void {
  const isArray = Array.isArray(from);
  const areAlike = isArray
    ? Array.isArray(to)
    : isArrayOrPlainObject(from) && isArrayOrPlainObject(to) && !Array.isArray(to);
  if (!areAlike || path.length > PLAIN_DEPTH_MAX) {
    if (from !== undefined && timeOf(from) !== timeOf(to)) found.push(path.slice());
    return;
  }
  const [a, b] = [from as ArrayOrPlainObject, to as ArrayOrPlainObject];
  if (isArray && a["length"] !== b["length"]) found.push(path.slice());
  for (const key of isArray ? from.keys() : Object.keys(a)) {
    if (a[key] === b[key]) continue;
    path.push(key);
    compare(a[key], b[key], path, found);
    path.pop();
  }
}

/** Returns a date's timestamp. For other values, returns NaN, which equals nothing. */
function timeOf(value: unknown): number {
  return typeof value === "object" &&
    value !== null &&
    "getTime" in value &&
    !isArrayOrPlainObject(value)
    ? Number(value)
    : NaN;
}

/** Whether `stored`, which is JSON data, has a part that `value` lacks. */
export function lacksPart(value: unknown, stored: unknown): boolean {
  if (value === undefined) return true;
  if (value === stored || !isArrayOrPlainObject(stored)) return false;
  for (const key in stored) if (lacksPart(fieldOf(value, key), stored[key])) return true;
  return false;
}

export function isSame(a: unknown, b: unknown): boolean {
  return a === b || changedPaths(a, b).length + changedPaths(b, a).length === 0;
}

/** Whether two values have the same top-level field. */
export function agree(a: unknown, b: unknown, name: string): boolean {
  return isSame(partAt(a, [name]), partAt(b, [name]));
}

export function shallowCopy(value: unknown): unknown {
  if (Array.isArray(value)) return value.slice();
  return isArrayOrPlainObject(value) ? { ...value } : value;
}

/** Copies all arrays and plain objects. The copy is not frozen. */
export function deepCopy(value: unknown, above: readonly unknown[] = []): unknown {
  if (!isArrayOrPlainObject(value) || above.includes(value) || above.length > PLAIN_DEPTH_MAX) {
    return value;
  }
  const copy = (part: unknown): unknown => deepCopy(part, [...above, value]);
  if (Array.isArray(value)) return value.map(copy);
  return Object.fromEntries(Object.entries(value).map(([key, part]) => [key, copy(part)]));
}

/** A copy of `value` whose parts at `paths` come from `other`. Without it, they are removed. */
export function withParts(value: unknown, paths: readonly Path[], other?: unknown): unknown {
  const copy = deepCopy(value);
  for (const path of paths) {
    const [parent, key, part] = [partAt(copy, path.slice(0, -1)), path.at(-1), partAt(other, path)];
    if (!isArrayOrPlainObject(parent) || key === undefined) continue;
    if (part === undefined) Reflect.deleteProperty(parent, key);
    else Reflect.defineProperty(parent, key, { value: part, enumerable: true });
  }
  return copy;
}
