import { TaskAccessError } from "@waggle/swarm-state";
import type {
  Node,
  SwarmStore,
  Transaction,
  Volume,
  VolumeAccess,
  VolumeFacts,
  VolumeMove,
} from "@waggle/swarm-state";
import type { Clock } from "../clock.ts";
import { namedNode } from "../explain/words.ts";
import { mayStillRun } from "../planner/task-facts.ts";
import { usersOf } from "../planner/volumes/pins.ts";
import { MOVE_PROGRESS_MS, MOVE_SILENCE_MS, MOVE_STOP_CHECK_MS } from "./limits.ts";
import { isInPlace, setNode, stopUsers } from "./writes.ts";

/** Reaches the volumes of a node. Aborting `signal` makes all calls fail. */
export type OpenVolumes = (node: Node, signal: AbortSignal) => VolumeAccess;

/** What a move needs. */
export interface MoveContext {
  readonly store: SwarmStore;
  readonly clock: Clock;
  readonly open: OpenVolumes;
}

/** A volume with a move. */
export type MovingVolume = Volume & { readonly move: VolumeMove };

/** Calls `write` in a transaction, unless the move has ended. @throws TaskAccessError `failed` if it has. */
export function updateMove<T>(
  store: SwarmStore,
  { id, move }: MovingVolume,
  write: (tx: Transaction, volume: MovingVolume) => T,
): Promise<T> {
  return store.update((tx) => {
    const volume = tx.get("volume", id);
    if (volume?.move?.id !== move.id) throw failed("the move was cancelled");
    return write(tx, { ...volume, move: volume.move });
  });
}

/** Resolves after the time, or when `signal` is aborted. */
export function sleep(clock: Clock, delayMs: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const end = (): void => {
      cancel();
      signal.removeEventListener("abort", end);
      resolve();
    };
    const cancel = clock.setTimer(signal.aborted ? 0 : delayMs, end);
    signal.addEventListener("abort", end);
  });
}

/**
 * One attempt to move a volume: check both nodes, stop the tasks, copy, compare, and change the node. Only that last write
 * takes effect, so an attempt can end at any point, and the next one starts over.
 */
export class Attempt {
  readonly #context: MoveContext;
  readonly #volume: MovingVolume;
  readonly #ended = new AbortController();
  #copiedBytes = 0;
  #progressAtMs: number;

  /** The number of the attempt must be stored already: the target refuses lower ones, which a former leader may send. */
  constructor(context: MoveContext, volume: MovingVolume) {
    this.#context = context;
    this.#volume = volume;
    this.#progressAtMs = context.clock.now();
  }

  /** @throws TaskAccessError, or an error of the store. */
  async run(signal: AbortSignal): Promise<void> {
    const abort = (): void => this.#ended.abort(signal.reason);
    signal.throwIfAborted();
    signal.addEventListener("abort", abort);
    this.#watch().catch((error: unknown) => this.#ended.abort(error));
    try {
      await this.#move();
    } catch (error) {
      this.#ended.signal.throwIfAborted();
      throw error;
    } finally {
      signal.removeEventListener("abort", abort);
      this.#ended.abort();
    }
  }

  async #move(): Promise<void> {
    const { name, move } = this.#volume;
    const hasSource = (await this.#check()) !== undefined;
    await this.#enter("stopping");
    await this.#untilStopped();
    // A task may have created the volume since the check.
    const source = move.source && (await this.#check());
    if (source !== undefined && move.source !== undefined) await this.#copy(move.source, source);
    else if (hasSource) throw failed(`volume ${name} has vanished`);
    const isCreated = source !== undefined || move.source === undefined;
    await updateMove(this.#context.store, this.#volume, (tx, volume) =>
      setNode(tx, volume, { nodeId: move.toNodeId, isCreated }),
    );
  }

  /** Returns the volume to copy. `undefined` if there is none. */
  async #check(): Promise<VolumeFacts | undefined> {
    const { name, isCreated, formerNodeIds = [], move } = this.#volume;
    const to = this.#nameOf(move.toNodeId);
    const existing = await this.#open(move.toNodeId).inspect(name);
    if (move.source === undefined) {
      if (existing === undefined) throw failed(`node ${to} has no volume ${name}`);
      return undefined;
    }
    const from = this.#nameOf(move.source.nodeId);
    const source = await this.#open(move.source.nodeId).inspect(move.source.name);
    const isImport = move.source.name !== name;
    if (source === undefined && (isCreated || isImport || existing !== undefined))
      throw failed(
        `node ${from} has no volume ${move.source.name}. To use one that ${to} has, add --no-copy`,
      );
    if (source?.isLocal === false || existing?.isLocal === false)
      throw failed(
        `a driver or a mount has the data of volume ${name}, so they are not copied. Add --no-copy`,
      );
    if (existing === undefined || existing.moveId === move.id) return source;
    if (!isImport && existing.identity !== "" && existing.identity === source?.identity)
      throw failed(`nodes ${from} and ${to} have the same Docker Engine. Add --no-copy`);
    if (move.replaces) return source;
    const isLeftOver = existing.moveId !== undefined && !formerNodeIds.includes(move.toNodeId);
    const warning = isLeftOver ? ", which an earlier move left and may be incomplete" : "";
    const keep = isImport || isLeftOver ? "" : ", or --no-copy to use it as it is";
    throw failed(
      `node ${to} has a volume ${name} already${warning}. Add --replace to delete that one${keep}`,
    );
  }

  /** The grace period counts as progress. */
  async #untilStopped(): Promise<void> {
    const { store, clock } = this.#context;
    const { signal } = this.#ended;
    const sinceMs = clock.now();
    for (;;) {
      signal.throwIfAborted();
      const view = store.view();
      const running = usersOf(view, this.#volume.name).filter((task) => mayStillRun(view, task));
      if (running.length === 0) return;
      if (running.some(({ spec }) => clock.now() < sinceMs + spec.container.stopGracePeriodMs))
        this.#progressAtMs = clock.now();
      await sleep(clock, MOVE_STOP_CHECK_MS, signal);
    }
  }

  async #copy(
    from: NonNullable<VolumeMove["source"]>,
    { users, labels }: VolumeFacts,
  ): Promise<void> {
    const { name, move } = this.#volume;
    if (users.length > 0)
      throw failed(
        `container ${users.join(", ")} on node ${this.#nameOf(from.nodeId)} uses the volume. Stop it first`,
      );
    const [source, target] = [this.#open(from.nodeId), this.#open(move.toNodeId)];
    await this.#enter("copying");
    const options = { moveId: move.id, attempt: move.attempt, replaces: move.replaces, labels };
    await target.write(name, this.#counted(source.read(from.name)), options);
    await this.#enter("verifying");
    const [original, copy] = await Promise.all([
      this.#lastOf(source.checksums(from.name)),
      this.#lastOf(target.checksums(name)),
    ]);
    if (original !== copy) throw failed("the copy differs from the original");
  }

  async *#counted(archive: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    for await (const data of archive) {
      this.#copiedBytes += data.length;
      this.#progressAtMs = this.#context.clock.now();
      yield data;
    }
  }

  async #lastOf(checksums: AsyncIterable<string>): Promise<string> {
    let last = "";
    for await (last of checksums) this.#progressAtMs = this.#context.clock.now();
    return last;
  }

  /** Stores the progress, and rejects if there is none, or a node goes down. */
  async #watch(): Promise<void> {
    const { store, clock } = this.#context;
    const { signal } = this.#ended;
    const { move } = this.#volume;
    for (let stored = 0; ;) {
      await sleep(clock, MOVE_PROGRESS_MS, signal);
      if (signal.aborted) return;
      if (clock.now() - this.#progressAtMs > MOVE_SILENCE_MS)
        throw new TaskAccessError("unavailable", `no progress for ${MOVE_SILENCE_MS / 1_000} s`);
      for (const nodeId of [move.toNodeId, move.source?.nodeId ?? ""])
        if (store.view().get("node", nodeId)?.status.state === "down")
          throw new TaskAccessError("unavailable", `node ${this.#nameOf(nodeId)} is down`);
      if (stored === this.#copiedBytes) continue;
      const copiedBytes = (stored = this.#copiedBytes);
      await updateMove(store, this.#volume, (tx, volume) =>
        tx.update({ ...volume, move: { ...volume.move, copiedBytes } }),
      );
    }
  }

  async #enter(phase: VolumeMove["phase"]): Promise<void> {
    await updateMove(this.#context.store, this.#volume, (tx, volume) => {
      if (phase === "stopping") stopUsers(tx, volume.name);
      const overwrites = phase === "copying" && isInPlace(volume);
      tx.update({
        ...volume,
        move: { ...volume.move, phase, copiedBytes: this.#copiedBytes },
        partialImportId: volume.partialImportId ?? (overwrites ? volume.move.id : undefined),
      });
    });
    this.#progressAtMs = this.#context.clock.now();
  }

  #open(nodeId: string): VolumeAccess {
    const node = this.#context.store.view().get("node", nodeId);
    if (node === undefined) throw failed(`node ${nodeId} was removed`);
    return this.#context.open(node, this.#ended.signal);
  }

  #nameOf(nodeId: string): string {
    return namedNode(this.#context.store.view(), nodeId).name;
  }
}

function failed(message: string): TaskAccessError {
  return new TaskAccessError("failed", message);
}
