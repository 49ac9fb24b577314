import type { LocalRaftStatus } from "@waggle/engine-api";
import type { RaftNodeStatus } from "@waggle/raft";

/** This manager's Raft status, for operators. */
export function raftStatusOf({
  core,
  settings,
}: Pick<RaftNodeStatus, "core" | "settings">): LocalRaftStatus {
  const { tickMs, electionTicks, heartbeatTicks, preVote, checkQuorum } = settings;
  return {
    role: core.role,
    term: core.term,
    voters: core.confState.voters.length,
    learners: core.confState.learners.length,
    preVote,
    checkQuorum,
    electionTimeoutMs: electionTicks * tickMs,
    heartbeatMs: heartbeatTicks * tickMs,
  };
}
