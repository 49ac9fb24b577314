import type { Task } from "@waggle/swarm-state";
import { externalSourcesOf } from "@waggle/swarm-state/internal";
import { ExecutorError } from "../../errors.ts";
import type { EngineClient } from "../engine/client.ts";
import { deleteVolume, inspectVolume } from "../engine/volumes.ts";
import { requireCurrentPin } from "./released-pins.ts";

/** `MOVE.ATTEMPT` of the write that created the volume. */
export const COPY_LABEL = "waggle.volume-copy";

/**
 * The name of an empty marker volume. It exists until a task uses the copy that the move wrote
 * through the Engine.
 */
export function unusedMarkOf(moveId: string): string {
  return `waggle-unused-${moveId}`;
}

/**
 * Checks that the task's required volumes exist. The Engine would silently create a missing one.
 * @throws ExecutorError `start-failed`; EngineError.
 */
export async function checkRequiredVolumes(
  engine: EngineClient,
  task: Task,
  signal: AbortSignal,
): Promise<void> {
  const { requiredVolumes = [], spec } = task;
  const external = externalSourcesOf(spec);
  for (const name of new Set([...requiredVolumes, ...external])) {
    const volume = await inspectVolume(engine, name, signal);
    if (volume === undefined) {
      throw external.includes(name) ? lacksExternalVolume(name) : lacksPinnedVolume(name);
    }
    await requireCurrentPin(volume, task);
    const [moveId = ""] = (volume.labels.get(COPY_LABEL) ?? "").split(".");
    // The task may write to the volume from now on, so the move that brought it must not delete it
    // any more.
    if (moveId !== "") await deleteVolume(engine, unusedMarkOf(moveId));
  }
}

function lacksExternalVolume(name: string): ExecutorError {
  return new ExecutorError(
    "start-failed",
    `this node does not have the external volume ${name}. Create it there, or restore it with \`swarm-node volume import ${name} FILE\``,
  );
}

function lacksPinnedVolume(name: string): ExecutorError {
  return new ExecutorError(
    "start-failed",
    `the pinned volume ${name} has vanished from this node. Restore it with \`swarm-node volume import ${name} FILE\`,` +
      ` or start with an empty one after \`swarm-node volume release ${name}\``,
  );
}
