import type { ClientError } from "@waggle/client";

/** Whether a call failed because the node gave no answer, or only a part of one. */
export function isUnanswered({ code }: ClientError): boolean {
  return code === "unreachable" || code === "interrupted" || code === "timeout";
}
