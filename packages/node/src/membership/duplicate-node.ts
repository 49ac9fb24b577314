import { runPeriodically } from "@waggle/swarm-state/internal";
import { withUnrefTimers } from "../base/clock.ts";
import { messageOf } from "../base/errors.ts";
import type { Identity } from "../base/identity/identity.ts";
import type { NodeState, DuplicateNode } from "./node-state.ts";
import type { NodeContext } from "../base/context.ts";
import { resumeSwarm } from "./resume-swarm.ts";
import { findOriginal } from "./find-original.ts";

/** How often a rejected duplicate of a node announces itself to the original. */
const COPY_REMINDER_MS = 5_000;

/**
 * Continues the stored membership, unless another process runs with it. That is checked before
 * gossip and Raft start.
 */
export async function resumeUnlessDuplicate(
  context: NodeContext,
  state: NodeState,
  identity: Identity,
): Promise<void> {
  const address = await findOriginal(context, identity);
  if (address === undefined) state.member = await resumeSwarm(context, identity);
  else state.copy = becomeDuplicate(context, identity, address);
}

/**
 * Ends the member, because the managers know that another process runs as its node at `address`.
 * Never rejects.
 */
export async function stopAsDuplicate(
  context: NodeContext,
  state: NodeState,
  address: string,
): Promise<void> {
  const ended = state.inTurn(async () => {
    const { member } = state;
    if (member === undefined) return;
    state.member = undefined;
    state.copy = becomeDuplicate(context, member.identity, address);
    await member.stop({ tasks: "stop" });
  });
  await ended.catch((error: unknown) => {
    context.logger.error("could not stop all parts of the copy", { error: messageOf(error) });
  });
}

function becomeDuplicate(context: NodeContext, identity: Identity, address: string): DuplicateNode {
  const problem =
    `Node ${identity.nodeId} already runs at ${address}, so this data directory is a copy. This node runs no tasks.` +
    " To add this machine to the swarm, run `docker swarm leave` here, then join. To move the node here, stop it there," +
    " copy its data directory again, and restart this node.";
  context.logger.error(problem);
  // The original node reports this duplicate only while it keeps getting these requests.
  const options = { clock: withUnrefTimers(context.platform.clock), logger: context.logger };
  const remind = (): void => void findOriginal(context, identity);
  const { stop } = runPeriodically(options, "remind the original node", COPY_REMINDER_MS, remind);
  return { problem, stop };
}
