import { NodeError } from "@waggle/node/internal/host";

export { codeOf, messageOf } from "@waggle/node/internal";

/** Creates the error for a command that cannot run with the given arguments. */
export function refusal(message: string, options?: ErrorOptions): NodeError {
  return new NodeError("invalid-argument", message, options);
}

/** Creates the error for a dependency that is currently unavailable. */
export function unavailable(message: string, options?: ErrorOptions): NodeError {
  return new NodeError("unavailable", message, options);
}
