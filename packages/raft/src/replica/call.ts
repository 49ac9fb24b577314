import type { CallOptions } from "../node.ts";
import type { Replica } from "./replica.ts";
import { RaftNodeError } from "../errors.ts";
import { wasRemoved, wasStopped } from "./refusals.ts";

/** Throws if a call cannot continue. @throws RaftNodeError `not-a-member`, `stopped`, `aborted` (refused). */
export function checkCall(
  replica: Pick<Replica, "state" | "failure">,
  { signal }: CallOptions,
): void {
  if (replica.state === "removed") throw wasRemoved();
  if (replica.state !== "running") throw wasStopped(replica.failure);
  if (signal?.aborted !== true) return;
  const cause: unknown = signal.reason;
  throw new RaftNodeError("aborted", "the caller aborted the call", { cause });
}
