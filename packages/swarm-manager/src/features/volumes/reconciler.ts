import { TaskAccessError, uploadName, type View, volumeNamed } from "@waggle/swarm-state";
import { withDeadline } from "../../clock.ts";
import { namedNode, nodeArgument } from "../../explain/words.ts";
import type { Logger } from "../../logger.ts";
import { Attempt, type MoveContext, type OpenVolumes, sleep } from "./attempt.ts";
import { MOVE_ERROR_CHARS_MAX, MOVE_GIVE_UP_MS, MOVE_RETRY_MS, MOVE_SILENCE_MS } from "./limits.ts";
import { groupIdOf, type MovingVolume, movingVolumes, updateMoves } from "./moving.ts";
import { usableFiles } from "./transfer.ts";
import { isInPlace } from "./writes.ts";

export interface MoverOptions extends Omit<MoveContext, "open"> {
  readonly open: OpenVolumes | undefined;
  readonly logger: Logger;
}

const unsupported: OpenVolumes = () => {
  throw new TaskAccessError("unimplemented", "this manager cannot reach the volumes of nodes");
};

/** Carries out the moves of volumes. Runs only on the leader; the next one starts a new attempt. */
export class VolumeMover {
  readonly #context: MoveContext;
  readonly #logger: Logger;
  /** By the id of the group. */
  readonly #running = new Map<
    string,
    { readonly volumes: readonly MovingVolume[]; readonly abort: AbortController }
  >();
  #unsubscribe: (() => void) | undefined;

  constructor({ store, clock, open = unsupported, logger }: MoverOptions) {
    this.#context = { store, clock, open };
    this.#logger = logger;
  }

  start(): void {
    this.#unsubscribe ??= this.#context.store.subscribe(({ changes, restored }) => {
      if (restored || changes.some(({ object }) => object.kind === "volume")) this.#follow();
    });
    this.#follow();
  }

  stop(): void {
    this.#unsubscribe?.();
    this.#unsubscribe = undefined;
    for (const { abort } of this.#running.values()) abort.abort();
    this.#running.clear();
  }

  #follow(): void {
    const moving = movingVolumes(this.#context.store.view());
    for (const [id, { volumes, abort }] of this.#running) {
      const ended = volumes.filter(({ move }) => !moving.some((each) => each.move.id === move.id));
      if (ended.length === 0) continue;
      abort.abort();
      this.#running.delete(id);
      for (const volume of ended) {
        void this.#discard(volume);
        void this.#leave(volume);
      }
    }
    for (const id of moving.map(({ move }) => groupIdOf(move))) {
      if (this.#running.has(id)) continue;
      const volumes = moving.filter(({ move }) => groupIdOf(move) === id);
      const abort = new AbortController();
      this.#running.set(id, { volumes, abort });
      void this.#carryOut(volumes, abort.signal);
    }
  }

  /** Never rejects. */
  async #carryOut(volumes: readonly MovingVolume[], signal: AbortSignal): Promise<void> {
    const { clock } = this.#context;
    // A listener of the store must not write at once.
    await sleep(clock, 0, signal);
    while (!signal.aborted) {
      try {
        await new Attempt(this.#context, await this.#count(volumes)).run(signal);
      } catch (error) {
        await this.#note(volumes, error, signal).catch(() => undefined);
      }
      await sleep(clock, MOVE_RETRY_MS, signal);
    }
  }

  #count(volumes: readonly MovingVolume[]): Promise<MovingVolume[]> {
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
  async #note(
    volumes: readonly MovingVolume[],
    error: unknown,
    signal: AbortSignal,
  ): Promise<void> {
    if (signal.aborted) return;
    const message = (error instanceof Error ? error.message : String(error)).slice(
      0,
      MOVE_ERROR_CHARS_MAX,
    );
    const isFinal = error instanceof TaskAccessError && error.code !== "unavailable";
    await updateMoves(this.#context.store, volumes, (tx, volume) => {
      const { sinceMs = tx.nowMs } = volume.move.problem ?? {};
      const isLate = tx.nowMs - sinceMs >= MOVE_GIVE_UP_MS;
      const failure = message + aftermathOf(tx, volume, isFinal);
      if (isFinal || isLate) tx.update({ ...volume, move: undefined, failure });
      else tx.update({ ...volume, move: { ...volume.move, problem: { message, sinceMs } } });
    });
  }

  /** Tells the former node of a volume that has moved. Never rejects. */
  async #leave({ name, nodeId, sinceMs, move }: MovingVolume): Promise<void> {
    const { store, clock, open } = this.#context;
    const view = store.view();
    const node = view.get("node", nodeId);
    const hasMoved = nodeId !== move.toNodeId && volumeNamed(view, name)?.nodeId === move.toNodeId;
    if (node === undefined || !hasMoved) return;
    const departure = { sinceMs, to: nodeArgument(view, move.toNodeId) };
    await withDeadline(clock, MOVE_SILENCE_MS, async (signal) => {
      const files = await usableFiles(open(node, signal));
      await files?.leave(name, departure);
    }).catch((error: unknown) => {
      this.#logger.warn({ volume: name, nodeId, error }, "could not mark the old copy of a volume");
    });
  }

  /**
   * Deletes what a move has left on its target. Never rejects. Call it right after the move has ended: only that state
   * shows whether it has succeeded. The node refuses to delete a volume that a task may have used.
   */
  async #discard({ name, move }: MovingVolume): Promise<void> {
    const { store, clock, open } = this.#context;
    const node = store.view().get("node", move.toNodeId);
    if (node === undefined || move.source === undefined) return;
    const { nodeId, failure, partialImportId } = volumeNamed(store.view(), name) ?? {};
    try {
      await withDeadline(clock, MOVE_SILENCE_MS, async (signal) => {
        const target = open(node, signal);
        if (partialImportId !== move.id) await target.discard(uploadName(move.id), move.id);
        if (nodeId !== move.toNodeId || failure !== undefined) await target.discard(name, move.id);
        // This finishes a swap that was interrupted.
        if (partialImportId === move.id) await target.inspect(name);
      });
      if (partialImportId !== move.id) return;
      // The node has whole data now, or no volume, and then rejects the tasks.
      await store.update((tx) => {
        const volume = volumeNamed(tx, name);
        if (volume?.partialImportId === move.id)
          tx.update({ ...volume, partialImportId: undefined });
      });
    } catch (error) {
      this.#logger.warn(
        { volume: name, nodeId: node.id, error },
        "could not delete what a move may have left on its target",
      );
    }
  }
}

/** What a move that fails has done to its target. */
function aftermathOf(view: View, volume: MovingVolume, isFinal: boolean): string {
  const { move, partialImportId } = volume;
  if (move.source === undefined) return "";
  const { name: target } = namedNode(view, move.toNodeId);
  if (partialImportId === move.id)
    return `. The old data may be gone. Node ${target} keeps volume ${uploadName(move.id)}, which has the upload or the old data`;
  if (isInPlace(volume)) return partialImportId === undefined ? ". The old data are unchanged" : "";
  // A target that cannot be reached keeps its copy. But its volume may also be an older one, so this does not advise deleting it.
  return isFinal ? "" : `. An incomplete copy may have stayed on node ${target}`;
}
