import type { ControlApi } from "@waggle/swarm-manager";
import { sleep } from "@waggle/swarm-state/internal";
import { messageOf, NodeError } from "../base/errors.ts";
import type { RunningManager } from "../manager/manager.ts";
import type { NodeContext } from "../base/context.ts";
import { deleteMemberData } from "../member-files.ts";
import type { Member } from "./member.ts";

/**
 * Time for the other managers to remove one that leaves. After it the node leaves anyway, and they
 * still count it as a manager.
 */
const STEP_DOWN_TIMEOUT_MS = 5_000;

const STEP_DOWN_POLL_MS = 50;
const LEAVING_AS_MANAGER =
  "You are attempting to leave the swarm on a node that is participating as a manager. ";

const WITHOUT_QUORUM =
  "It reaches too few of the other managers, and may have the last copy of the swarm's state. Nothing changed. Start them, or" +
  " use `--force` to leave anyway. Only if they are permanently lost, see `swarm-node init --help`.";

const NOT_RUNNING =
  "Its manager does not run now, and `docker info` says why. Nothing changed. Use `--force` to leave anyway, which deletes" +
  " its copy of the swarm's state.";

/**
 * Removes a manager from the Raft group before it leaves the swarm, if the other managers respond
 * in time. Does nothing for workers.
 * @throws NodeError `last-manager` for a manager without `force`. Nothing changed then.
 */
export async function stepDown(
  member: Member,
  { force, ...context }: NodeContext & { readonly force: boolean },
): Promise<void> {
  const { manager } = member;
  if (manager === undefined) {
    if (force || member.identity.manager === undefined) return;
    throw new NodeError("last-manager", LEAVING_AS_MANAGER + NOT_RUNNING);
  }
  const others = manager.managers().length - 1;
  if (!force) {
    const reason = others > 0 && !manager.hasLeader() ? WITHOUT_QUORUM : consequence(others);
    throw new NodeError("last-manager", LEAVING_AS_MANAGER + reason);
  }
  if (others > 0) await demoteUntilRemoved(member, manager, context);
}

function consequence(others: number): string {
  if (others === 0) {
    return (
      "Removing the last manager erases all current state of the swarm. Use `--force` to ignore this" +
      " message. Nothing changed."
    );
  }
  return (
    "Nothing changed. Use `--force` to leave anyway. The other managers then remove this one from their group, and" +
    ` ${others} ${others === 1 ? "manager remains" : "managers remain"}.`
  );
}

/** Ends the membership: stops the tasks, and deletes their containers, keys and state. */
export async function leaveSwarm(context: NodeContext, member: Member): Promise<void> {
  await member.withdraw();
  await member.attachments?.disconnectAll();
  await member.stop({ tasks: "stop" });
  await context.platform.executors.removeContainers(context, member.identity.nodeId);
  await deleteMemberData(context.platform.disk, context.dataDirectory);
}

/**
 * Demotes this manager, and waits until the Raft group has removed it. It must keep running until
 * then: with two managers, the other has no quorum without it.
 */
async function demoteUntilRemoved(
  member: Member,
  manager: RunningManager,
  { logger, platform: { clock } }: NodeContext,
): Promise<void> {
  const deadline = clock.awake() + STEP_DOWN_TIMEOUT_MS;
  let reason = "the other managers did not answer in time";
  let isDemoting = false;
  while (manager.isMember() && !member.isDemoted()) {
    if (clock.awake() > deadline) {
      logger.warn("left the swarm, but the other managers still count this one: demote its node", {
        reason,
      });
      return;
    }
    // Not awaited: there is no response if this manager is removed from the group during the call.
    if (!isDemoting) {
      isDemoting = true;
      demote(member.identity.nodeId, manager.control)
        .catch((error: unknown) => {
          reason = messageOf(error);
        })
        .finally(() => {
          isDemoting = false;
        });
    }
    await sleep(clock, STEP_DOWN_POLL_MS);
  }
}

async function demote(nodeId: string, control: ControlApi): Promise<void> {
  const { node } = await control.getNode(nodeId);
  if (node.spec.role === "worker") return;
  await control.updateNode({
    id: nodeId,
    version: node.version,
    spec: { ...node.spec, role: "worker" },
  });
}
