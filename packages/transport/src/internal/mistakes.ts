import type { TransportError } from "../errors.ts";
import { invalid } from "./failures.ts";

/** The error for a wrong value from the user. `rule` says what is right. */
export function mistake(rule: string, value: unknown): TransportError {
  return invalid(`${rule}, not ${describe(value)}`);
}

/** @throws TransportError `invalid-argument`. */
export function requireType(value: unknown, what: string, type: "function" | "string"): void {
  if (typeof value !== type) throw mistake(`${what} must be a ${type}`, value);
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
  if (!Array.isArray(value)) throw mistake(`${what} must be an array`, value);
}

/** Also true for the arrays of another realm, as under Jest. */
export function isBytes(value: unknown): boolean {
  if (value instanceof Uint8Array) return true;
  return ArrayBuffer.isView(value) && Reflect.get(value, Symbol.toStringTag) === "Uint8Array";
}

/** Whether a value is a promise of any library. */
export function isThenable(value: unknown): value is PromiseLike<unknown> {
  return typeof (value as Partial<PromiseLike<unknown>> | undefined)?.then === "function";
}

/** Shows no text and no content of objects, because they may be secret. */
function describe(value: unknown): string {
  if (isThenable(value)) return "a promise";
  if (isBytes(value)) return "bytes";
  if (typeof value === "object" && value !== null) return "an object";
  return ["string", "function"].includes(typeof value) ? `a ${typeof value}` : String(value);
}
