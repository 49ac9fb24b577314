import { invalidArgument, type RaftNodeError } from "./errors.ts";
import { isBytes, typeNameOf } from "./internal/is-bytes.ts";

// Runtime argument checks for JavaScript callers. Each throws RaftNodeError `invalid-argument`.

/** Checks a value with `typeof`. Null and byte arrays do not count as objects. */
export function checkType(
  name: string,
  value: unknown,
  type: "object" | "function" | "boolean" | "string",
): void {
  if (typeof value === type && value !== null && !isBytes(value)) return;
  throw wrongType(name, type === "object" ? "an object" : `a ${type}`, value);
}

/** Checks that a value is an object with these methods. */
export function checkMethods(name: string, value: unknown, methods: readonly string[]): void {
  checkType(name, value, "object");
  if (value instanceof Promise) throw invalidArgument(`${name} is a promise; await it first`);
  for (const method of methods) {
    checkType(`${name}.${method}`, Reflect.get(value as object, method), "function");
  }
}

/** Checks the id of a member. */
export function checkId(name: string, id: unknown): void {
  if (!Number.isSafeInteger(id) || Number(id) < 1) throw wrongType(name, "a positive integer", id);
}

/** Checks a list of ids. */
export function checkIds(name: string, ids: unknown): void {
  if (!Array.isArray(ids)) throw wrongType(name, "an array", ids);
  for (const id of ids) checkId(`each of ${name}`, id);
}

/** Checks a network address. */
export function checkAddress(name: string, address: unknown): void {
  const { host, port } = (address ?? {}) as Record<string, unknown>;
  if (typeof host === "string" && Number.isInteger(port)) return;
  throw invalidArgument(`${name} must be like { host: "10.0.0.1", port: 7000 }`);
}

/** Checks the last argument of a call. */
export function checkCallOptions(options: unknown): void {
  checkType("options", options, "object");
  const { signal, timeoutMs, aborted } = options as Record<string, unknown>;
  if (aborted !== undefined) throw invalidArgument("pass a signal as { signal }");
  if (signal !== undefined) checkMethods("signal", signal, ["addEventListener"]);
  if (timeoutMs !== undefined && (typeof timeoutMs !== "number" || Number.isNaN(timeoutMs))) {
    throw wrongType("timeoutMs", "a number", timeoutMs);
  }
}

/** Validates and copies bytes, because the log retains them and the caller may reuse its buffer. */
export function copyBytes(name: string, bytes: unknown, least: number, most: number): Uint8Array {
  if (!isBytes(bytes)) throw wrongType(name, "a Uint8Array, such as Buffer.from(text)", bytes);
  const { byteLength } = bytes;
  if (byteLength < least || byteLength > most) {
    throw invalidArgument(`${name} must have ${least} to ${most} bytes, not ${byteLength}`);
  }
  // A Buffer stays a Buffer. Its own `slice` would not copy.
  return Uint8Array.prototype.slice.call(bytes);
}

function wrongType(name: string, expected: string, value: unknown): RaftNodeError {
  const found = typeof value === "number" ? value : typeNameOf(value);
  return invalidArgument(`${name} must be ${expected}, not ${found}`);
}
