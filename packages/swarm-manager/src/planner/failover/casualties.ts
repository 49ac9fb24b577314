// Which ends of tasks the outage of a volume can explain. Only those are undone after it.
import type { Service, Task, View, Volume } from "@waggle/swarm-state";
import { STACK_LABEL } from "@waggle/swarm-state/internal";
import {
  contentOf,
  dependenciesOf,
  deployedServices,
  findStack,
} from "../../rules/stack-members.ts";
import { endedByItself, hasCompleted } from "../restart-policy.ts";
import { isServer, lacksResult } from "../single-runs.ts";
import { volumesOf } from "../volumes/consumers.ts";
import { protectedVolumesOf } from "./protected-volumes.ts";

/**
 * How the loss of a volume's node can have ended a task:
 *
 * - `stopped`: it was stopped because of the volume, or it mounts the volume and was lost.
 * - `lost`: it was lost with that node.
 * - `failed`: it has failed, and may have missed the volume's services.
 */
export type Casualty = "stopped" | "lost" | "failed";

/** `undefined` if the task has ended for another reason. The time of its end is not compared. */
export function casualtyOf(
  view: View,
  { service, task }: { readonly service: Service; readonly task: Task },
  volume: Volume,
): Casualty | undefined {
  const { stopCause, status, nodeId } = task;
  if (service.jobStatus !== undefined || hasCompleted(task)) return undefined;
  if (stopCause === "volume") return "stopped";
  const mounts = volumesOf(view, service).includes(volume.name);
  if (stopCause === undefined && endedByItself(task)) {
    const mayNeedIt = task.spec.restart.condition !== "none" || isServer(service, task);
    return mounts || mayNeedIt || dependsOnVolume(view, service, volume) ? "failed" : undefined;
  }
  if (![undefined, "node-down", "node-removed"].includes(stopCause)) return undefined;
  if (mounts) return "stopped";
  if (![volume.nodeId, volume.formerNodeIds?.at(-1)].includes(nodeId)) return undefined;
  // No fence has stopped it, so a script may still run, or have done its work.
  const isUndone = !lacksResult(task) && status.state !== "complete";
  return isUndone || isServer(service, task) ? "lost" : undefined;
}

/** Whether a running task would be replaced under any restart policy, if its node were lost. */
export function wouldBeReplaced(view: View, service: Service, task: Task): boolean {
  const lost: Task = { ...task, stopCause: "node-down" };
  return protectedVolumesOf(view, service).some(
    (volume) =>
      volume.nodeId === task.nodeId &&
      casualtyOf(view, { service, task: lost }, volume) !== undefined,
  );
}

function dependsOnVolume(view: View, { spec }: Service, { name }: Volume): boolean {
  const stack = findStack(view, spec.labels[STACK_LABEL] ?? "");
  if (stack === undefined) return false;
  const needed = dependenciesOf(contentOf(view, stack.deployment).services, spec.name);
  return deployedServices(view, stack.name).some(
    (other) => needed.has(other.spec.name) && volumesOf(view, other).includes(name),
  );
}
