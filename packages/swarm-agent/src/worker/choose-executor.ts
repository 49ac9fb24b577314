import type { Task } from "@waggle/swarm-state";
import { type ExecutorName, PROCESS_IMAGE } from "@waggle/swarm-state/internal";
import { unsupported } from "../errors.ts";
import type { Controller, Executor, TaskContext } from "../executor.ts";

/**
 * Returns the controller of the first executor that supports the task.
 * @throws ExecutorError `spec-unsupported` if none
 * does.
 */
export async function controllerFor(
  executors: readonly Executor[],
  task: Task,
  context?: TaskContext,
): Promise<Controller> {
  const executor = executors.find((candidate) => candidate.supports(task));
  if (executor === undefined) throw unsupported(refusal(executors, task));
  return executor.controller(task, context);
}

function refusal(executors: readonly Executor[], task: Task): string {
  const names = executors.map((executor) => executor.name);
  const { image } = task.spec.container;
  if (!names.includes("process" satisfies ExecutorName)) {
    return `no executor of this node can run image "${image}" (it has: ${names.join(", ") || "none"})`;
  }
  return (
    `this node has no container engine: image "${image}" cannot run here; ` +
    `use the image name "${PROCESS_IMAGE}" to run a command on the node itself`
  );
}
