import type { LocalRaftStatus } from "@waggle/engine-api";
import type { RaftNode, RaftNodeStatus } from "@waggle/raft";
import { messageOf } from "../../base/errors.ts";
import type { Logger } from "../../base/logger.ts";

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

/** Logs the events of the Raft group. */
export function logRaftEvents(raft: RaftNode, logger: Logger): void {
  raft.subscribe((event) => {
    switch (event.type) {
      case "role":
        logger.info("raft role", { role: event.role, leader: event.leader, term: event.term });
        return;
      case "member-catching-up": {
        const { node, round, match, lastIndex } = event;
        logger.info("sending the log to a new manager", { node, round, match, lastIndex });
        return;
      }
      case "restored":
        logger.info("state restored from the leader's snapshot", { index: event.index });
        return;
      case "failed":
        logger.error("raft failed", { error: messageOf(event.error) });
        return;
      case "state-differs":
        // The Raft node has logged the details, but knows no host names and commands.
        logger.error(
          "the managers' states differ; `swarm-node explain node self` names the manager, and says how to repair it",
        );
        return;
      case "leading":
      case "members":
      case "removed":
      case "disk-stalled":
      case "disk-recovered":
      case "state-agrees":
      // The Raft node itself logs the last four.
    }
  });
}
