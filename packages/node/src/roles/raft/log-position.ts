import type { RaftNode } from "@waggle/raft";
import type { KnownManager, ManagerChannels } from "@waggle/swarm-manager";
import { type Clock, timeoutSignal } from "../../base/clock.ts";
import { clientOf } from "../../peer/rpc/calls.ts";
import { LOG_POSITION_ANSWER_MS } from "../limits.ts";
import { RAFT_CALLS } from "../manager-calls.ts";

/** How far a manager's Raft log goes. */
export interface LogPosition {
  /** Term and index of the last entry. */
  readonly term: number;
  readonly index: number;
  /** Entries at the end that are not known to be committed. */
  readonly unconfirmed: number;
}

export function logPosition(raft: Pick<RaftNode, "status">): LogPosition {
  const { lastTerm, lastIndex, commit } = raft.status().core;
  return { term: lastTerm, index: lastIndex, unconfirmed: lastIndex - commit };
}

/**
 * Returns the manager with the latest log of those that answer, if it is later than this one's. As in an election, the last
 * term counts first.
 */
export async function findLaterLog(
  own: LogPosition,
  others: readonly KnownManager[],
  channels: Pick<ManagerChannels, "call">,
  clock: Clock,
): Promise<KnownManager | undefined> {
  const signal = timeoutSignal(clock, LOG_POSITION_ANSWER_MS);
  const answers = await Promise.all(
    others.map(async (manager) => {
      try {
        const calls = clientOf(RAFT_CALLS, (...call) =>
          channels.call(manager.raftId, ...call, { signal }),
        );
        return { manager, ...(await calls.getLogPosition(null)) };
      } catch {
        // It is down, or has an earlier release.
        return undefined;
      }
    }),
  );
  let latest: { readonly manager?: KnownManager; readonly term: number; readonly index: number } =
    own;
  for (const answer of answers) {
    if (answer === undefined) continue;
    const isLater =
      answer.term > latest.term || (answer.term === latest.term && answer.index > latest.index);
    if (isLater) latest = answer;
  }
  return latest.manager;
}
