import type { Task } from "@waggle/swarm-state";
import { taskNameOf } from "../../base/templates.ts";
import { ExecutorError, textOf } from "../../errors.ts";
import type { EngineClient } from "../engine/client.ts";
import {
  inspectContainer,
  listContainers,
  pathOf,
  removeContainer,
  stopContainer,
} from "../engine/containers.ts";
import { toStepError } from "../engine/errors.ts";
import { NODE_LABEL, TASK_LABEL } from "../labels.ts";
import type { DockerDependencies } from "../dependencies.ts";
import { assertOwn } from "./create-container.ts";

/** Grace period of a container that runs although its task has ended. */
const STRAY_GRACE_SECONDS = 2;

/**
 * Returns a function that stops a finished task's container if it is running. A user may have
 * started it, or a hung Engine may have executed an abandoned start request. It would otherwise run
 * beside its replacement, with an address that has been released.
 */
export function createStrayContainerStopper(
  { engine, logger }: Pick<DockerDependencies, "engine" | "logger">,
  nodeId: string,
): (taskId: string) => Promise<void> {
  const stopping = new Set<string>();
  return async (taskId) => {
    if (stopping.has(taskId)) return;
    stopping.add(taskId);
    try {
      const label = [`${NODE_LABEL}=${nodeId}`, `${TASK_LABEL}=${taskId}`];
      for (const { id, status } of await listContainers(engine, { label })) {
        if (status !== "running" && status !== "paused") continue;
        logger.warn("stopping the container of a task that has ended", { taskId });
        await stopContainer(engine, id, { graceSeconds: STRAY_GRACE_SECONDS });
      }
    } catch (error) {
      const fields = { taskId, error: textOf(error) };
      logger.warn("could not stop the container of an ended task; it is retried", fields);
    } finally {
      stopping.delete(taskId);
    }
  };
}

/**
 * The name of the container of the run before the task's last restart. It is kept for its output.
 */
export function previousNameOf(task: Task): string {
  return `${taskNameOf(task)}.previous`;
}

/**
 * Frees the container's name for a new container, so that a restarted task gets a fresh file
 * system, as a replacement would.
 */
export async function retainPreviousContainer(engine: EngineClient, task: Task): Promise<void> {
  const name = previousNameOf(task);
  try {
    const container = await inspectContainer(engine, taskNameOf(task));
    if (container === undefined) return;
    assertOwn(container, task.id);
    if (container.isRunning) throw new ExecutorError("temporary", "its container still runs");
    const hasOutput = container.status !== "created";
    await removeContainer(engine, hasOutput ? name : container.id, {
      keepsVolumes: task.keptVolumes !== undefined,
    });
    if (hasOutput) await engine.call("POST", `${pathOf(container.id)}/rename`, { query: { name } });
  } catch (error) {
    throw toStepError(error, "start-failed", "renaming container failed: ");
  }
}
