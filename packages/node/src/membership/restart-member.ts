import type { NodeContext } from "../base/context.ts";
import { messageOf, NodeError } from "../base/errors.ts";
import type { Identity } from "../base/identity/identity.ts";
import type { Member } from "./member.ts";
import type { NodeState } from "./node-state.ts";
import { resumeSwarm } from "./resume-swarm.ts";

/**
 * Restarts the member, unless `stopped` is aborted while the restart is queued. Its tasks keep
 * running. Never rejects.
 */
export async function restartMember(
  context: NodeContext,
  state: NodeState,
  stopped: AbortSignal,
): Promise<void> {
  const restarted = state.inTurn(async () => {
    const { member } = state;
    if (member === undefined || stopped.aborted) return;
    await member.stop({ tasks: "leave-running" });
    await replaceMember(context, state, member.identity);
  });
  await restarted.catch((error: unknown) => context.logger.error(messageOf(error)));
}

/** Starts a member in place of the stopped one. @throws NodeError `unavailable` */
export async function replaceMember(
  context: NodeContext,
  state: NodeState,
  identity: Identity,
): Promise<Member> {
  try {
    state.member = await resumeSwarm(context, identity);
    return state.member;
  } catch (cause) {
    state.member = undefined;
    state.error = `The node could not start again: ${messageOf(cause)}. Restart the node.`;
    throw new NodeError("unavailable", state.error, { cause });
  }
}
