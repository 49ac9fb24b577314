import type { TransportError } from "../errors.ts";
import { invalid } from "./failures.ts";

/** Creates the error for an invalid value from the application. `rule` states the requirement. */
export function invalidValueError(rule: string, value: unknown): TransportError {
  return invalid(`${rule}, not ${describe(value)}`);
}

/** @throws TransportError `invalid-argument`. */
export function requireType(value: unknown, what: string, type: "function" | "string"): void {
  if (typeof value !== type) throw invalidValueError(`${what} must be a ${type}`, value);
}

/** @throws TransportError `invalid-argument`. */
export function requireMethods<T>(
  port: T,
  what: string,
  names: readonly (keyof T & string)[],
): void {
  for (const name of names) requireType(port?.[name], `${what}.${name}`, "function");
}

/** @throws TransportError `invalid-argument`. */
export function requireArray(value: unknown, what: string): void {
  if (!Array.isArray(value)) throw invalidValueError(`${what} must be an array`, value);
}

/** Whether a value is a Uint8Array, including one from another realm (as under Jest). */
export function isBytes(value: unknown): boolean {
  if (value instanceof Uint8Array) return true;
  return ArrayBuffer.isView(value) && Reflect.get(value, Symbol.toStringTag) === "Uint8Array";
}

/** Whether a value is a promise of any library. */
export function isThenable(value: unknown): value is PromiseLike<unknown> {
  return typeof (value as Partial<PromiseLike<unknown>> | undefined)?.then === "function";
}

/**
 * Describes a value for an error message. Omits the contents of strings and objects, which may be
 * secret.
 */
function describe(value: unknown): string {
  if (isThenable(value)) return "a promise";
  if (isBytes(value)) return "bytes";
  if (typeof value === "object" && value !== null) return "an object";
  return ["string", "function"].includes(typeof value) ? `a ${typeof value}` : String(value);
}
