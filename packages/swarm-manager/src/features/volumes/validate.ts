import {
  type Node,
  type View,
  type Volume,
  volumeNamed,
  type VolumeRestore,
} from "@waggle/swarm-state";
import { blockOf, operationOf, PIN_VOLUMES_LABEL, STACK_LABEL } from "@waggle/swarm-state/internal";
import { ControlError, precondition } from "../../errors.ts";
import { whyNoRoom } from "../../planner/failover/room.ts";
import { hasPlatform, meetsConstraints } from "../../planner/placement.ts";
import { isLive, mayStillRun } from "../../planner/task-predicates.ts";
import { blockedReasonOf } from "../../planner/volumes/filters.ts";
import { consumersOf } from "../../planner/volumes/pins.ts";
import { allConsumersOf, companionsOf } from "../../planner/volumes/consumers.ts";
import { requireObject } from "../../require.ts";
import { offersVolumes } from "../../rules/offers-volumes.ts";
import { nodeStateText, recoveryOptions } from "../../rules/volume-advice.ts";
import { namedNode } from "../../rules/format.ts";
import { permanentError, type MovingVolume } from "./moving.ts";

export function notPinnedError(name: string): ControlError {
  return new ControlError(
    "not-found",
    `no volume ${name} is pinned. A service pins its volumes with the label ${PIN_VOLUMES_LABEL}=true.` +
      ` To pin the copy of a node yourself, run \`swarm-node volume move ${name} NODE --no-copy\`.`,
  );
}

/**
 * Checks that the volume's node can hand out the data.
 * @throws ControlError `failed-precondition`
 */
export function validateSource(view: View, volume: Volume): void {
  const refusal = (reason: string): Error =>
    precondition(
      `volume ${volume.name} ${reason}. Nothing changed. The ways out: ${recoveryOptions(view, volume).join(" ")}`,
    );
  const blockedReason = blockedReasonOf(volume);
  if (blockedReason !== undefined) throw refusal(blockedReason);
  const node = view.get("node", volume.nodeId);
  if (node === undefined || node.status.state === "down") {
    throw refusal(`is on ${nodeStateText(view, volume.nodeId)}`);
  }
  requireSupport(view, node);
}

/**
 * Checks that all tasks that mount a volume can run on the target of its move.
 * @throws ControlError `failed-precondition`
 */
export function validateTarget(
  view: View,
  name: string,
  node: Node,
  { stack }: VolumeRestore = {},
): void {
  const place = nodeStateText(view, node.id);
  const refusal = (reason: string, advice: string): Error =>
    precondition(`volume ${name} cannot go to ${place}${reason}. Nothing changed. ${advice}`);
  if (node.status.state === "down") throw refusal("", "Start it, or choose another node.");
  requireSupport(view, node);
  for (const task of consumersOf(view, name)) {
    if (!isLive(task) || !mayStillRun(view, task)) continue;
    const { name: service } = task.service;
    if (node.spec.availability !== "active") {
      throw refusal(`: ${service} could not start there`, "Make the node active first.");
    }
    // A rollback gives up the work of its own tasks, and its plan says so.
    if (stack !== undefined && task.service.labels[STACK_LABEL] === stack) continue;
    if (task.jobIteration !== undefined) {
      throw refusal(` now: job ${service} would be stopped half way`, "Wait until it has ended.");
    }
    if (task.spec.restart.condition === "none") {
      throw refusal(
        ` now: ${service} would be stopped, and its restart condition is none`,
        "Wait until it has ended, or scale it to 0.",
      );
    }
  }
  const volume = volumeNamed(view, name);
  // A volume that stays on its node needs no placement check, unless it awaits a backup: a restored
  // manager keeps its node id on a different machine.
  if (volume?.nodeId === node.id && blockOf(volume)?.type !== "awaits-backup") return;
  for (const { service, spec } of allConsumersOf(view, name)) {
    if (!meetsConstraints(node, spec)) {
      throw refusal(`: it does not meet the constraints of ${service.name}`, "Change them first.");
    }
    if (!hasPlatform(node, spec)) {
      throw refusal(
        `: the image of ${service.name} is for other platforms`,
        "Choose another node.",
      );
    }
  }
}

/**
 * Checks that the node has the resources and host ports for the tasks of these volumes.
 * @throws ControlError `failed-precondition`
 */
export function validateRoom(view: View, volumes: readonly Volume[], node: Node): void {
  const lack = whyNoRoom(view, volumes, node);
  if (lack !== undefined) throw precondition(`${lack} Nothing changed.`);
}

/**
 * Validates a move again before it stops the tasks, because tasks and services may have changed
 * during the pre-copy. A `ControlError` is worth a retry.
 */
export function validateStop(view: View, volume: MovingVolume): void {
  const { name, move } = volume;
  const operation = operationOf(volume);
  const restore = operation.type === "restore" ? operation : undefined;
  const [other] = companionsOf(view, name, move.toNodeId);
  if (other !== undefined && restore === undefined) {
    throw permanentError(
      `a service that mounts volume ${name} now also mounts ${other.name}. Move the volume again`,
    );
  }
  validateTarget(view, name, requireObject(view, "node", move.toNodeId), restore);
}

function requireSupport(view: View, node: Node): void {
  if (offersVolumes(node)) return;
  throw precondition(
    `node ${namedNode(view, node.id).name} cannot copy volumes. Nothing changed. It needs a running Docker Engine.`,
  );
}
