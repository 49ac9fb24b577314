import { type Labels, TaskAccessError, type MoveAttempt } from "@waggle/swarm-state";
import { lacksSpace, textOf } from "../../errors.ts";
import type { EngineClient } from "../engine/client.ts";
import { inspectContainer, listContainers, removeContainer } from "../engine/containers.ts";
import { isEngineUnreachable } from "../engine/errors.ts";
import { deleteVolume, type EngineVolume } from "../engine/volumes.ts";
import { TASK_LABEL } from "../labels.ts";
import { HELPER_LABEL } from "./helper-containers.ts";
import { COPY_LABEL } from "./required-volumes.ts";

/** The states of a container that has a process. */
export const RUNNING: readonly string[] = ["running", "paused", "restarting"];

/**
 * Retains the logs of the containers that mount the volume, and returns their ids.
 * @throws TaskAccessError if one runs, or is not the swarm's.
 */
export async function listRemovableContainers(
  engine: EngineClient,
  name: string,
): Promise<string[]> {
  const containers = await listContainers(engine, { volume: [name] });
  for (const { id, status, labels } of containers) {
    const isOurs = labels.has(TASK_LABEL) || labels.has(HELPER_LABEL);
    // The list can show a container as running for a moment after its end.
    const runs = RUNNING.includes(status) && (await inspectContainer(engine, id))?.isRunning;
    if (runs === true || !isOurs) {
      throw new TaskAccessError(
        "failed",
        `container ${id.slice(0, 12)} on the target has mounted volume ${name}. Remove it first`,
      );
    }
  }
  await keepLogs(engine, containers);
  return containers.map(({ id }) => id);
}

/**
 * Retains the logs of containers that are about to be removed to free a volume. They may explain
 * why it is being replaced.
 */
export async function keepLogs(
  engine: EngineClient,
  containers: readonly { readonly labels: ReadonlyMap<string, string> }[],
): Promise<void> {
  const taskIds = containers.flatMap(({ labels }) => labels.get(TASK_LABEL) ?? []);
  await Promise.all(taskIds.map(async (taskId) => engine.keepLog?.(taskId)));
}

/**
 * Removes a volume and the containers of finished tasks that still mount it. The Engine does not
 * remove a mounted volume.
 */
export async function removeVolume(engine: EngineClient, name: string): Promise<void> {
  for (const id of await listRemovableContainers(engine, name)) await removeContainer(engine, id);
  await deleteVolume(engine, name);
}

/** The move attempt that created the volume. */
export function moveAttemptOf(volume: EngineVolume): MoveAttempt | undefined {
  const [moveId = "", attempt] = (volume.labels.get(COPY_LABEL) ?? "").split(".");
  return moveId === "" ? undefined : { moveId, attempt: Number(attempt) };
}

export function withCopyLabel(labels: Labels, { moveId, attempt }: MoveAttempt): Labels {
  return { ...labels, [COPY_LABEL]: `${moveId}.${attempt}` };
}

export function isLater(copy: MoveAttempt, other: MoveAttempt): boolean {
  return copy.moveId === other.moveId && copy.attempt > other.attempt;
}

export function rethrow(cause: unknown): never {
  if (cause instanceof TaskAccessError) throw cause;
  throw new TaskAccessError(isEngineUnreachable(cause) ? "unavailable" : "failed", textOf(cause), {
    cause,
    reason: lacksSpace(cause) ? "disk-full" : undefined,
  });
}
