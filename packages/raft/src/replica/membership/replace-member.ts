import type { CallOptions, NewMember } from "../../node.ts";
import type { ConfState, NodeId } from "@waggle/raft-core";
import { RaftNodeError } from "../../errors.ts";
import { untilCaughtUp } from "./catch-up.ts";
import type { ChangeParts } from "./member-changes.ts";
import { changeMembers, checkLearner, checkQuorum, planLearner } from "./member-changes.ts";
import { membersOf } from "../base/members.ts";

/**
 * Replaces a voter. The new node first becomes a learner. Once it has caught up, a single change
 * makes it a voter and removes the old one. So the number of voters never changes, and after a
 * failure the group has either the old voters or the new ones.
 */
export async function replaceMember(
  replica: ChangeParts,
  old: NodeId,
  { id, context, ...options }: NewMember & CallOptions,
): Promise<ConfState> {
  const withLearner = await changeMembers(replica, options, (confState) => {
    if (isReplaced(confState, old, id)) return undefined;
    checkReplacement(replica, old, id);
    if (confState.learners.includes(id)) return undefined;
    return planLearner(replica, { id, context });
  });
  if (isReplaced(withLearner, old, id)) return withLearner;
  await untilCaughtUp(replica, id, options);
  return changeMembers(replica, options, (confState) => {
    if (isReplaced(confState, old, id)) return undefined;
    checkReplacement(replica, old, id);
    checkLearner(replica, id);
    return {
      changes: [
        { type: "add-voter", node: id },
        { type: "remove", node: old },
      ],
      context,
    };
  });
}

function isReplaced(confState: ConfState, old: NodeId, id: NodeId): boolean {
  return confState.voters.includes(id) && !membersOf(confState).has(old);
}

/** @throws RaftNodeError `unsupported-change`, `quorum-at-risk`. */
function checkReplacement(replica: ChangeParts, old: NodeId, id: NodeId): void {
  const { voters } = replica.confState;
  if (!voters.includes(old)) {
    const reason = `node ${old} is no voter, so there is no place for node ${id} to take`;
    throw new RaftNodeError("unsupported-change", reason);
  }
  if (voters.includes(id)) {
    const reason = `node ${id} is already a voter; to continue with one voter less, remove node ${old}`;
    throw new RaftNodeError("unsupported-change", reason);
  }
  // The new member is alive, so the number of alive voters does not decrease.
  checkQuorum(replica, voters, "now");
}
