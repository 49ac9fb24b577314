import { textOf } from "../../internal/text.ts";
import { listContainers, stopContainer } from "../engine/containers.ts";
import { NODE_LABEL, TASK_LABEL } from "../labels.ts";
import { STRAY_GRACE_SECONDS } from "../limits.ts";
import type { ExecutorParts } from "../parts.ts";

/**
 * Returns a function that stops the container of an ended task, if it runs. A user may have started it, or a frozen Engine
 * has carried out a start that was given up. It would run beside its replacement, with an address that is free again.
 */
export function createEndedStopper(
  { engine, logger }: Pick<ExecutorParts, "engine" | "logger">,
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
