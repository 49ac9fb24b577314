import type { Task } from "@waggle/swarm-state";
import { ExecutorError } from "../../errors.ts";
import { taskNameOf } from "../../internal/templates.ts";
import type { EngineClient } from "../engine/client.ts";
import { inspectContainer, pathOf, removeContainer } from "../engine/containers.ts";
import { toStepError } from "../engine/errors.ts";
import { assertOwn } from "./create-container.ts";

/** The name of the container of the run before the task's last restart. It is kept for its output. */
export function previousNameOf(task: Task): string {
  return `${taskNameOf(task)}.previous`;
}

/** Makes room for a new container, so that a restarted task has fresh files, as a replacement would. */
export async function setContainerAside(engine: EngineClient, task: Task): Promise<void> {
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
