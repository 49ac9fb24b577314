import type { Task } from "@waggle/swarm-state";

/**
 * The variables that name the generic resources of a task, as in Docker: `DOCKER_RESOURCE_GPU` is
 * `UUID1,UUID2`, or a number if the units have no names.
 */
export function resourceVariables({ genericResources = [] }: Task): readonly string[] {
  return genericResources.map(
    ({ kind, count, names }) =>
      `DOCKER_RESOURCE_${kind.toUpperCase()}=${names?.join(",") ?? String(count)}`,
  );
}
