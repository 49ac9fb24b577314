import type { Node, NodeSpec, Transaction, View } from "@waggle/swarm-state";
import { requireCertificates } from "../../authority/secured-cluster.ts";
import { lacksCertificate } from "../../migrations/shared-secret.ts";
import { ControlError, invalid, precondition } from "../../errors.ts";
import type { MembershipPort } from "../../ports/membership.ts";
import { NAMED_VOLUMES_MAX } from "../../rules/limits.ts";
import { usableCopyOf } from "../../rules/standby.ts";
import { isNodeLost, recoveryOptions } from "../../rules/volume-advice.ts";
import { abbreviateList, namedNode } from "../../rules/format.ts";
import { NODE_LABEL_NAME_LENGTH_MAX } from "../limits.ts";

/** Checks a node spec on its own. @throws ControlError `invalid-argument` */
export function validateNode(spec: NodeSpec): void {
  for (const key of Object.keys(spec.labels)) {
    if (key === "" || key.length > NODE_LABEL_NAME_LENGTH_MAX) {
      throw invalid(`a label's name has 1 to ${NODE_LABEL_NAME_LENGTH_MAX} characters`);
    }
  }
}

/**
 * Checks that a manager can become a worker now. Call it in the transaction that writes the node.
 * @throws ControlError `failed-precondition`, `not-found`
 */
export function validateDemotion(
  view: View,
  node: Node,
  membership: Pick<MembershipPort, "canRemoveManager" | "isMember">,
): void {
  if ([...view.listBy("node", "role", "manager")].every(({ id }) => id === node.id)) {
    throw precondition("attempting to demote the last manager of the swarm");
  }
  if (node.manager === undefined) {
    if (membership.isMember?.(node.id) === false) return;
    throw new ControlError("not-found", "can't find manager in raft memberlist");
  }
  if (!membership.canRemoveManager(node.manager.raftId)) {
    throw precondition("can't remove member from the raft: this would result in a loss of quorum");
  }
}

/**
 * Checks that a node can become a manager. Only a certificate proves which node gets the swarm's
 * keys.
 * @throws ControlError `failed-precondition`
 */
export function validatePromotion(view: View, node: Node): void {
  if (node.manager !== undefined) return;
  requireCertificates(view, "Promoting a worker");
  if (!lacksCertificate(node)) return;
  throw precondition(
    `node ${node.id} has no certificate yet. Nothing changed. Update and start it, then promote it.`,
  );
}

/**
 * Checks that a node can be removed from the swarm. A machine whose join as a manager was
 * interrupted has the role, but is not a member of the Raft group.
 * @throws ControlError `failed-precondition`
 */
export function validateNodeRemoval(
  node: Node,
  { force, membership }: { force: boolean; membership: Pick<MembershipPort, "isMember"> },
): void {
  const mayBeMember = node.spec.role === "manager" && membership.isMember?.(node.id) !== false;
  if (node.manager !== undefined || mayBeMember) {
    throw precondition(
      `node ${node.id} is a cluster manager and is a member of the raft cluster. ` +
        "It must be demoted to worker before removal",
    );
  }
  // A `disconnected` node was stopped for a restart, so it can be removed like one that is down.
  if (!force && node.status.state !== "down" && node.status.state !== "disconnected") {
    throw precondition(`node ${node.id} is not down and can't be removed`);
  }
}

/**
 * Checks that no volume loses its node, or its last copy.
 * @throws ControlError `failed-precondition`
 */
export function requireNoVolumes(view: Transaction, node: Node): void {
  const lastCopies = [...view.listBy("volume", "standby", node.id)].filter(
    (volume) => usableCopyOf(view, volume)?.nodeId === node.id && isNodeLost(view, volume.nodeId),
  );
  const volumes = [...view.listBy("volume", "node", node.id), ...lastCopies];
  const [first] = volumes;
  if (first === undefined) return;
  const names = abbreviateList(volumes, NAMED_VOLUMES_MAX, ({ name }) => `volume ${name}`);
  throw precondition(
    `node ${namedNode(view, node.id).name} has the data of ${names}. Nothing changed. The ways out: ` +
      `${recoveryOptions(view, first, view.nowMs).join(" ")} Or remove the node with --force, and tasks wait for this data.`,
  );
}
