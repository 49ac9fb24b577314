import { inspect } from "node:util";
import { Guard } from "../guard.ts";
import { warningsMax } from "../limits.ts";

/** Creates a guard that never throws. Without a handler, or if that fails too, each different error is a warning of the process. */
export function createGuard(onError: ((error: unknown) => unknown) | undefined): Guard {
  const warned = new Set<string>();
  const warning = new Guard((error, what) => {
    const message = `${what} failed: ${error instanceof Error ? error.message : inspect(error)}`;
    if (warned.has(message) || warned.size >= warningsMax) return;
    warned.add(message);
    process.emitWarning(message, { type: "SwimWarning", detail: inspect(error) });
  });
  if (onError === undefined) return warning;
  return new Guard((error) => warning.call("the handler of errors", () => onError(error)));
}
