import type { Message, RaftStatus, StorageAppend } from "@waggle/raft-core";
import type { StoredState } from "@waggle/raft-storage";
import { RaftNodeError } from "../errors.ts";
import { hardStateWrite } from "./storage-writer.ts";

/** A loss that a message of the leader has shown. */
interface LostLog {
  readonly error: RaftNodeError;
  /** Stores the leader's commit index, so that {@link checkLogComplete} finds the loss before the next start can vote. */
  readonly record: StorageAppend;
}

/**
 * A leader sends no commit index above the entries that a member has acknowledged. So if a heartbeat has one that is
 * beyond the log, the member has lost entries, and perhaps a vote.
 */
export function findLostLog(status: RaftStatus, message: Message): LostLog | undefined {
  const { id, term, vote, lastIndex } = status;
  if (message.type !== "heartbeat" || message.to !== id || message.term < term) return undefined;
  const { commit } = message;
  if (commit <= lastIndex) return undefined;
  return { error: logLost(commit, lastIndex), record: hardStateWrite(id, { term, vote, commit }) };
}

/** @throws RaftNodeError `log-lost` if the stored commit index is beyond the log. */
export function checkLogComplete({ hardState, snapshot, entries }: StoredState): void {
  const lastIndex = Math.max(entries.at(-1)?.index ?? 0, snapshot?.index ?? 0);
  if (hardState !== undefined && hardState.commit > lastIndex)
    throw logLost(hardState.commit, lastIndex);
}

function logLost(acknowledged: number, lastIndex: number): RaftNodeError {
  return new RaftNodeError(
    "log-lost",
    `the log ends at entry ${lastIndex}, but this member had acknowledged entry ${acknowledged}`,
  );
}
