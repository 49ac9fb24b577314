// Deletes what a move, import, restore or failover has left on its target.
import { type VolumeAccess, volumeNamed } from "@waggle/swarm-state";
import {
  Backoff,
  chooseCopyMethod,
  sleep,
  stagingVolumeName,
  withDeadline,
} from "@waggle/swarm-state/internal";
import type { Logger } from "../../logger.ts";
import type { MoveContext } from "./move-attempt.ts";
import {
  CLEANUP_GIVE_UP_MS,
  CLEANUP_RETRY_MS_MAX,
  MOVE_RETRY_MS,
  MOVE_STALL_TIMEOUT_MS,
} from "./limits.ts";
import { groupIdOf, type MovingVolume } from "./moving.ts";

interface CleanupContext extends MoveContext {
  readonly logger: Logger;
  /** Aborted when this manager stops leading. */
  readonly leadership: AbortSignal;
}

type Work = (target: VolumeAccess) => Promise<void>;

/**
 * Deletes a move's temporary data on the target node. Never rejects. Call it right after the move
 * has ended: only that state shows whether it has succeeded. The node refuses to delete a volume
 * that a task may have used.
 */
export async function cleanUpTarget(context: CleanupContext, moving: MovingVolume): Promise<void> {
  const { store, clock, open, logger } = context;
  const { name, move } = moving;
  const node = store.view().get("node", move.toNodeId);
  if (node === undefined || move.source === undefined) return;
  const { nodeId, failure, partialImportId } = volumeNamed(store.view(), name) ?? {};
  const hasArrived = nodeId === move.toNodeId && failure === undefined;
  // If the move had begun to overwrite the volume in place, its staging volume may hold the only
  // complete data.
  const wasOverwriting = partialImportId === move.id;
  try {
    await withDeadline(clock, MOVE_STALL_TIMEOUT_MS, async (signal) => {
      const target = open(node, signal);
      if (!wasOverwriting) await target.discard(stagingVolumeName(move.id), move.id);
      if (!hasArrived) await target.discard(name, move.id);
      await removeTemporaryStore(target, moving);
      // This finishes a swap that was interrupted.
      if (wasOverwriting) await target.inspect(name);
    });
    // The volumes of a restore may be from different times now, so a user must decide.
    if (!wasOverwriting || move.restore !== undefined) return;
    // Unblock the volume. The node now either has complete data, or lacks the volume and rejects
    // its tasks.
    await store.update((tx) => {
      const volume = volumeNamed(tx, name);
      if (volume?.partialImportId === move.id) tx.update({ ...volume, partialImportId: undefined });
    });
  } catch (error) {
    logger.warn(
      { volume: name, nodeId: node.id, error },
      "could not delete what a move may have left on its target",
    );
    // A user may choose the volume itself meanwhile, so only the temporary ones are deleted later.
    await retryOnNode(context, node.id, async (target) => {
      if (!wasOverwriting) await target.discard(stagingVolumeName(move.id), move.id);
      await removeTemporaryStore(target, moving);
    });
  }
}

/**
 * Deletes a move's temporary copy store. It has the id of the first move of its group. A restore
 * has one for each volume, and an import has none.
 */
async function removeTemporaryStore(
  target: VolumeAccess,
  { name, move }: MovingVolume,
): Promise<void> {
  const isFirstOfMove = groupIdOf(move) === move.id && move.source?.name === name;
  if (move.restore === undefined && !isFirstOfMove) return;
  const method = await chooseCopyMethod(target);
  if (method.name === "changes") await method.copies.remove(move.id);
}

/**
 * Repeats the work until it succeeds, the node is removed, the leadership ends, or the time is up.
 */
async function retryOnNode(context: CleanupContext, nodeId: string, work: Work): Promise<void> {
  const { store, clock, open, logger, leadership } = context;
  const backoff = new Backoff(MOVE_RETRY_MS, CLEANUP_RETRY_MS_MAX);
  const endMs = clock.now() + CLEANUP_GIVE_UP_MS;
  while (clock.now() < endMs) {
    await sleep(clock, backoff.next(), leadership);
    if (leadership.aborted) return;
    const node = store.view().get("node", nodeId);
    if (node === undefined) return;
    if (node.status.state === "down") continue;
    try {
      await withDeadline(
        clock,
        MOVE_STALL_TIMEOUT_MS,
        (signal) => work(open(node, signal)),
        leadership,
      );
      return;
    } catch (error) {
      logger.warn({ nodeId, error }, "could not delete the temporary volumes of a move");
    }
  }
}
