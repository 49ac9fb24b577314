import { type Change, TaskAccessError, type View, volumeNamed } from "@waggle/swarm-state";
import { forwardAbort, stagingVolumeName, withDeadline } from "@waggle/swarm-state/internal";
import type { Logger } from "../../logger.ts";
import type { LeaderContext, LeaderReconciler, ExplainSubject } from "../../loop/reconcilers.ts";
import { consumersOf } from "../../planner/volumes/pins.ts";
import { namedNode, nodeArgument } from "../../rules/format.ts";
import { MoveAttempt, type MoveContext } from "./move-attempt.ts";
import { cleanUpTarget } from "./cleanup.ts";
import {
  MOVE_ERROR_CHARS_MAX,
  MOVE_GIVE_UP_MS,
  MOVE_RETRY_MS,
  MOVE_STALL_TIMEOUT_MS,
} from "./limits.ts";
import { groupIdOf, messageOf, type MovingVolume, movingVolumes, updateMoves } from "./moving.ts";
import { markOldCopy, noVolumes } from "./nodes.ts";
import { isInPlace } from "./writes.ts";

type Context = Pick<LeaderContext, "store" | "clock" | "newId" | "logger" | "openVolumes">;

/**
 * Carries out the moves of volumes. A key is the id of a group that moves together. A new leader
 * starts a new attempt.
 */
export function createVolumeReconciler(context: Context): LeaderReconciler {
  return new VolumeReconciler(context);
}

class VolumeReconciler implements LeaderReconciler {
  readonly name = "volumes";
  readonly retry = { minMs: MOVE_RETRY_MS, maxMs: MOVE_RETRY_MS };
  readonly #context: MoveContext;
  readonly #logger: Logger;
  readonly #leadership = new AbortController();
  /** `ended` is aborted when a move of the group has succeeded, failed or was cancelled. */
  readonly #groups = new Map<string, { volumes: MovingVolume[]; ended: AbortController }>();

  constructor({ store, clock, newId, openVolumes: open = noVolumes, logger }: Context) {
    this.#context = { store, clock, newId, open };
    this.#logger = logger;
  }

  describe(id: string): string {
    const names = this.#groups.get(id)?.volumes.map(({ name }) => name);
    return `move ${names === undefined ? "a volume" : `volume ${names.join(", ")}`}`;
  }

  concerns(id: string, { services }: ExplainSubject, view: View): boolean {
    const users = this.#groups.get(id)?.volumes.flatMap((volume) => consumersOf(view, volume.name));
    return users?.some(({ serviceId }) => services.some(({ id }) => id === serviceId)) ?? false;
  }

  watch(): () => void {
    return () => this.#leadership.abort();
  }

  keysOf({ object }: Change, view: View): string[] {
    return object.kind === "volume" ? this.allKeys(view) : [];
  }

  /** Cleans up after the groups that have ended. Returns those and the new ones. */
  allKeys(view: View): string[] {
    const moving = movingVolumes(view);
    const changed: string[] = [];
    for (const [id, { volumes, ended }] of this.#groups) {
      const gone = volumes.filter(({ move }) => !moving.some((each) => each.move.id === move.id));
      if (gone.length === 0) continue;
      ended.abort();
      this.#groups.delete(id);
      changed.push(id);
      const context = {
        ...this.#context,
        logger: this.#logger,
        leadership: this.#leadership.signal,
      };
      for (const volume of gone) {
        void cleanUpTarget(context, volume);
        void this.#markOldCopy(volume);
      }
    }
    for (const id of moving.map(({ move }) => groupIdOf(move))) {
      if (this.#groups.has(id)) continue;
      const volumes = moving.filter(({ move }) => groupIdOf(move) === id);
      this.#groups.set(id, { volumes, ended: new AbortController() });
      changed.push(id);
    }
    return changed;
  }

  async reconcile(id: string, signal: AbortSignal): Promise<undefined> {
    const group = this.#groups.get(id);
    if (group === undefined) return;
    const { volumes, ended } = group;
    const unlink = forwardAbort(signal, ended);
    try {
      const attempt = new MoveAttempt(this.#context, await this.#countAttempt(volumes));
      await attempt.run(ended.signal);
    } catch (error) {
      if (!ended.signal.aborted) await this.#noteFailure(volumes, error).catch(() => undefined);
      // That write may have ended the move. Otherwise the error makes the queue start another
      // attempt.
      if (!ended.signal.aborted) throw error;
    } finally {
      unlink();
    }
  }

  #countAttempt(volumes: readonly MovingVolume[]): Promise<MovingVolume[]> {
    return updateMoves(this.#context.store, volumes, (tx, volume) => {
      const attempt = volume.move.attempt + 1;
      const next = {
        ...volume,
        move: { ...volume.move, attempt, phase: "checking", copiedBytes: 0 },
      } as const;
      tx.update(next);
      return next;
    });
  }

  /** Stores the error, and ends the moves unless another attempt may help. */
  async #noteFailure(volumes: readonly MovingVolume[], error: unknown): Promise<void> {
    const message = messageOf(error).slice(0, MOVE_ERROR_CHARS_MAX);
    const isFinal = error instanceof TaskAccessError && error.code !== "unavailable";
    await updateMoves(this.#context.store, volumes, (tx, volume) => {
      const { sinceMs = tx.nowMs } = volume.move.problem ?? {};
      const isLate = tx.nowMs - sinceMs >= MOVE_GIVE_UP_MS;
      const failure = message + aftermathOf(tx, volume, isFinal);
      if (isFinal || isLate) tx.update({ ...volume, move: undefined, failure });
      else tx.update({ ...volume, move: { ...volume.move, problem: { message, sinceMs } } });
    });
  }

  /**
   * Marks the old copy of a moved volume on its former node. After a failover or a restore, the
   * standby cleaner does that instead. Never rejects.
   */
  async #markOldCopy({ name, nodeId, sinceMs, move }: MovingVolume): Promise<void> {
    const { store, clock, open } = this.#context;
    const view = store.view();
    const node = view.get("node", nodeId);
    const hasMoved = nodeId !== move.toNodeId && volumeNamed(view, name)?.nodeId === move.toNodeId;
    if (node === undefined || !hasMoved || (move.failover ?? move.restore) !== undefined) return;
    const departure = { sinceMs, to: nodeArgument(view, move.toNodeId) };
    try {
      await withDeadline(clock, MOVE_STALL_TIMEOUT_MS, async (signal) =>
        markOldCopy(open(node, signal), name, departure),
      );
    } catch (error) {
      this.#logger.warn({ volume: name, nodeId, error }, "could not mark the old copy of a volume");
    }
  }
}

/** What a move that fails has done to its target. */
function aftermathOf(view: View, volume: MovingVolume, isFinal: boolean): string {
  const { move, partialImportId } = volume;
  if (move.source === undefined || move.failover !== undefined) return "";
  const { name: target } = namedNode(view, move.toNodeId);
  if (partialImportId === move.id && move.restore !== undefined) {
    return `. It had begun to replace data, but has deleted none. Restore a point of \`swarm-node volume history ${volume.name}\``;
  }
  if (partialImportId === move.id) {
    return `. The old data may be gone. Node ${target} keeps volume ${stagingVolumeName(move.id)}, which has the upload or the old data`;
  }
  if (isInPlace(volume)) return partialImportId === undefined ? ". The old data are unchanged" : "";
  // A target that cannot be reached keeps its copy. But its volume may also be an older one, so
  // this does not advise deleting it.
  return isFinal ? "" : `. An incomplete copy may have stayed on node ${target}`;
}
