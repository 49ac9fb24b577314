import { TaskAccessError } from "@waggle/swarm-state";
import type { SwarmStore, VolumeAccess, VolumeMove } from "@waggle/swarm-state";
import { forwardAbort, sleep } from "@waggle/swarm-state/internal";
import type { Clock } from "../../clock.ts";
import { mayStillRun } from "../../planner/task-facts.ts";
import { usersOf } from "../../planner/volumes/pins.ts";
import type { OpenVolumes } from "../../ports/volumes.ts";
import { namedNode } from "../../rules/words.ts";
import { MOVE_PROGRESS_MS, MOVE_SILENCE_MS, MOVE_STOP_CHECK_MS } from "./limits.ts";
import { failed, type MovingVolume, updateMoves } from "./moving.ts";
import { Transfer } from "./transfer.ts";
import { isInPlace, setNode, stopUsers } from "./writes.ts";

/** What a move needs. */
export interface MoveContext {
  readonly store: SwarmStore;
  readonly clock: Clock;
  readonly open: OpenVolumes;
}

/**
 * One attempt to move volumes to one node: check the nodes, stop the tasks, copy, compare, swap, and change the pins. No
 * task sees a copy before that last write, so an attempt can end at any point, and the next one starts over.
 */
export class Attempt {
  readonly #context: MoveContext;
  readonly #volumes: readonly MovingVolume[];
  readonly #ended = new AbortController();
  /** By the id of the volume. */
  readonly #copiedBytes = new Map<string, number>();
  #progressAtMs: number;

  /** The number of the attempt must be stored already: the target refuses lower ones, which a former leader may send. */
  constructor(context: MoveContext, volumes: readonly MovingVolume[]) {
    this.#context = context;
    this.#volumes = volumes;
    this.#progressAtMs = context.clock.now();
  }

  /** @throws TaskAccessError, or an error of the store. */
  async run(signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    const unlink = forwardAbort(signal, this.#ended);
    this.#watch().catch((error: unknown) => this.#ended.abort(error));
    try {
      await this.#move();
    } catch (error) {
      this.#ended.signal.throwIfAborted();
      throw error;
    } finally {
      unlink();
      this.#ended.abort();
    }
  }

  async #move(): Promise<void> {
    const transfers = new Map(this.#volumes.map((volume) => [volume.id, this.#transferOf(volume)]));
    const inTurn = async (step: (transfer: Transfer) => Promise<void>): Promise<void> => {
      for (const transfer of transfers.values()) {
        await step(transfer);
        this.#progressAtMs = this.#context.clock.now();
      }
    };
    await inTurn((transfer) => transfer.check());
    await this.#enter("stopping");
    await this.#untilStopped();
    // A task may have created a volume since the check.
    await inTurn((transfer) => transfer.check());
    await inTurn((transfer) => transfer.copy());
    await inTurn((transfer) => transfer.finish());
    await updateMoves(this.#context.store, this.#volumes, (tx, volume) => {
      const isCreated = transfers.get(volume.id)?.hasData === true;
      setNode(tx, volume, { nodeId: volume.move.toNodeId, isCreated });
    });
  }

  #transferOf(moving: MovingVolume): Transfer {
    const { store, clock } = this.#context;
    const { id, move } = moving;
    const setOverwriting = async (isOverwriting: boolean): Promise<void> => {
      if (!isInPlace(moving)) return;
      await updateMoves(store, [moving], (tx, volume) => {
        if ((volume.partialImportId ?? move.id) === move.id)
          tx.update({ ...volume, partialImportId: isOverwriting ? move.id : undefined });
      });
    };
    const context = {
      open: (nodeId: string) => this.#open(nodeId),
      nameOf: (nodeId: string) => this.#nameOf(nodeId),
      enter: (phase: VolumeMove["phase"]) => this.#enter(phase),
      setOverwriting,
      progress: (bytes: number) => {
        this.#copiedBytes.set(id, (this.#copiedBytes.get(id) ?? 0) + bytes);
        this.#progressAtMs = clock.now();
      },
    };
    return new Transfer(context, moving);
  }

  /** The grace period counts as progress. */
  async #untilStopped(): Promise<void> {
    const { store, clock } = this.#context;
    const { signal } = this.#ended;
    const sinceMs = clock.now();
    for (;;) {
      signal.throwIfAborted();
      const view = store.view();
      const running = this.#volumes
        .flatMap(({ name }) => usersOf(view, name))
        .filter((task) => mayStillRun(view, task));
      if (running.length === 0) return;
      if (running.some(({ spec }) => clock.now() < sinceMs + spec.container.stopGracePeriodMs))
        this.#progressAtMs = clock.now();
      await sleep(clock, MOVE_STOP_CHECK_MS, signal);
    }
  }

  /** Stores the progress, and rejects if there is none, or a node goes down. */
  async #watch(): Promise<void> {
    const { store, clock } = this.#context;
    const { signal } = this.#ended;
    const nodeIds = this.#volumes.flatMap(({ move }) => [move.toNodeId, move.source?.nodeId ?? ""]);
    for (let stored = 0; ;) {
      await sleep(clock, MOVE_PROGRESS_MS, signal);
      if (signal.aborted) return;
      if (clock.now() - this.#progressAtMs > MOVE_SILENCE_MS)
        throw new TaskAccessError("unavailable", `no progress for ${MOVE_SILENCE_MS / 1_000} s`);
      for (const nodeId of nodeIds)
        if (store.view().get("node", nodeId)?.status.state === "down")
          throw new TaskAccessError("unavailable", `node ${this.#nameOf(nodeId)} is down`);
      const total = [...this.#copiedBytes.values()].reduce((sum, bytes) => sum + bytes, 0);
      if (stored === total) continue;
      stored = total;
      await this.#store();
    }
  }

  async #enter(phase: VolumeMove["phase"]): Promise<void> {
    await this.#store(phase);
    this.#progressAtMs = this.#context.clock.now();
  }

  async #store(phase?: VolumeMove["phase"]): Promise<void> {
    await updateMoves(this.#context.store, this.#volumes, (tx, volume) => {
      if (phase === "stopping") stopUsers(tx, volume.name);
      const copiedBytes = this.#copiedBytes.get(volume.id) ?? 0;
      const move = { ...volume.move, phase: phase ?? volume.move.phase, copiedBytes };
      tx.update({ ...volume, move });
    });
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
