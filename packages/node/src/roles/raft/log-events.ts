import type { RaftNode } from "@waggle/raft";
import { messageOf } from "../../base/errors.ts";
import type { Logger } from "../../base/logger.ts";

/** Logs the events of the Raft group. */
export function logRaftEvents(raft: RaftNode, logger: Logger): void {
  raft.subscribe((event) => {
    switch (event.type) {
      case "role":
        logger.info({ role: event.role, leader: event.leader, term: event.term }, "raft role");
        return;
      case "member-catching-up": {
        const { node, round, match, lastIndex } = event;
        logger.info({ node, round, match, lastIndex }, "sending the log to a new manager");
        return;
      }
      case "restored":
        logger.info({ index: event.index }, "state restored from the leader's snapshot");
        return;
      case "failed":
        logger.error({ error: messageOf(event.error) }, "raft failed");
        return;
      case "leading":
      case "members":
      case "removed":
      case "disk-stalled":
      case "disk-recovered":
      // The Raft node itself logs the last three.
    }
  });
}
