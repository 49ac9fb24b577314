import { isDeepStrictEqual } from "node:util";
import type { Docker } from "./docker.ts";

/**
 * Uses one option as a user would, and checks its effect. Throws a `Refusal` if the swarm refuses
 * it, and another error if it has no effect.
 */
export type Trial = (docker: Docker) => Promise<void>;

/** The trials of a command by option. The key `""` is the command without options. */
export type Trials = Readonly<Record<string, Trial>>;

/** The command prints a text that matches. */
export function prints(words: readonly string[], expected: RegExp): Trial {
  return async (docker) => {
    const printed = await docker.run(...words);
    if (!expected.test(printed)) {
      throw new Error(`docker ${words.join(" ")} printed ${JSON.stringify(printed)}`);
    }
  };
}

/** Expects a value at a path such as `Spec.Labels`. @throws if it is another one. */
export function expectAt(object: unknown, path: string, expected: unknown): void {
  let found = object;
  for (const key of path.split(".")) {
    found = typeof found === "object" && found !== null ? Reflect.get(found, key) : undefined;
  }
  if (!matches(found, expected)) throw new Error(`${path} is ${JSON.stringify(found)}`);
}

/**
 * Objects can have more properties than expected. A regular expression is applied to the value as
 * JSON.
 */
function matches(found: unknown, expected: unknown): boolean {
  if (expected instanceof RegExp) return expected.test(JSON.stringify(found ?? null));
  if (typeof expected !== "object" || expected === null || Array.isArray(expected)) {
    return isDeepStrictEqual(found, expected);
  }
  return (
    typeof found === "object" &&
    found !== null &&
    Object.entries(expected).every(([key, value]) => matches(Reflect.get(found, key), value))
  );
}
