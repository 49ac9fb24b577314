import { TaskAccessError, volumeNamed } from "@waggle/swarm-state";
import type { View, Volume } from "@waggle/swarm-state";
import { withDeadline } from "../clock.ts";
import { namedNode } from "../explain/words.ts";
import type { Logger } from "../logger.ts";
import { Attempt, sleep, updateMove } from "./attempt.ts";
import type { MoveContext, MovingVolume, OpenVolumes } from "./attempt.ts";
import { MOVE_ERROR_CHARS_MAX, MOVE_GIVE_UP_MS, MOVE_RETRY_MS, MOVE_SILENCE_MS } from "./limits.ts";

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
  /** By the id of the move. */
  readonly #running = new Map<
    string,
    { readonly volume: MovingVolume; readonly abort: AbortController }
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
    const moving = [...this.#context.store.view().listBy("volume", "state", "moving")].filter(
      isMoving,
    );
    for (const [id, { volume, abort }] of this.#running) {
      if (moving.some(({ move }) => move.id === id)) continue;
      abort.abort();
      this.#running.delete(id);
      // Only the state right after its end shows whether the move has succeeded.
      const { nodeId, failure } = this.#context.store.view().get("volume", volume.id) ?? {};
      const { toNodeId, source } = volume.move;
      if (nodeId !== toNodeId || failure !== undefined) void this.#discard(volume, volume.name);
      if (source !== undefined && source.name !== volume.name)
        void this.#discard(volume, source.name);
    }
    for (const volume of moving) {
      if (this.#running.has(volume.move.id)) continue;
      const abort = new AbortController();
      this.#running.set(volume.move.id, { volume, abort });
      void this.#carryOut(volume, abort.signal);
    }
  }

  /** Never rejects. */
  async #carryOut(volume: MovingVolume, signal: AbortSignal): Promise<void> {
    const { clock } = this.#context;
    // A listener of the store must not write at once.
    await sleep(clock, 0, signal);
    while (!signal.aborted) {
      try {
        await new Attempt(this.#context, await this.#count(volume)).run(signal);
      } catch (error) {
        await this.#note(volume, error, signal).catch(() => undefined);
      }
      await sleep(clock, MOVE_RETRY_MS, signal);
    }
  }

  #count(moving: MovingVolume): Promise<MovingVolume> {
    return updateMove(this.#context.store, moving, (tx, volume) => {
      const attempt = volume.move.attempt + 1;
      const next = {
        ...volume,
        move: { ...volume.move, attempt, phase: "checking", copiedBytes: 0 },
      } as const;
      tx.update(next);
      return next;
    });
  }

  /** Stores the error, and ends the move unless another attempt may help. */
  async #note(moving: MovingVolume, error: unknown, signal: AbortSignal): Promise<void> {
    if (signal.aborted) return;
    const message = (error instanceof Error ? error.message : String(error)).slice(
      0,
      MOVE_ERROR_CHARS_MAX,
    );
    const isFinal = error instanceof TaskAccessError && error.code !== "unavailable";
    await updateMove(this.#context.store, moving, (tx, volume) => {
      const { sinceMs = tx.nowMs } = volume.move.problem ?? {};
      const isLate = tx.nowMs - sinceMs >= MOVE_GIVE_UP_MS;
      const failure = isFinal ? message : message + leftoverWarning(tx, volume);
      if (isFinal || isLate) tx.update({ ...volume, move: undefined, failure });
      else tx.update({ ...volume, move: { ...volume.move, problem: { message, sinceMs } } });
    });
  }

  /**
   * Deletes a volume on the target, if the move has written it. Never rejects. It is tried only once, when the move ends:
   * later, the volume may have data that a user needs.
   */
  async #discard({ move }: MovingVolume, name: string): Promise<void> {
    const { store, clock, open } = this.#context;
    const node = store.view().get("node", move.toNodeId);
    if (node === undefined) return;
    try {
      await withDeadline(clock, MOVE_SILENCE_MS, async (signal) =>
        open(node, signal).discard(name, move.id),
      );
      // The node has the old data now, or no volume, and then rejects the tasks.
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

/** A target that cannot be reached keeps its copy. But its volume may also be an older one, so this does not advise deleting it. */
function leftoverWarning(view: View, { nodeId, move }: MovingVolume): string {
  if (move.source === undefined || move.toNodeId === nodeId) return "";
  return `. An incomplete copy may have stayed on node ${namedNode(view, move.toNodeId).name}`;
}

function isMoving(volume: Volume): volume is MovingVolume {
  return volume.move !== undefined;
}
