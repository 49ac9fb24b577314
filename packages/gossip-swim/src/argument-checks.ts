import { SwimError } from "./errors.ts";

/**
 * Creates the error for an invalid value from the application. `rule` states the requirement, such
 * as "meta must be a Uint8Array".
 */
export function invalidValueError(rule: string, value: unknown): SwimError {
  return new SwimError("invalid-argument", `${rule}, not ${describe(value)}`);
}

/** @throws SwimError `invalid-argument` */
export function requireType(value: unknown, what: string, type: "function" | "string"): void {
  if (typeof value !== type) throw invalidValueError(`${what} must be a ${type}`, value);
}

/** @throws SwimError `invalid-argument` */
export function requireMethods<T>(
  port: T,
  what: string,
  names: readonly (keyof T & string)[],
): void {
  for (const name of names) requireType(port?.[name], `${what}.${name}`, "function");
}

/**
 * Asserts that a value is a Uint8Array, including one from another realm (as under Jest).
 * @throws SwimError `invalid-argument`
 */
export function requireBytes(value: unknown, what: string): asserts value is Uint8Array {
  if (ArrayBuffer.isView(value) && Reflect.get(value, Symbol.toStringTag) === "Uint8Array") return;
  throw invalidValueError(`${what} must be a Uint8Array`, value);
}

/**
 * Copies bytes that are used later, because the application may reuse its buffer.
 * @throws SwimError `invalid-argument`
 */
export function copyBytesArgument(value: unknown, what: string, bytesMax: number): Uint8Array {
  requireBytes(value, what);
  if (value.length <= bytesMax) return new Uint8Array(value);
  throw invalidValueError(`${what} must have at most ${bytesMax} bytes`, value.length);
}

/** @throws SwimError `invalid-argument` */
export function checkRandom(value: unknown): number {
  if (typeof value === "number" && value >= 0 && value < 1) return value;
  throw invalidValueError("random must return a number in [0, 1)", value);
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
  if (Array.isArray(value)) return "an array";
  if (typeof value === "object" && value !== null) return "an object";
  return ["string", "function"].includes(typeof value) ? `a ${typeof value}` : String(value);
}
