import type { RaftNode } from "@waggle/raft";
import type { KnownManager, ManagerChannels } from "@waggle/swarm-manager";
import { type Clock, timeoutSignal } from "../../base/clock.ts";
import { clientOf } from "../../peer/rpc/client.ts";
import { RAFT_CALLS } from "../manager-calls.ts";

/**
 * Timeout for the other managers to report their last log positions, before a recovery from a lost
 * quorum.
 */
const LOG_POSITION_TIMEOUT_MS = 3_000;

/** The position of the last entry in a manager's Raft log. */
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
 * Returns the manager with the latest log of those that respond, if it is later than this one's. As
 * in an election, the last term counts first.
 */
export async function findLaterLog(
  own: LogPosition,
  others: readonly KnownManager[],
  channels: Pick<ManagerChannels, "call">,
  clock: Clock,
): Promise<KnownManager | undefined> {
  const signal = timeoutSignal(clock, LOG_POSITION_TIMEOUT_MS);
  const answers = await Promise.allSettled(
    others.map(async (manager) => {
      const calls = clientOf(RAFT_CALLS, (...call) =>
        channels.call(manager.raftId, ...call, { signal }),
      );
      return { manager, ...(await calls.getLogPosition(null)) };
    }),
  );
  // Managers whose call failed are down.
  const known = answers.flatMap((answer) => (answer.status === "fulfilled" ? [answer.value] : []));
  // The sort is stable, so this manager wins a tie.
  const all = [{ ...own, manager: undefined }, ...known];
  return all.sort((a, b) => b.term - a.term || b.index - a.index)[0]?.manager;
}
