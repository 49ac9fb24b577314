import type { SwarmRecovery } from "@waggle/engine-api";
import { otherManagers } from "@waggle/swarm-manager/internal";
import { hostnameOf } from "@waggle/swarm-state/internal";
import { NodeError } from "../base/errors.ts";
import type { RunningManager } from "../manager/manager.ts";
import type { Member } from "./member.ts";

/**
 * Time in which a leader and a majority of the managers have to respond, or the quorum counts as
 * lost.
 */
const QUORUM_WAIT_MS = 5_000;

/** A member whose manager can continue alone. */
export type SurvivingManager = Member & { readonly manager: RunningManager };

/**
 * Returns the member if it runs a manager.
 * @throws NodeError `not-member`, `not-manager` if this node does not have the state of a swarm.
 */
export function requireSurvivor(member: Member | undefined): SurvivingManager {
  if (member === undefined) {
    throw new NodeError(
      "not-member",
      "This node is not part of a swarm, so there is nothing to recover. Nothing changed. To create a swarm, leave out" +
        " `--force-new-cluster`.",
    );
  }
  const { manager } = member;
  if (manager === undefined && member.identity.manager !== undefined) {
    throw new NodeError(
      "not-manager",
      "The manager on this node cannot use its log, so the swarm cannot be recovered here. Nothing changed. `docker info` says what to do.",
    );
  }
  if (manager === undefined) {
    throw new NodeError(
      "not-manager",
      "This node is a worker and does not have the swarm's state. Nothing changed. Run this command on a remaining" +
        " manager.",
    );
  }
  return member as SurvivingManager;
}

/**
 * Checks for up to 5 s whether a majority of the managers works, with or without this one. A
 * manager without others may recover anyway, to get a new address. Of several managers that are
 * left, only one with the latest log may recover, since the others then lose theirs.
 * @throws NodeError `already-member`
 */
export async function assertQuorumLost(
  { manager }: SurvivingManager,
  { isMoving }: { readonly isMoving: boolean },
): Promise<void> {
  const elsewhere = manager.findQuorum();
  if (await manager.hasQuorum(QUORUM_WAIT_MS)) {
    if (isMoving && manager.managers().length === 1) return;
    throw new NodeError(
      "already-member",
      "A majority of this swarm's managers works, so there is nothing to recover. Nothing changed. To remove a lost" +
        " manager, run `swarm-node machine rm NAME --force`.",
    );
  }
  const other = await elsewhere;
  if (other !== undefined) {
    throw new NodeError(
      "already-member",
      `The swarm works without this node: the manager at ${other.address} has a majority. Nothing changed. Connect` +
        " this node with the other managers again, or let it leave with `docker swarm leave --force` and join again.",
    );
  }
  const later = await manager.findLaterLog();
  if (later === undefined) return;
  throw new NodeError(
    "already-member",
    `The manager at ${later.address} is available too, and has later changes than this one. Nothing changed. Run this command` +
      " there. If that node cannot be used, stop it first.",
  );
}

/** Plans a recovery from the state that is known to be committed. */
export function planRecovery({
  identity,
  manager,
}: SurvivingManager): Omit<SwarmRecovery, "backup"> {
  const view = manager.store.view();
  const removed = otherManagers(view, identity.nodeId);
  const { term, index, unconfirmed } = manager.log();
  return {
    nodeId: identity.nodeId,
    lastEntry: { term, index },
    unconfirmedEntries: unconfirmed,
    removedManagers: removed.map((node) => ({
      nodeId: node.id,
      hostname: hostnameOf(node),
      address: node.manager?.address ?? node.status.address,
    })),
    nodes: view.count("node") - removed.length,
    services: view.count("service"),
  };
}
