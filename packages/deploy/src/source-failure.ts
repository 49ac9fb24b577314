import { ClientError, isClientError } from "@waggle/client";
import { isUnanswered, messageOf } from "@waggle/client/internal";
import type { Source } from "@waggle/compose/stack";
import { DeployError, isDeployError } from "./errors.ts";

/**
 * Wraps the error of a source. A lost connection or leader keeps its code, so that the caller can
 * try again.
 */
export function failureOf({ name }: Pick<Source, "name">, cause: unknown): Error {
  if (isDeployError(cause) && cause.code === "hazard") return cause;
  const message = `${name}: ${messageOf(cause).replace(/[.\s]+$/, "")}. No service was changed.`;
  if (!isClientError(cause) || !(isUnanswered(cause) || lacksLeader(cause))) {
    return new DeployError("source-failed", message, { cause });
  }
  const { code, status, reason } = cause;
  return new ClientError(code, message, { status, reason, cause: cause.cause });
}

/**
 * Whether the error means that there is no leader. A full disk has the same HTTP status, but
 * retrying does not help there.
 */
function lacksLeader({ reason }: ClientError): boolean {
  return reason === "leader-unavailable" || reason === "unknown-outcome";
}
