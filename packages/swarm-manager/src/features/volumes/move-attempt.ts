import { TaskAccessError, volumeNamed } from "@waggle/swarm-state";
import type { SwarmStore, Task, VolumeAccess, VolumeMove } from "@waggle/swarm-state";
import { forwardAbort, sleep } from "@waggle/swarm-state/internal";
import type { Clock } from "../../clock.ts";
import { mayStillRun } from "../../planner/task-predicates.ts";
import { consumersOf } from "../../planner/volumes/pins.ts";
import type { OpenVolumes } from "../../ports/volumes.ts";
import { clearanceOf } from "../../rules/deployment-points.ts";
import { namedNode } from "../../rules/format.ts";
import { MOVE_PROGRESS_MS, MOVE_STALL_TIMEOUT_MS } from "./limits.ts";
import { permanentError, type MovingVolume, updateMoves } from "./moving.ts";
import { withOriginRecords } from "./origins.ts";
import { completeRestore } from "./restore/complete.ts";
import { type RestoreContext, RestoreSteps } from "./restore/steps.ts";
import { afterArrival } from "./standby/fields.ts";
import { restartConsumers } from "./restart-consumers.ts";
import { stageFailover, IncrementalTransfer } from "./move/incremental-transfer.ts";
import { Transfer, type TransferContext } from "./move/transfer.ts";
import { validateStop } from "./validate.ts";
import { labelsOf, servicesOf } from "./views.ts";
import { isInPlace, setNode, stopConsumers } from "./writes.ts";
import { awaitsFence } from "./failover/lease-state.ts";

/** The dependencies of a volume move. */
export interface MoveContext {
  readonly store: SwarmStore;
  readonly clock: Clock;
  readonly open: OpenVolumes;
  readonly newId: () => string;
}

/**
 * One attempt to move volumes to one node: check the nodes, copy, stop the tasks, copy the rest,
 * swap, and change the pins. No task sees a copy before that last write, so an attempt can end at
 * any point, and the next one starts over.
 */
export class MoveAttempt {
  readonly #context: MoveContext;
  readonly #volumes: readonly MovingVolume[];
  readonly #ended = new AbortController();
  /** The bytes copied so far, by volume id. */
  readonly #copiedBytes = new Map<string, number>();
  #progressAtMs: number;

  /**
   * The number of the attempt must be stored already: the target refuses lower ones, which a former
   * leader may send.
   */
  constructor(context: MoveContext, volumes: readonly MovingVolume[]) {
    this.#context = context;
    this.#volumes = volumes;
    this.#progressAtMs = context.clock.now();
  }

  /** Runs the attempt. @throws TaskAccessError, or an error of the state store. */
  async run(signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    const unlink = forwardAbort(signal, this.#ended);
    this.#watch().catch((error: unknown) => this.#ended.abort(error));
    try {
      const isFailover = this.#volumes.some(({ move }) => move.failover !== undefined);
      const isRestore = this.#volumes.some(({ move }) => move.restore !== undefined);
      if (isFailover) await this.#failOver();
      else if (isRestore) await this.#restore();
      else await this.#move();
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
    const forEachTransfer = async (step: (transfer: Transfer) => Promise<void>): Promise<void> => {
      for (const transfer of transfers.values()) {
        await step(transfer);
        this.#noteProgress();
      }
    };
    const volumesToCopy = (): MovingVolume[] =>
      this.#volumes.filter((volume) => transfers.get(volume)?.needsCopy);

    await forEachTransfer((transfer) => transfer.check());
    const incremental = await this.#preCopy(volumesToCopy());
    await this.#stopTasks();

    const secondCheck = forEachTransfer(async (transfer) => {
      await transfer.check();
      if (transfer.needsCopy) transfer.requireUnused();
    });
    // The tasks are stopped now, so run the final copy concurrently with the second check to
    // shorten the downtime. Wait for the check first only if it may find a volume that a task
    // created after the first check.
    const mayAddVolume = volumesToCopy().length < transfers.size;
    if (mayAddVolume) await secondCheck;
    const rest = volumesToCopy();
    const [isStaged = false] = await Promise.all([
      incremental?.stage(rest, secondCheck),
      secondCheck,
      incremental === undefined ? undefined : this.#enterPhase("copying"),
    ]);
    if (isStaged) for (const volume of rest) transfers.get(volume)?.noteStaged();
    else await forEachTransfer((transfer) => transfer.copy());

    await forEachTransfer((transfer) => transfer.finish());
    await this.#completeMoves((volume) => transfers.get(volume)?.hasData === true);
  }

  /**
   * Pre-copies data while the tasks run. Returns the transfer that sends the remaining changes, or
   * `undefined` if the move must fall back to full tar archives.
   */
  async #preCopy(volumes: readonly MovingVolume[]): Promise<IncrementalTransfer | undefined> {
    if (volumes.length === 0) return undefined;
    const incremental = await IncrementalTransfer.open(this.#contextOf(), this.#volumes);
    const tasksStillRun = this.#volumes.some(({ move }) => move.isEarly);
    if (incremental === undefined || !tasksStillRun) return incremental;
    await incremental.loadImages(this.#consumers());
    await this.#enterPhase("copying");
    const fitsInStore = await incremental.preCopy(volumes);
    return fitsInStore ? incremental : undefined;
  }

  async #failOver(): Promise<void> {
    const view = this.#context.store.view();
    const hasSource = this.#volumes.some(
      ({ nodeId }) => view.get("node", nodeId)?.status.state === "ready",
    );
    const swap = await stageFailover(this.#contextOf(), this.#volumes, { hasSource });
    await this.#stopTasks();
    await swap();
    await this.#completeMoves(({ move }) => move.source !== undefined);
  }

  async #restore(): Promise<void> {
    const { store } = this.#context;
    const all = this.#volumes.map(
      (volume) => new RestoreSteps(this.#restoreContextOf(volume), volume),
    );
    await this.#enterPhase("copying");
    for (const steps of all) await steps.stage();
    // This throws if the rollback has ended meanwhile, so that no task is stopped needlessly.
    this.#checkSwapAllowed();
    await this.#stopTasks();
    while (!this.#checkSwapAllowed()) await this.#untilChanged();
    await this.#setOverwriting(this.#volumes, true);
    try {
      for (const steps of all) await steps.swap();
    } catch (error) {
      const untouched = await Promise.all(
        all.map((steps) => steps.isUntouched().catch(() => false)),
      );
      if (untouched.every(Boolean)) await this.#setOverwriting(this.#volumes, false);
      throw error;
    }
    await updateMoves(store, this.#volumes, (tx, volume) => {
      completeRestore(tx, withOriginRecords(tx, volume));
      restartConsumers(tx, volume.name, this.#context.newId);
    });
  }

  #restoreContextOf({ id }: MovingVolume): RestoreContext {
    const { store } = this.#context;
    return {
      ...this.#contextOf(id),
      labelsOf: (name) => labelsOf(servicesOf(store.view(), name), name),
      maxPauseMsOf: (name) => volumeNamed(store.view(), name)?.standby?.settings?.maxPauseMs,
    };
  }

  /**
   * Whether a restore may swap. The rollback of a stack first stops its other services.
   * @throws if that rollback has ended.
   */
  #checkSwapAllowed(): boolean {
    const [{ move }] = this.#volumes as [MovingVolume];
    this.#ended.signal.throwIfAborted();
    const clearance = clearanceOf(this.#context.store.view(), move);
    if (clearance === "ended") throw permanentError("its rollback has ended");
    return clearance === "go";
  }

  async #untilChanged(): Promise<void> {
    const { store, clock } = this.#context;
    const changed = new AbortController();
    const unsubscribe = store.subscribe(() => changed.abort());
    await sleep(clock, MOVE_PROGRESS_MS, changed.signal);
    unsubscribe();
  }

  async #completeMoves(hasData: (volume: MovingVolume) => boolean): Promise<void> {
    const created = new Set(this.#volumes.filter(hasData).map(({ id }) => id));
    await updateMoves(this.#context.store, this.#volumes, (tx, volume) => {
      setNode(tx, afterArrival(tx, withOriginRecords(tx, volume)), {
        nodeId: volume.move.toNodeId,
        isCreated: created.has(volume.id),
      });
      restartConsumers(tx, volume.name, this.#context.newId);
    });
  }

  /**
   * The transfer context of a volume. Bytes sent to a copy store are attributed to the first
   * volume.
   */
  #contextOf(id = this.#volumes[0]?.id ?? ""): Omit<TransferContext, "setOverwriting"> {
    return {
      open: (nodeId) => this.#open(nodeId),
      nameOf: (nodeId) => this.#nameOf(nodeId),
      enter: (phase) => this.#enterPhase(phase),
      progress: (bytes) => {
        this.#copiedBytes.set(id, (this.#copiedBytes.get(id) ?? 0) + bytes);
        this.#noteProgress();
      },
    };
  }

  #transferOf(moving: MovingVolume): Transfer {
    const setOverwriting = (isOverwriting: boolean): Promise<void> =>
      this.#setOverwriting([moving], isOverwriting);
    return new Transfer({ ...this.#contextOf(moving.id), setOverwriting }, moving);
  }

  /**
   * Stores whether the data of these volumes may have changed on their own node. No task starts
   * with such data.
   */
  async #setOverwriting(volumes: readonly MovingVolume[], isOverwriting: boolean): Promise<void> {
    const inPlace = volumes.filter(isInPlace);
    if (inPlace.length === 0) return;
    await updateMoves(this.#context.store, inPlace, (tx, volume) => {
      const { partialImportId, move } = volume;
      // The `partialImportId` of an earlier import stays, because that import may have damaged the
      // data already.
      const hasEarlierMark = partialImportId !== undefined && partialImportId !== move.id;
      if (!hasEarlierMark) {
        tx.update({ ...volume, partialImportId: isOverwriting ? move.id : undefined });
      }
    });
  }

  /** The tasks that may run with the volumes. */
  #consumers(): Task[] {
    const view = this.#context.store.view();
    const tasks = this.#volumes.flatMap(({ name }) => consumersOf(view, name));
    return tasks.filter((task) => mayStillRun(view, task));
  }

  #awaitsFence(): boolean {
    const view = this.#context.store.view();
    const volumes = this.#volumes.flatMap(({ id }) => view.get("volume", id) ?? []);
    return volumes.some((volume) => awaitsFence(view, volume));
  }

  /**
   * Stops the tasks that use the volumes. For a node that is down, it waits only until its leases
   * have run out. The grace period counts as progress.
   */
  async #stopTasks(): Promise<void> {
    const { clock } = this.#context;
    const { signal } = this.#ended;
    await this.#enterPhase("stopping");
    const sinceMs = clock.now();
    for (;;) {
      signal.throwIfAborted();
      const running = this.#consumers();
      if (running.length === 0 && !this.#awaitsFence()) return;
      const isInGracePeriod = ({ spec }: Task): boolean =>
        clock.now() < sinceMs + spec.container.stopGracePeriodMs;
      if (running.some(isInGracePeriod)) this.#noteProgress();
      await this.#untilChanged();
    }
  }

  /**
   * Stores the progress periodically. Rejects if the move stalls, or one of its nodes goes down.
   */
  async #watch(): Promise<void> {
    const { store, clock } = this.#context;
    const { signal } = this.#ended;
    const nodeIds = this.#volumes.flatMap(({ move }) => [move.toNodeId, move.source?.nodeId ?? ""]);
    let savedBytes = 0;
    for (;;) {
      await sleep(clock, MOVE_PROGRESS_MS, signal);
      if (signal.aborted) return;
      if (clock.now() - this.#progressAtMs > MOVE_STALL_TIMEOUT_MS) {
        throw new TaskAccessError(
          "unavailable",
          `no progress for ${MOVE_STALL_TIMEOUT_MS / 1_000} s`,
        );
      }
      for (const nodeId of nodeIds) {
        if (store.view().get("node", nodeId)?.status.state === "down") {
          throw new TaskAccessError("unavailable", `node ${this.#nameOf(nodeId)} is down`);
        }
      }
      const total = [...this.#copiedBytes.values()].reduce((sum, bytes) => sum + bytes, 0);
      if (total === savedBytes) continue;
      savedBytes = total;
      await this.#saveProgress();
    }
  }

  #noteProgress(): void {
    this.#progressAtMs = this.#context.clock.now();
  }

  async #enterPhase(phase: VolumeMove["phase"]): Promise<void> {
    await this.#saveProgress(phase);
    this.#noteProgress();
  }

  /**
   * Writes the copied bytes and a new phase to the state. The write of the phase `stopping` also
   * stops the tasks.
   */
  async #saveProgress(phase?: VolumeMove["phase"]): Promise<void> {
    await updateMoves(this.#context.store, this.#volumes, (tx, volume) => {
      const copiedBytes = this.#copiedBytes.get(volume.id) ?? 0;
      const move = { ...volume.move, phase: phase ?? volume.move.phase, copiedBytes };
      if (phase === "stopping") {
        if (move.isEarly !== undefined) validateStop(tx, volume);
        stopConsumers(tx, volume.name);
        move.isEarly = undefined;
      }
      tx.update({ ...volume, move });
    });
  }

  #open(nodeId: string): VolumeAccess {
    const node = this.#context.store.view().get("node", nodeId);
    if (node === undefined) throw permanentError(`node ${nodeId} was removed`);
    return this.#context.open(node, this.#ended.signal);
  }

  #nameOf(nodeId: string): string {
    return namedNode(this.#context.store.view(), nodeId).name;
  }
}
