import { NodeError } from "@waggle/node/host";

export { codeOf, messageOf } from "@waggle/node/internal";

/** The command cannot be carried out as it was given. */
export function refusal(message: string, options?: ErrorOptions): NodeError {
  return new NodeError("invalid-argument", message, options);
}

/** Something that the command needs does not work now. */
export function unavailable(message: string, options?: ErrorOptions): NodeError {
  return new NodeError("unavailable", message, options);
}
