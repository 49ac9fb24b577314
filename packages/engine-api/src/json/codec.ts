import { EngineApiError } from "../errors.ts";
import { JSON_DEPTH_MAX } from "../limits.ts";

/** Options for writing objects. */
export interface WriteStyle {
  /** Whether to include values that the user left at their defaults. */
  readonly insertDefaults: boolean;
}

/** Converts between `T`, a type of swarm-state, and `J`, Docker's JSON. */
export interface Codec<T, J = unknown> {
  /**
   * As in Go, an absent value or `null` means the zero value of the type.
   * @param ignored - Receives the paths of fields that Docker's API does not define.
   * @throws EngineApiError 400 if the value is invalid, 501 if it is not supported. The message
   *   names `path` or the field.
   */
  readonly read: (json: unknown, path: string, ignored?: string[]) => T;
  /** Returns `undefined` to omit the value. */
  readonly write: (value: T, style: WriteStyle) => J;
}

/** A codec that only parses, for request bodies. */
export type Reader<T> = Pick<Codec<T>, "read">;

/** Creates a codec for another type with the same information. */
export function convert<A, B, J = unknown>(
  codec: Codec<A, J>,
  by: { readonly read: (value: A) => B; readonly write: (value: B) => A },
): Codec<B, J> {
  return {
    read: (json, path, ignored) => by.read(codec.read(json, path, ignored)),
    write: (value, style) => codec.write(by.write(value), style),
  };
}

export function invalidJson(path: string, expected: string): EngineApiError {
  const field = path === "" ? "the body" : `field ${path}`;
  return new EngineApiError(400, `invalid JSON: ${field}: expected ${expected}`);
}

export function isAbsent(json: unknown): json is null | undefined {
  return json === undefined || json === null;
}

/**
 * Whether the value is `null`, zero, or an object with only such values; clients written in Go send
 * many of them. Objects nested deeper than any of Docker's count as non-zero.
 */
export function isZero(json: unknown, depth = 0): boolean {
  if (isAbsent(json)) return true;
  if (Array.isArray(json)) return json.length === 0;
  if (typeof json !== "object") return json === "" || json === 0 || json === false;
  return depth < JSON_DEPTH_MAX && Object.values(json).every((value) => isZero(value, depth + 1));
}

/**
 * The fields of an object, with `names` spelled as given: Go ignores their case. Other values have
 * no fields.
 */
export function spelledAs(
  json: unknown,
  names: readonly string[],
): Readonly<Record<string, unknown>> {
  if (typeof json !== "object" || json === null) return {};
  const spell = (key: string): string =>
    names.find((name) => name.toLowerCase() === key.toLowerCase()) ?? key;
  return Object.fromEntries(Object.entries(json).map(([key, value]) => [spell(key), value]));
}
