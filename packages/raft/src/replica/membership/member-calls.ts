import type { ConfState } from "@waggle/raft-core";
import type { MemberCall, MemberService } from "../../network/member-requests.ts";
import type { CallOptions } from "../../node.ts";
import { RaftNodeError } from "../../errors.ts";
import { isCode } from "../../internal/is-code.ts";
import type { ChangeParts } from "./member-changes.ts";
import { addLearner, demoteMember, promoteMember, removeMember } from "./member-changes.ts";
import { replaceMember } from "./replace-member.ts";
import { hasSuccessor, transferLeadership } from "../calls/transfer.ts";

/** Runs a call on this node, which must be the leader. */
export async function runMemberCall(
  replica: ChangeParts,
  call: MemberCall,
  options: CallOptions,
): Promise<ConfState> {
  switch (call.type) {
    case "add":
      await addLearner(replica, call, options);
      return promoteMember(replica, call, options);
    case "add-learner":
      return addLearner(replica, call, options);
    case "promote":
      return promoteMember(replica, call, options);
    case "demote":
      return demoteMember(replica, call.id, options);
    case "remove":
      return removeMember(replica, call.id, options);
    case "replace":
      return replaceMember(replica, call.old, { ...call, signal: options.signal });
    default:
      throw new RaftNodeError("unsupported-change", "the leader's release lacks this change");
  }
}

/**
 * Whether the call removes the leader of a two-voter group, which should then transfer leadership
 * first. Otherwise the remaining voter would have no quorum if it missed the commit of the removal.
 */
export function needsHandover(replica: ChangeParts, { type, id }: MemberCall): boolean {
  const isOwnRemoval = type === "remove" && id === replica.core.id;
  return isOwnRemoval && replica.confState.voters.length === 2 && hasSuccessor(replica);
}

/** Creates the handler for membership changes that other members forward. */
export function createMemberService(replica: ChangeParts): MemberService {
  const notLeader = (): RaftNodeError => new RaftNodeError("not-leader", "the leader has changed");
  return async (request, signal) => {
    if (replica.leadership.term !== request.term) throw notLeader();
    try {
      if (needsHandover(replica, request)) {
        await transferLeadership(replica);
        throw notLeader();
      }
      const confState = await runMemberCall(replica, request, { signal });
      return { confState, index: replica.commits.queuedIndex };
    } catch (error) {
      // The caller would mistake these errors for the state of its own node.
      throw isCode(error, "stopped", "not-a-member") ? notLeader() : error;
    }
  };
}
