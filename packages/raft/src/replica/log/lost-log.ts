import type { Message, NodeId, RaftStatus, StorageAppend } from "@waggle/raft-core";
import type { StoredState } from "@waggle/raft-storage";
import { RaftNodeError } from "../../errors.ts";
import { hardStateWrite } from "./storage-writer.ts";

/** A log loss revealed by a message from the leader. */
interface LostLog {
  readonly error: RaftNodeError;
  /**
   * Stores the leader's commit index, so that {@link checkLogComplete} finds the loss before the
   * next start can vote.
   */
  readonly record: StorageAppend;
}

/**
 * Detects log loss from a heartbeat. A leader sends no commit index above the entries that a member
 * has acknowledged. So if a heartbeat has one that is beyond the log, the member has lost entries,
 * and perhaps a vote.
 */
export function findLostLog(status: RaftStatus, message: Message): LostLog | undefined {
  const { id, term, vote, lastIndex } = status;
  if (message.type !== "heartbeat" || message.to !== id || message.term < term) return undefined;
  const { commit } = message;
  if (commit <= lastIndex) return undefined;
  const error = logLost(id, describeGap(commit, lastIndex));
  return { error, record: hardStateWrite(id, { term, vote, commit }) };
}

/** @throws RaftNodeError `log-lost` if the stored commit index is beyond the log. */
export function checkLogComplete({ hardState, snapshot, entries }: StoredState, id: NodeId): void {
  const lastIndex = Math.max(entries.at(-1)?.index ?? 0, snapshot?.index ?? 0);
  if (hardState !== undefined && hardState.commit > lastIndex) {
    throw logLost(id, describeGap(hardState.commit, lastIndex));
  }
}

/** Recovery advice appended to each error message about a member that cannot continue. */
export const HOW_TO_REPLACE: string =
  "replace it: start a member with a new id, an empty store and no bootstrap, and call" +
  " replaceMember on a running member";

/** Creates the error for a member that must never vote again. */
export function logLost(id: NodeId, evidence: string): RaftNodeError {
  return new RaftNodeError(
    "log-lost",
    `member ${id} has lost data: ${evidence}. It stays stopped, because its vote could undo` +
      ` confirmed writes. Put its complete directory back, or ${HOW_TO_REPLACE}.` +
      " If no majority is left, use recoverGroup on an intact member",
  );
}

function describeGap(acknowledged: number, lastIndex: number): string {
  return `the log ends at entry ${lastIndex}, but this member had acknowledged entry ${acknowledged}`;
}
