import { TaskAccessError } from "@waggle/swarm-state";
import type { Change, SwarmStore, View, Volume } from "@waggle/swarm-state";
import {
  blockOf,
  dataSourceOf,
  messageOf,
  operationOf,
  stagingVolumeName,
  withScope,
} from "@waggle/swarm-state/internal";
import type { LeaderContext, LeaderReconciler } from "../../loop/reconcilers.ts";
import { isBlockedByMove, isMountedBy } from "../../planner/volumes/pins.ts";
import { namedNode } from "../../rules/format.ts";
import { isNodeLost } from "../../rules/volume-advice.ts";
import { runFailover } from "./failover/run.ts";
import { withoutMove } from "./leftovers.ts";
import { MOVE_ERROR_CHARS_MAX, MOVE_GIVE_UP_MS } from "./limits.ts";
import { MoveAttempt } from "./move-attempt.ts";
import { runMove } from "./move/run.ts";
import {
  groupIdOf,
  isInPlace,
  isOverwrittenBy,
  type MovingVolume,
  movingVolumes,
  updateMoves,
  volumesOfGroup,
} from "./moving.ts";
import { noVolumes } from "./nodes.ts";
import { runRestore } from "./restore/run.ts";

/** Pause between two attempts to move a volume. */
const MOVE_RETRY_MS = 3_000;

/** How long the attempts of an operation may fail while it `keepsTasksDown`. */
const URGENT_GIVE_UP_MS = 20_000;

type Context = Pick<LeaderContext, "store" | "clock" | "newId" | "logger" | "openVolumes">;

/**
 * Carries out the operations of volumes. A key is the id of a group that moves together. A new
 * leader starts a new attempt.
 */
export function createVolumeReconciler(context: Context): LeaderReconciler {
  const { store, clock, newId, openVolumes: open = noVolumes } = context;

  async function reconcile(id: string, ended: AbortController): Promise<undefined> {
    const volumes = volumesOfGroup(store.view(), id);
    if (volumes.length === 0) return;
    const unsubscribe = store.subscribe(() => {
      const view = store.view();
      if (volumes.some((each) => view.get("volume", each.id)?.move?.id !== each.move.id)) {
        ended.abort();
      }
    });
    try {
      const counted = await countAttempt(store, volumes);
      await withScope(ended.signal, (scope) =>
        new MoveAttempt({ store, clock, newId, open }, counted, scope).run(runPhases),
      );
    } catch (error) {
      if (!ended.signal.aborted) await noteFailure(context, volumes, error);
      // That write may have ended the operation. Otherwise the error makes the queue start another
      // attempt.
      if (!ended.signal.aborted) throw error;
    } finally {
      unsubscribe();
    }
  }

  return {
    name: "volumes",
    retry: { minMs: MOVE_RETRY_MS, maxMs: MOVE_RETRY_MS },
    describe(id, view) {
      const names = volumesOfGroup(view, id).map(({ name }) => name);
      return `move ${names.length === 0 ? "a volume" : `volume ${names.join(", ")}`}`;
    },
    concerns: (id, { services }, view) =>
      volumesOfGroup(view, id).some(({ name }) => isMountedBy(view, name, services)),
    allKeys: (view) => movingVolumes(view).map(({ move }) => groupIdOf(move)),
    keysOf: groupsBegunOrEnded,
    reconcile: (id, signal) => withScope(signal, (ended) => reconcile(id, ended)),
  };
}

function groupsBegunOrEnded(change: Change): string[] {
  if (change.object.kind !== "volume") return [];
  const before =
    change.type === "update" ? (change.previous as Volume | undefined)?.move : undefined;
  const { move } = change.object;
  if (before?.id === move?.id) return [];
  return [before, move].filter((each) => each !== undefined).map(groupIdOf);
}

function runPhases(attempt: MoveAttempt): Promise<void> {
  const operation = operationOf(attempt.volumes[0]);
  switch (operation.type) {
    case "move":
    case "no-copy":
    case "import":
      return runMove(attempt);
    case "restore":
      return runRestore(attempt, operation);
    case "failover":
      return runFailover(attempt, operation);
  }
}

function countAttempt(
  store: SwarmStore,
  volumes: readonly MovingVolume[],
): Promise<MovingVolume[]> {
  return updateMoves(store, volumes, (tx, volume) => {
    const attempt = volume.move.attempt + 1;
    const move = { ...volume.move, attempt, phase: "checking", copiedBytes: 0 } as const;
    tx.update({ ...volume, move });
    return { ...volume, move };
  });
}

/** Stores the error, and ends the operation unless another attempt may help. Never rejects. */
async function noteFailure(
  { store, clock, logger }: Context,
  volumes: readonly MovingVolume[],
  error: unknown,
): Promise<void> {
  const message = messageOf(error).slice(0, MOVE_ERROR_CHARS_MAX);
  const isFinal = error instanceof TaskAccessError && error.code !== "unavailable";
  const view = store.view();
  const isInTheWay = volumes.some(({ id }) =>
    keepsTasksDown(view, view.get("volume", id), clock.now()),
  );
  await updateMoves(store, volumes, (tx, volume) => {
    const { sinceMs = tx.nowMs } = volume.move.problem ?? {};
    const isLate = tx.nowMs - sinceMs >= MOVE_GIVE_UP_MS || isInTheWay;
    const failure = message + aftermathOf(tx, volume, isFinal);
    if (isFinal || isLate) tx.update({ ...withoutMove(tx, volume), failure });
    else tx.update({ ...volume, move: { ...volume.move, problem: { message, sinceMs } } });
  }).catch((cause: unknown) => logger.warn({ error: cause }, "could not store why a move failed"));
}

/**
 * Whether the operation keeps tasks stopped for another node's fault, although they could run on
 * their own node. A failover gives up then, and so does any operation of a volume that must survive
 * a lost machine.
 */
function keepsTasksDown(view: View, volume: Volume | undefined, nowMs: number): boolean {
  if (volume?.move === undefined || !isBlockedByMove(volume) || blockOf(volume)) return false;
  const { nodeId, move, standby } = volume;
  const isUrgent =
    operationOf(volume)?.type === "failover" || standby?.settings?.failover !== undefined;
  if (!isUrgent || view.get("node", nodeId)?.status.state !== "ready") return false;
  const needed = [move.toNodeId, dataSourceOf(volume)?.nodeId ?? ""];
  const failingMs = nowMs - (move.problem?.sinceMs ?? nowMs);
  return needed.some((id) => isNodeLost(view, id)) || failingMs >= URGENT_GIVE_UP_MS;
}

/** What an operation that fails has done to its target. */
function aftermathOf(view: View, volume: MovingVolume, isFinal: boolean): string {
  const { name, move } = volume;
  const { name: target } = namedNode(view, move.toNodeId);
  switch (operationOf(volume).type) {
    case "no-copy":
    case "failover":
      return "";
    case "restore":
      if (!isOverwrittenBy(volume, move.id)) break;
      return `. It had begun to replace data, but has deleted none. Restore a point of \`swarm-node volume history ${name}\``;
    case "move":
    case "import":
      if (!isOverwrittenBy(volume, move.id)) break;
      return `. The old data may be gone. Node ${target} keeps volume ${stagingVolumeName(move.id)}, which has the upload or the old data`;
  }
  if (isInPlace(volume)) return blockOf(volume) === undefined ? ". The old data are unchanged" : "";
  // A target that cannot be reached keeps its copy until the cleaner reaches the node. But its
  // volume may also be an older one, so this does not advise deleting it.
  return isFinal ? "" : `. An incomplete copy may have stayed on node ${target}`;
}
