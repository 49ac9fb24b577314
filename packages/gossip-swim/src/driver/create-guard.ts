import { inspect } from "node:util";
import { CallbackGuard } from "../callback-guard.ts";
import { warningsMax } from "../limits.ts";

/**
 * Creates a wrapper that catches errors from application callbacks. If there is no error handler,
 * or it fails too, each distinct error is emitted as a process warning.
 */
export function createGuard(onError: ((error: unknown) => unknown) | undefined): CallbackGuard {
  const warned = new Set<string>();
  const warning = new CallbackGuard((error, what) => {
    const message = `${what} failed: ${error instanceof Error ? error.message : inspect(error)}`;
    if (warned.has(message) || warned.size >= warningsMax) return;
    warned.add(message);
    process.emitWarning(message, { type: "SwimWarning", detail: inspect(error) });
  });
  if (onError === undefined) return warning;
  return new CallbackGuard((error) => warning.call("the handler of errors", () => onError(error)));
}
