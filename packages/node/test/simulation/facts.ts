import type { Node, Service, Task, View } from "@waggle/swarm-state";
import { taskStateRank } from "@waggle/swarm-state/internal";

// What the checkers know of tasks, nodes and services. Independent of the planners, so that it can
// contradict them.

export function hasEnded({ status }: Task): boolean {
  return taskStateRank(status.state) > taskStateRank("running");
}

/** Whether the scheduler has given the task to its node. */
export function isAssigned({ status }: Task): boolean {
  return taskStateRank(status.state) >= taskStateRank("assigned");
}

/** Whether the task should run now or soon. */
export function isWanted({ desiredState }: Task): boolean {
  return desiredState === "running" || desiredState === "ready";
}

/**
 * Constraints of the simulated services have the form `node.labels.KEY==VALUE` or
 * `node.labels.KEY!=VALUE`.
 */
export function isAllowedOn({ spec }: Pick<Node, "spec">, { placement }: Task["spec"]): boolean {
  return placement.constraints.every((constraint) => {
    const [, key = "", operator, value] =
      /^node\.labels\.(\w+)(==|!=)(\w+)$/.exec(constraint) ?? [];
    return (spec.labels[key] === value) === (operator === "==");
  });
}

/** The replica of a task: its slot, or in a global service its node. */
export function replicaOf({ slot, nodeId }: Task): string {
  return slot === 0 ? nodeId : `slot ${slot}`;
}

/** Number of replicas that the service should have now, or of completed ones if it is a job. */
export function replicasOf(view: View, { spec }: Service): number {
  if (spec.mode.type === "replicated") return spec.mode.replicas;
  if (spec.mode.type === "replicated-job") return spec.mode.totalCompletions;
  return [...view.list("node")].filter((node) => isAllowedOn(node, spec.task)).length;
}

/**
 * Whether the task was created from this spec. Each simulated update changes the environment or
 * `forceUpdate`.
 */
export function hasSpecOf(task: Task, { spec }: Service): boolean {
  const textOf = ({ container, forceUpdate }: Task["spec"]): string =>
    JSON.stringify([container.env, forceUpdate]);
  return textOf(task.spec) === textOf(spec.task);
}
