import { SwimError } from "./errors.ts";

/** The error for a wrong value from the application. `rule` says what is right, such as "meta must be a Uint8Array". */
export function mistake(rule: string, value: unknown): SwimError {
  return new SwimError("invalid-argument", `${rule}, not ${describe(value)}`);
}

/** Shows no text and no content of objects, because they may be secret. */
function describe(value: unknown): string {
  if (value instanceof Promise) return "a promise";
  if (Array.isArray(value)) return "an array";
  if (typeof value === "object" && value !== null) return "an object";
  return ["string", "function"].includes(typeof value) ? `a ${typeof value}` : String(value);
}
