import type { CliIo } from "../cli/context.ts";

/** A variable of the environment. An empty one counts as unset. */
export function variable(env: CliIo["env"], name: string): string | undefined {
  return env[name] === "" ? undefined : env[name];
}
