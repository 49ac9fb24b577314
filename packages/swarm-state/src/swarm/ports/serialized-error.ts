import {
  TASK_ACCESS_REASONS,
  TaskAccessError,
  type TaskAccessErrorReason,
  type TaskAccessErrorCode,
} from "./task-access.ts";

/** A `TaskAccessError` as plain data, for another node or thread. */
export interface SerializedError {
  readonly code: TaskAccessErrorCode;
  readonly message: string;
  /** A later release may send one that this release does not know. */
  readonly reason?: string | undefined;
}

/** Converts anything that was thrown. */
export function serializeError(error: unknown): SerializedError {
  if (error instanceof TaskAccessError) {
    return { code: error.code, message: error.message, reason: error.reason };
  }
  if (!(error instanceof Error)) return { code: "failed", message: String(error) };
  const isDiskFull = "code" in error && error.code === "ENOSPC";
  return { code: "failed", message: error.message, reason: isDiskFull ? "disk-full" : undefined };
}

/** Converts the data back to an error. With `sender`, the error and its message name that node. */
export function deserializeError(
  { code, message, reason: sentReason }: SerializedError,
  sender?: { readonly id: string; readonly hostname: string },
): TaskAccessError {
  const reason =
    sentReason === undefined
      ? inferSystemReason(message)
      : TASK_ACCESS_REASONS.find((known) => known === sentReason);
  const text = sender === undefined ? message : `node ${sender.hostname}: ${message}`;
  return new TaskAccessError(code, text, { reason, nodeId: sender?.id });
}

/** Finds the reason in a message that a node has passed on from its system or its Docker Engine. */
function inferSystemReason(message: string): TaskAccessErrorReason | undefined {
  // eslint-disable-next-line waggle/codes -- This is a text of the system.
  if (/no space left/i.test(message)) return "disk-full";
  // eslint-disable-next-line waggle/codes -- This is a text of the Engine.
  return message.includes("not a directory") ? "not-a-directory" : undefined;
}
