import type { Service, Task } from "@waggle/swarm-state";
import {
  bundlesOf,
  PROCESS_IMAGE,
  taskReasonOf,
  taskStateRank,
} from "@waggle/swarm-state/internal";

/**
 * Says how many nodes have a service's image, such as `2 of 6 nodes have the image`. A node counts
 * once it has prepared a task. `undefined` unless several need it, and one is still getting it.
 * @param tasks - The live tasks of the current spec.
 */
export function imageSpreadText({ spec }: Service, tasks: readonly Task[]): string | undefined {
  const { container } = spec.task;
  const parts = [
    ...(container.image === PROCESS_IMAGE ? [] : ["image"]),
    ...(bundlesOf(container).length === 0 ? [] : ["bundle"]),
  ];
  const needing = new Set<string>();
  const having = new Set<string>();
  const fetching: string[] = [];
  for (const { nodeId, status } of tasks) {
    // A task that waits for a disk does not tell whether its node has the image.
    if (nodeId === "" || taskReasonOf(status) === "waits-for-disk") continue;
    needing.add(nodeId);
    if (status.state === "preparing") fetching.push(nodeId);
    else if (taskStateRank(status.state) > taskStateRank("preparing")) having.add(nodeId);
  }
  if (parts.length === 0 || needing.size < 2 || fetching.every((id) => having.has(id))) {
    return undefined;
  }
  return `${having.size} of ${needing.size} nodes have the ${parts.join(" and the ")}`;
}
