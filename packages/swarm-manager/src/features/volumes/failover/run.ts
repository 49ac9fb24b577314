// The phases of a failover.
import { type StoreHistory, TaskAccessError } from "@waggle/swarm-state";
import { dataSourceOf, type FailoverOperation } from "@waggle/swarm-state/internal";
import { asideIdOf, asideNameOf } from "../history.ts";
import type { MoveAttempt } from "../move-attempt.ts";
import { groupIdOf, type MovingVolume, permanentError, stageOf } from "../moving.ts";
import { arrive } from "../writes.ts";

/**
 * Creates staging volumes from the copy store, stops the tasks, swaps, and changes the pins. An
 * existing volume of the same name is renamed instead of deleted, because it may contain writes
 * made after an earlier failover.
 */
export async function runFailover(
  attempt: MoveAttempt,
  failover: FailoverOperation,
): Promise<void> {
  const { volumes } = attempt;
  const [first] = volumes;
  const { toNodeId } = first.move;
  const hasReadySource = volumes.some(
    ({ nodeId }) => attempt.view.get("node", nodeId)?.status.state === "ready",
  );
  const { files, copies, points } = attempt.open(toNodeId);

  const copied = volumes.filter(isCopied);
  const states = new Map<MovingVolume, string | undefined>();
  for (const volume of copied) states.set(volume, await files.stateOf(volume.move.id));
  // Once an earlier attempt has begun to swap, all staging volumes exist and are from one instant,
  // so they must not be staged again.
  if (![...states.values()].includes("swapping")) {
    const check = failover.allowsDamage === true ? "none" : "all";
    await copies
      .unpack(failover.storeId, copied.map(stageOf), () => attempt.noteProgress(), { check })
      .catch((error: unknown) => {
        throw withAdviceOnDamage(error, first.name);
      });
    if (hasReadySource) requireChosenCopy(await points.history(failover.storeId), failover);
  }

  await attempt.stopTasks();
  for (const volume of volumes) {
    const { name, move } = volume;
    const as = asideNameOf(name, asideIdOf("failover", groupIdOf(move)));
    if (states.get(volume) !== "swapping") await copies.setAside(name, { moveId: move.id, as });
    if (isCopied(volume)) await files.swap(move.id, { replaces: false });
    attempt.noteProgress();
  }
  await attempt.complete((tx, volume) => arrive(tx, volume, isCopied(volume)));
}

function isCopied(volume: MovingVolume): boolean {
  return dataSourceOf(volume) !== undefined;
}

/**
 * Checks that the copy store still holds the copy that the user chose. One that finished after the
 * failover began may contain the very writes that the user wants to undo.
 */
function requireChosenCopy(history: StoreHistory | undefined, { atMs }: FailoverOperation): void {
  if ((history?.points.at(-1)?.atMs ?? 0) <= atMs) return;
  throw permanentError(
    "a newer copy has arrived meanwhile. No volume was changed. To start from that one, fail over again",
  );
}

/** Adds advice to an error about a damaged copy. Without its source, waiting cannot repair it. */
function withAdviceOnDamage(error: unknown, name: string): unknown {
  if (!(error instanceof TaskAccessError) || error.reason !== "damaged") return error;
  return permanentError(
    `${error.message}. No volume was changed. Restore a point of \`swarm-node volume history ${name}\` or a backup,` +
      " or add --allow-damage to start from the copy as it is",
  );
}
