// Runtime argument checks for JavaScript callers. Without them, an invalid argument would silently
// match nothing or skip a condition.
import { describeValue } from "../helpers/values.ts";
import { StoreError } from "../core/errors.ts";
import { SHORT_TEXT_MAX } from "../core/limits.ts";
import { isPlain } from "../helpers/schema/schema.ts";

export function wrongArgument(name: string, expected: string, value: unknown): StoreError {
  return new StoreError("misuse", `${name} must be ${expected}, not ${describeValue(value)}`);
}

export function checkText(name: string, value: unknown): void {
  if (typeof value !== "string") throw wrongArgument(name, "a string", value);
}

export function checkId(name: string, id: string): void {
  checkText(name, id);
  if (id !== "" && id.length <= SHORT_TEXT_MAX) return;
  throw new StoreError(
    "invalid-object",
    `${name} has 1 to ${SHORT_TEXT_MAX} UTF-16 code units, not ${id.length}`,
  );
}

export function checkFlag(name: string, value: unknown): void {
  if (typeof value !== "boolean") throw wrongArgument(name, "true or false", value);
}

/** Refuses a misspelt option. */
export function checkOptions(options: unknown, names: readonly string[]): void {
  if (!isPlain(options)) throw wrongArgument("the options", `{ ${names.join(", ")} }`, options);
  for (const name in options) {
    if (!names.includes(name)) {
      throw new StoreError("misuse", `${name} is not an option; expected ${names.join(", ")}`);
    }
  }
}

export function checkMethods(name: string, value: unknown, methods: readonly string[]): void {
  if (!isPlain(value) || methods.some((method) => typeof value[method] !== "function")) {
    throw wrongArgument(name, `an object with ${methods.join(" and ")}`, value);
  }
}
