import type { CallOptions, NewMember } from "../../node.ts";
import { type ConfChange, type ConfState, isRaftError, type NodeId } from "@waggle/raft-core";
import type { Replica } from "../replica.ts";
import { RaftNodeError } from "../../errors.ts";
import { orAborted } from "../../internal/or-aborted.ts";
import { CHANGE_TIMEOUT_MS } from "../../limits.ts";
import { checkCall } from "../calls/call.ts";
import { type CatchUpParts, notCaughtUp, untilCaughtUp } from "./catch-up.ts";
import { membersOf, quorumOf } from "../base/members.ts";
import { appendAndLocate } from "../proposals/propose.ts";

/** The parts of the replica that a membership change needs. */
export type ChangeParts = CatchUpParts & Pick<Replica, "confState" | "proposals" | "schedule">;

/** Adds a learner. Does nothing if the node is a learner or voter. */
export async function addLearner(
  replica: ChangeParts,
  { id, context }: NewMember,
  options: CallOptions,
): Promise<ConfState> {
  return changeMembers(replica, options, (confState) =>
    membersOf(confState).has(id) ? undefined : planLearner(replica, { id, context }),
  );
}

/**
 * Plans the addition of a learner. The ID of a removed member is rejected, because the new node
 * would find that removal and stop.
 */
export function planLearner(
  replica: ChangeParts,
  { id, context }: NewMember,
): MembershipChangePlan {
  if (id in replica.identity.record.removed) {
    const message = `member ${id} was removed, and an id cannot be used again. Nothing has changed. Start the member with a new id and an empty store`;
    throw new RaftNodeError("unsupported-change", message);
  }
  replica.formats.awaitLearner(id);
  return { changes: [{ type: "add-learner", node: id }], context };
}

/** Makes a learner a voter once it has caught up. */
export async function promoteMember(
  replica: ChangeParts,
  { id, context }: NewMember,
  options: CallOptions,
): Promise<ConfState> {
  const current = await changeMembers(replica, options, () => undefined);
  if (current.voters.includes(id)) return current;
  await untilCaughtUp(replica, id, options);
  return changeMembers(replica, options, ({ voters }) => {
    if (voters.includes(id)) return undefined;
    checkLearner(replica, id);
    return { changes: [{ type: "add-voter", node: id }], context };
  });
}

/**
 * Checks again whether a learner can become a voter, because another change may have happened
 * meanwhile.
 */
export function checkLearner(replica: ChangeParts, id: NodeId): void {
  if (!replica.confState.learners.includes(id)) {
    throw new RaftNodeError("unsupported-change", `node ${id} is no longer a learner`);
  }
  replica.formats.checkPromotion(id);
  if (!replica.inbox.isAlive(id)) throw notCaughtUp(replica, id, "silent");
}

/** Removes a member, unless the remaining voters would have no quorum. */
export async function removeMember(
  replica: ChangeParts,
  id: NodeId,
  options: CallOptions,
): Promise<ConfState> {
  return changeMembers(replica, options, (confState) => {
    const isVoter = confState.voters.includes(id);
    if (!isVoter && !confState.learners.includes(id)) return undefined;
    if (isVoter) checkQuorumWithout(replica, id, "removed");
    return { changes: [{ type: "remove", node: id }], context: new Uint8Array(0) };
  });
}

/** Makes a voter a learner, unless the remaining voters would have no quorum. */
export async function demoteMember(
  replica: ChangeParts,
  id: NodeId,
  options: CallOptions,
): Promise<ConfState> {
  return changeMembers(replica, options, ({ voters, learners }) => {
    if (learners.includes(id)) return undefined;
    if (!voters.includes(id)) {
      throw new RaftNodeError("unsupported-change", `node ${id} is not a member`);
    }
    checkQuorumWithout(replica, id, "demoted");
    // If the other voter missed the commit, it would still need this node's vote, which this node
    // would refuse forever if its own log is longer.
    if (id === replica.core.id && voters.length === 2) {
      const message = "the leader of two voters cannot be demoted; transfer leadership first";
      throw new RaftNodeError("unsupported-change", message);
    }
    return { changes: [{ type: "add-learner", node: id }], context: new Uint8Array(0) };
  });
}

function checkQuorumWithout(replica: ChangeParts, id: NodeId, fate: "removed" | "demoted"): void {
  const { voters } = replica.confState;
  const remaining = voters.filter((voter) => voter !== id);
  if (remaining.length === 0) {
    throw new RaftNodeError("quorum-at-risk", `the last voter cannot be ${fate}`);
  }
  checkQuorum(replica, remaining, `without node ${id}`);
  // The member still counts in the vote on this change.
  checkQuorum(replica, voters, "now");
}

/**
 * Throws if too few of these voters are alive for a quorum.
 * @throws RaftNodeError `quorum-at-risk`, with the numbers.
 */
export function checkQuorum(replica: ChangeParts, voters: readonly NodeId[], when: string): void {
  const alive = voters.filter((voter) => replica.inbox.isAlive(voter)).length;
  const needed = quorumOf(voters.length);
  if (alive >= needed) return;
  throw new RaftNodeError(
    "quorum-at-risk",
    `${alive} of ${voters.length} voters are alive ${when}; ${needed} are needed`,
  );
}

/** A membership change. Several changes at once use a joint configuration. */
export type MembershipChangePlan = Pick<ConfChange, "changes" | "context">;

/**
 * Proposes the change that `plan` returns, once no other change is in flight. Waits until it is
 * applied and a joint configuration is left. `plan` is called only on an established leader, which
 * knows all earlier changes and which members are alive.
 */
export async function changeMembers(
  replica: ChangeParts,
  options: CallOptions,
  plan: (confState: ConfState) => MembershipChangePlan | undefined,
): Promise<ConfState> {
  const { clock } = replica.options;
  const deadlineMs = clock.now() + CHANGE_TIMEOUT_MS;
  for (;;) {
    checkCall(replica, options);
    replica.leadership.check();
    const isIdle = !isJoint(replica.confState) && replica.commits.areMembersSettled;
    if (replica.leadership.isEstablished && isIdle) {
      const change = plan(replica.confState);
      if (change === undefined) return replica.confState;
      const tracked = tryPropose(replica, change);
      if (tracked !== undefined) {
        replica.schedule();
        const done = tracked
          .then(() => untilJointConfigLeft(replica))
          .then(() => untilSettled(replica));
        await orAborted(done, options.signal, abortedInFlight);
        return replica.confState;
      }
    }
    if (clock.now() >= deadlineMs) {
      throw new RaftNodeError("timeout", "an earlier membership change is still in progress");
    }
    await replica.turn();
  }
}

/** Returns undefined while another change is in flight. */
function tryPropose(
  replica: ChangeParts,
  plan: MembershipChangePlan,
): Promise<unknown> | undefined {
  try {
    const place = appendAndLocate(replica.core, () => {
      replica.core.proposeConfChange({ transition: "auto", ...plan });
    });
    return replica.proposals.track(place);
  } catch (error) {
    const cause = error instanceof RaftNodeError ? error.cause : error;
    if (isRaftError(cause) && cause.retry === "after-apply") return undefined;
    throw error;
  }
}

/**
 * Waits until the joint configuration is left, which the leader does automatically. Once it is
 * entered, the change is certain.
 */
async function untilJointConfigLeft(replica: ChangeParts): Promise<void> {
  while (isJoint(replica.confState)) {
    if (replica.state !== "running" || replica.core.status().role !== "leader") {
      const reason = "the change is certain; the next leader will complete it";
      throw new RaftNodeError("leadership-lost", reason, { outcome: "unknown" });
    }
    await replica.turn();
  }
}

/**
 * Waits until a remaining member has persisted the change, because the caller may shut down a
 * removed member as soon as the call resolves.
 */
async function untilSettled(replica: ChangeParts): Promise<void> {
  const { clock } = replica.options;
  const deadlineMs = clock.now() + CHANGE_TIMEOUT_MS;
  while (!replica.commits.areMembersSettled) {
    if (replica.state !== "running" || clock.now() >= deadlineMs) {
      const code = replica.state === "running" ? "timeout" : "stopped-in-flight";
      const reason =
        "the change is committed, but no remaining member has confirmed it. Keep the old members" +
        " running until the call succeeds on another member";
      throw new RaftNodeError(code, reason, { outcome: "unknown" });
    }
    await replica.turn();
  }
}

function isJoint({ votersOutgoing }: ConfState): boolean {
  return votersOutgoing.length > 0;
}

/** Creates the error for a change that the caller aborted after it was handed on. */
export function abortedInFlight(cause: unknown): RaftNodeError {
  const message = "the caller aborted the change; it may still take effect";
  return new RaftNodeError("aborted", message, { outcome: "unknown", cause });
}
