import type { Conditions } from "../base/conditions.ts";
import { codeOf, messageOf } from "../base/errors.ts";
import type { Identity } from "../base/identity/identity.ts";
import { witnessFilePath } from "../member-files.ts";

/**
 * Why the manager of a node does not run.
 *
 * - `lost-log`: its log is missing, incomplete or damaged. It must not vote with its Raft id, and
 *   rejoins with a new one.
 * - `disk`: its log cannot be read or written now. It tries again.
 * - `other`: it failed for a reason that another attempt would meet again.
 */
export interface ManagerOutage {
  readonly kind: "lost-log" | "disk" | "other";
  readonly reason: string;
}

const LOST_LOG_CODES = ["log-lost", "wrong-store", "corrupt", "wrong-key", "invalid-initial-state"];
const FOUND_BY_PEERS = "the log lacks data that this manager had acknowledged";
const DISK_CODES = ["failed", "disk-full", "locked", "ENOSPC", "EDQUOT", "EROFS", "EIO"];

/** The message for a running manager whose log writes are stalled. */
export const LOG_STALLED =
  "The manager on this node cannot write its Raft log: the disk is full or does not respond. Free some space, or repair" +
  " the disk. The manager then continues automatically.";

/** Why the manager of this node does not work, for users. Empty if it does, or if there is none. */
export function managerProblem(conditions: Pick<Conditions, "all">): string {
  return conditions.all().find(({ kind }) => kind === "manager")?.message ?? "";
}

/** Classifies an error of the log or of the Raft member, also by its causes. */
export function outageOf(error: unknown): ManagerOutage {
  for (let cause = error; cause instanceof Error; cause = cause.cause) {
    if (LOST_LOG_CODES.includes(codeOf(cause))) {
      // The advice in Raft's own message is for programmers.
      if (cause.name === "RaftNodeError") return { kind: "lost-log", reason: FOUND_BY_PEERS };
      return { kind: "lost-log", reason: messageOf(codeOf(error) === "damaged" ? error : cause) };
    }
    if (DISK_CODES.includes(codeOf(cause))) return { kind: "disk", reason: cause.message };
  }
  return { kind: "other", reason: messageOf(error) };
}

/** Tells users what happened, and what is safe to do. */
export function describeOutage(
  { kind, reason }: ManagerOutage,
  identity: Identity,
  dataDirectory: string,
): string {
  switch (kind) {
    case "lost-log":
      return (
        `The manager on this node has lost its Raft log, or a part of it: ${reason}. It does not vote. Its tasks continue.` +
        ` ${repairAdvice(identity, dataDirectory)}`
      );
    case "disk":
      return (
        `The manager on this node cannot use its Raft log: ${reason}. Its tasks continue. Free some space, or repair the` +
        " disk. The manager then starts automatically."
      );
    case "other":
      return `The manager stopped: ${reason}. Its tasks continue. Solve the problem, then restart the node.`;
  }
}

/**
 * The repair advice. It never suggests a quorum recovery, which on this node would drop committed
 * changes.
 */
function repairAdvice(
  { nodeId, manager, managers, credentials }: Identity,
  dataDirectory: string,
): string {
  if (manager !== undefined && managers.every((other) => other.nodeId === nodeId)) {
    return (
      "It is the only manager. Put the complete log back, and restart the node. Or run `docker swarm leave --force`, then" +
      " `swarm-node restore` with a backup. To continue with an older copy of the log, and lose all later changes, delete" +
      ` ${witnessFilePath(dataDirectory, manager)} and restart the node.`
    );
  }
  const rejoin =
    credentials === undefined
      ? "Demote it on another manager, run `docker swarm leave --force` here, and join again."
      : "It rejoins automatically when the other managers have a leader, so start all of them.";
  return `${rejoin} If too few managers are left, recover the swarm on one with an intact log, or restore a backup.`;
}
