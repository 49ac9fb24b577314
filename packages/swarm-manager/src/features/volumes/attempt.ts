import { TaskAccessError } from "@waggle/swarm-state";
import type { SwarmStore, Task, VolumeAccess, VolumeMove } from "@waggle/swarm-state";
import { forwardAbort, sleep } from "@waggle/swarm-state/internal";
import type { Clock } from "../../clock.ts";
import { mayStillRun } from "../../planner/task-facts.ts";
import { usersOf } from "../../planner/volumes/pins.ts";
import type { OpenVolumes } from "../../ports/volumes.ts";
import { namedNode } from "../../rules/words.ts";
import { MOVE_PROGRESS_MS, MOVE_SILENCE_MS } from "./limits.ts";
import { failed, type MovingVolume, updateMoves } from "./moving.ts";
import { afterArrival } from "./standby/fields.ts";
import { stageFailover, StoreTransfer } from "./through-store.ts";
import { Transfer, type TransferContext } from "./transfer.ts";
import { validateStop } from "./validate.ts";
import { isInPlace, setNode, stopUsers } from "./writes.ts";

/** What a move needs. */
export interface MoveContext {
  readonly store: SwarmStore;
  readonly clock: Clock;
  readonly open: OpenVolumes;
}

/**
 * One attempt to move volumes to one node: check the nodes, copy, stop the tasks, copy the rest, swap, and change the pins.
 * No task sees a copy before that last write, so an attempt can end at any point, and the next one starts over.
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
      await (this.#volumes.some(({ move }) => move.failover) ? this.#failOver() : this.#move());
    } catch (error) {
      this.#ended.signal.throwIfAborted();
      throw error;
    } finally {
      unlink();
      this.#ended.abort();
    }
  }

  async #move(): Promise<void> {
    const transfers = new Map(this.#volumes.map((volume) => [volume, this.#transferOf(volume)]));
    const inTurn = async (step: (transfer: Transfer) => Promise<void>): Promise<void> => {
      for (const transfer of transfers.values()) {
        await step(transfer);
        this.#progressAtMs = this.#context.clock.now();
      }
    };
    const uncopied = (): MovingVolume[] =>
      this.#volumes.filter((volume) => transfers.get(volume)?.needsCopy);
    await inTurn((transfer) => transfer.check());
    let store =
      uncopied().length > 0
        ? await StoreTransfer.open(this.#contextOf(), this.#volumes)
        : undefined;
    if (store !== undefined && this.#volumes.some(({ move }) => move.isEarly)) {
      await store.loadImages(this.#users());
      await this.#enter("copying");
      if (!(await store.copyEarly(uncopied()))) store = undefined;
    }
    await this.#stopTasks();
    const checked = inTurn(async (transfer) => {
      await transfer.check();
      if (transfer.needsCopy) transfer.requireUnused();
    });
    // A task may have created a volume since the first check. Otherwise the copy need not wait for this one.
    if (uncopied().length < transfers.size) await checked;
    const rest = uncopied();
    const [isStaged] = await Promise.all([
      store?.stage(rest, checked),
      checked,
      store && this.#enter("copying"),
    ]);
    if (isStaged === true) for (const volume of rest) transfers.get(volume)?.noteStaged();
    else await inTurn((transfer) => transfer.copy());
    await inTurn((transfer) => transfer.finish());
    await this.#arrive((volume) => transfers.get(volume)?.hasData === true);
  }

  async #failOver(): Promise<void> {
    const swap = await stageFailover(this.#contextOf(), this.#volumes);
    await this.#stopTasks();
    await swap();
    await this.#arrive(({ move }) => move.source !== undefined);
  }

  async #arrive(hasData: (volume: MovingVolume) => boolean): Promise<void> {
    const created = new Set(this.#volumes.filter(hasData).map(({ id }) => id));
    await updateMoves(this.#context.store, this.#volumes, (tx, volume) => {
      setNode(tx, afterArrival(volume), {
        nodeId: volume.move.toNodeId,
        isCreated: created.has(volume.id),
      });
    });
  }

  /** The bytes of a store count for the first volume. */
  #contextOf(id = this.#volumes[0]?.id ?? ""): Omit<TransferContext, "setOverwriting"> {
    return {
      open: (nodeId) => this.#open(nodeId),
      nameOf: (nodeId) => this.#nameOf(nodeId),
      enter: (phase) => this.#enter(phase),
      progress: (bytes) => {
        this.#copiedBytes.set(id, (this.#copiedBytes.get(id) ?? 0) + bytes);
        this.#progressAtMs = this.#context.clock.now();
      },
    };
  }

  #transferOf(moving: MovingVolume): Transfer {
    const { id, move } = moving;
    const setOverwriting = async (isOverwriting: boolean): Promise<void> => {
      if (!isInPlace(moving)) return;
      await updateMoves(this.#context.store, [moving], (tx, volume) => {
        if ((volume.partialImportId ?? move.id) === move.id)
          tx.update({ ...volume, partialImportId: isOverwriting ? move.id : undefined });
      });
    };
    return new Transfer({ ...this.#contextOf(id), setOverwriting }, moving);
  }

  /** The tasks that may run with the volumes. */
  #users(): Task[] {
    const view = this.#context.store.view();
    const tasks = this.#volumes.flatMap(({ name }) => usersOf(view, name));
    return tasks.filter((task) => mayStillRun(view, task));
  }

  /** Does not wait for a node that is down. The grace period counts as progress. */
  async #stopTasks(): Promise<void> {
    const { store, clock } = this.#context;
    const { signal } = this.#ended;
    await this.#enter("stopping");
    const sinceMs = clock.now();
    for (;;) {
      signal.throwIfAborted();
      const running = this.#users();
      if (running.length === 0) return;
      if (running.some(({ spec }) => clock.now() < sinceMs + spec.container.stopGracePeriodMs))
        this.#progressAtMs = clock.now();
      const changed = new AbortController();
      const unsubscribe = store.subscribe(() => changed.abort());
      await sleep(clock, MOVE_PROGRESS_MS, changed.signal);
      unsubscribe();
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
      const isEarly = phase === "stopping" ? undefined : volume.move.isEarly;
      if (isEarly !== volume.move.isEarly) validateStop(tx, volume);
      if (phase === "stopping") stopUsers(tx, volume.name);
      const copiedBytes = this.#copiedBytes.get(volume.id) ?? 0;
      const move = { ...volume.move, phase: phase ?? volume.move.phase, copiedBytes, isEarly };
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
