// Small functions that contexts, `@waggle/deploy` and the command line share.
import { type ClientError, isClientError } from "./errors.ts";
import type { Services } from "./services.ts";
import type { ServiceJson } from "./types/objects.ts";

/** Variables of the environment, such as `process.env`. */
export type Environment = Readonly<Record<string, string | undefined>>;

/** Docker's label for the objects of a stack. */
export const STACK_LABEL = "com.docker.stack.namespace";

/** The services of a stack, also of one that `docker stack deploy` has deployed. */
export function listStackServices(
  client: { readonly services: Services },
  name: string,
): Promise<ServiceJson[]> {
  return client.services.list({ filters: { label: `${STACK_LABEL}=${name}` } });
}

/** Whether the service is the job of a one-off command. */
export function isOneOff({ Spec }: ServiceJson): boolean {
  return Spec.Labels["waggle.one-off"] !== undefined;
}

/** Whether a call failed because the node gave no response, or only a part of one. */
export function isUnanswered({ code }: ClientError): boolean {
  return code === "unreachable" || code === "interrupted" || code === "timeout";
}

export function isNotFound(error: unknown): boolean {
  return isClientError(error) && error.status === 404;
}

/** A `catch` handler that turns a 404 into `undefined`, and throws all other errors. */
export function ignoreNotFound(error: unknown): undefined {
  if (!isNotFound(error)) throw error;
}

/** The `code` of anything that was thrown, `internal` if it has none. */
export function codeOf(error: unknown): string {
  const { code } = (error ?? {}) as { readonly code?: unknown };
  return typeof code === "string" ? code : "internal";
}

/**
 * Calls `listener` when the signal is aborted, or immediately if it already is. Returns a function
 * that stops listening.
 */
export function onAbort(signal: AbortSignal, listener: () => void): () => void {
  if (signal.aborted) listener();
  else signal.addEventListener("abort", listener, { once: true });
  return () => signal.removeEventListener("abort", listener);
}

/** Quotes a word for a shell. */
export function quote(word: string): string {
  return /^[\w./:@=+-]+$/.test(word) ? word : `'${word.replaceAll("'", String.raw`'\''`)}'`;
}
