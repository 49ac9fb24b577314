import { TaskAccessError } from "@waggle/swarm-state";
import type {
  SwarmStore,
  Task,
  Transaction,
  View,
  VolumeAccess,
  VolumeMove,
} from "@waggle/swarm-state";
import { blockOf, dataSourceOf, sleep, withBlock } from "@waggle/swarm-state/internal";
import type { Clock } from "../../clock.ts";
import { mayStillRun } from "../../planner/task-predicates.ts";
import { consumersOf } from "../../planner/volumes/pins.ts";
import type { OpenVolumes } from "../../ports/volumes.ts";
import { namedNode } from "../../rules/format.ts";
import { awaitsFence } from "./failover/lease-state.ts";
import { MOVE_STALL_TIMEOUT_MS } from "./limits.ts";
import {
  isInPlace,
  isOverwrittenBy,
  type MovingVolume,
  permanentError,
  updateMoves,
} from "./moving.ts";
import { withOriginRecords } from "./origins.ts";
import { restartConsumers } from "./restart-consumers.ts";
import { validateStop } from "./validate.ts";
import { stopConsumers } from "./writes.ts";

/** How often the progress of a move is stored. */
const MOVE_PROGRESS_MS = 1_000;

/** The dependencies of a volume move. */
export interface MoveContext {
  readonly store: SwarmStore;
  readonly clock: Clock;
  readonly open: OpenVolumes;
  readonly newId: () => string;
}

/**
 * One attempt at an operation, with the steps that all operations share. No task sees new data
 * before {@link complete}, so an attempt can end at any point, and the next one starts over.
 */
export class MoveAttempt {
  readonly volumes: readonly [MovingVolume, ...MovingVolume[]];
  readonly #context: MoveContext;
  /** Aborting it ends all calls of this attempt to nodes. */
  readonly #ended: AbortController;
  /** The bytes copied so far, by volume id. */
  readonly #copiedBytes = new Map<string, number>();
  #progressAtMs: number;

  /**
   * The number of the attempt must be stored already: the target refuses lower ones, which a former
   * leader may send.
   */
  constructor(context: MoveContext, volumes: readonly MovingVolume[], ended: AbortController) {
    this.#ended = ended;
    this.#context = context;
    this.volumes = volumes as typeof this.volumes;
    this.#progressAtMs = context.clock.now();
  }

  get view(): View {
    return this.#context.store.view();
  }

  /** Runs the phases of the operation. @throws TaskAccessError, or an error of the state store. */
  async run(phases: (attempt: MoveAttempt) => Promise<void>): Promise<void> {
    this.#ended.signal.throwIfAborted();
    this.#watch().catch((error: unknown) => this.#ended.abort(error));
    try {
      await phases(this);
    } catch (error) {
      this.#ended.signal.throwIfAborted();
      throw error;
    }
  }

  open(nodeId: string): VolumeAccess {
    const node = this.view.get("node", nodeId);
    if (node === undefined) throw permanentError(`node ${nodeId} was removed`);
    return this.#context.open(node, this.#ended.signal);
  }

  nameOf(nodeId: string): string {
    return namedNode(this.view, nodeId).name;
  }

  /** The tasks that may run with the volumes. */
  consumers(): Task[] {
    const { view } = this;
    const tasks = this.volumes.flatMap(({ name }) => consumersOf(view, name));
    return tasks.filter((task) => mayStillRun(view, task));
  }

  noteProgress(): void {
    this.#progressAtMs = this.#context.clock.now();
  }

  /** Counts copied bytes. Those sent to a copy store of several volumes count for the first. */
  noteCopied(bytes: number, { id }: MovingVolume = this.volumes[0]): void {
    this.#copiedBytes.set(id, (this.#copiedBytes.get(id) ?? 0) + bytes);
    this.noteProgress();
  }

  async enter(phase: VolumeMove["phase"]): Promise<void> {
    await this.#saveProgress(phase);
    this.noteProgress();
  }

  /**
   * Runs the phase `stopping`. For a node that is down, it waits only until its leases have run
   * out. The grace period counts as progress.
   */
  async stopTasks(): Promise<void> {
    const { clock } = this.#context;
    await this.enter("stopping");
    const sinceMs = clock.now();
    const isInGracePeriod = ({ spec }: Task): boolean =>
      clock.now() < sinceMs + spec.container.stopGracePeriodMs;
    await this.until(() => {
      const running = this.consumers();
      if (running.some(isInGracePeriod)) this.noteProgress();
      const volumes = this.volumes.flatMap(({ id }) => this.view.get("volume", id) ?? []);
      return running.length === 0 && !volumes.some((volume) => awaitsFence(this.view, volume));
    });
  }

  /** Waits for a condition of the state. */
  async until(isMet: () => boolean): Promise<void> {
    const { store, clock } = this.#context;
    for (;;) {
      this.#ended.signal.throwIfAborted();
      if (isMet()) return;
      const changed = new AbortController();
      const unsubscribe = store.subscribe(() => changed.abort());
      await sleep(clock, MOVE_PROGRESS_MS, changed.signal);
      unsubscribe();
    }
  }

  /**
   * Stores whether the data of these volumes may have changed on their own node. No task starts
   * with such data.
   */
  async setOverwriting(volumes: readonly MovingVolume[], mayHaveChanged: boolean): Promise<void> {
    const inPlace = volumes.filter(isInPlace);
    if (inPlace.length === 0) return;
    await updateMoves(this.#context.store, inPlace, (tx, volume) => {
      // An earlier block stays, because its import may have damaged the data already.
      if (blockOf(volume) !== undefined && !isOverwrittenBy(volume, volume.move.id)) return;
      const block = { type: "overwritten", moveId: volume.move.id } as const;
      tx.update(withBlock(volume, mayHaveChanged ? block : undefined));
    });
  }

  /** Ends the operation in one transaction: `pin` writes each new pin, and the tasks restart. */
  async complete(pin: (tx: Transaction, volume: MovingVolume) => void): Promise<void> {
    await updateMoves(this.#context.store, this.volumes, (tx, volume) => {
      pin(tx, withOriginRecords(tx, volume));
      restartConsumers(tx, volume.name, this.#context.newId);
    });
  }

  /**
   * Stores the progress periodically. Rejects if the move stalls, or one of its nodes goes down.
   */
  async #watch(): Promise<void> {
    const { clock } = this.#context;
    const { signal } = this.#ended;
    const nodeIds = this.volumes.flatMap((each) => [
      each.move.toNodeId,
      dataSourceOf(each)?.nodeId ?? "",
    ]);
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
        if (this.view.get("node", nodeId)?.status.state === "down") {
          throw new TaskAccessError("unavailable", `node ${this.nameOf(nodeId)} is down`);
        }
      }
      const total = [...this.#copiedBytes.values()].reduce((sum, bytes) => sum + bytes, 0);
      if (total === savedBytes) continue;
      savedBytes = total;
      await this.#saveProgress();
    }
  }

  /**
   * Writes the copied bytes and a new phase to the state. The write of the phase `stopping` also
   * stops the tasks.
   */
  async #saveProgress(phase?: VolumeMove["phase"]): Promise<void> {
    await updateMoves(this.#context.store, this.volumes, (tx, volume) => {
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
}
