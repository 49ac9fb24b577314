// The phases of a move, of a move with `--no-copy`, and of an import.
import type { MoveAttempt } from "../move-attempt.ts";
import type { MovingVolume } from "../moving.ts";
import { arrive } from "../writes.ts";
import { IncrementalTransfer } from "./incremental-transfer.ts";
import { Transfer } from "./transfer.ts";

/**
 * Checks the nodes, copies, stops the tasks, copies the rest, swaps, and changes the pins. The
 * volumes may have different operations, because the others of a service move along with an import.
 */
export async function runMove(attempt: MoveAttempt): Promise<void> {
  const transfers = new Map(attempt.volumes.map((each) => [each, new Transfer(attempt, each)]));
  const forEachTransfer = async (step: (transfer: Transfer) => Promise<void>): Promise<void> => {
    for (const transfer of transfers.values()) {
      await step(transfer);
      attempt.noteProgress();
    }
  };
  const volumesToCopy = (): MovingVolume[] =>
    attempt.volumes.filter((volume) => transfers.get(volume)?.needsCopy);

  await forEachTransfer((transfer) => transfer.check());
  const incremental = await preCopy(attempt, volumesToCopy());
  await attempt.stopTasks();

  const secondCheck = forEachTransfer(async (transfer) => {
    await transfer.check();
    if (transfer.needsCopy) transfer.requireUnused();
  });
  // The tasks are stopped now, so run the final copy concurrently with the second check to shorten
  // the downtime. Wait for the check first only if it may find a volume that a task created after
  // the first check.
  const mayAddVolume = volumesToCopy().length < transfers.size;
  if (mayAddVolume) await secondCheck;
  const rest = volumesToCopy();
  const [isStaged = false] = await Promise.all([
    incremental?.stage(rest, secondCheck),
    secondCheck,
    incremental === undefined ? undefined : attempt.enter("copying"),
  ]);
  if (isStaged) for (const volume of rest) transfers.get(volume)?.noteStaged();
  else await forEachTransfer((transfer) => transfer.copy());

  await forEachTransfer((transfer) => transfer.finish());
  const created = [...transfers].filter(([, { hasData }]) => hasData).map(([{ id }]) => id);
  await attempt.complete((tx, volume) => arrive(tx, volume, created.includes(volume.id)));
}

/**
 * Copies while the tasks run. Returns the transfer that sends the remaining changes, or `undefined`
 * if the move must fall back to full tar archives.
 */
async function preCopy(
  attempt: MoveAttempt,
  volumes: readonly MovingVolume[],
): Promise<IncrementalTransfer | undefined> {
  if (volumes.length === 0) return undefined;
  const incremental = await IncrementalTransfer.open(attempt);
  const tasksStillRun = attempt.volumes.some(({ move }) => move.isEarly);
  if (incremental === undefined || !tasksStillRun) return incremental;
  await incremental.loadImages(attempt.consumers());
  await attempt.enter("copying");
  const fitsInStore = await incremental.preCopy(volumes);
  return fitsInStore ? incremental : undefined;
}
