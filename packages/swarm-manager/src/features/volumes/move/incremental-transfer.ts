import { type CopyRequest, type Task, TaskAccessError } from "@waggle/swarm-state";
import {
  chooseCopyMethod,
  type CopySides,
  copyVolumes,
  imageRequestOf,
  operationOf,
} from "@waggle/swarm-state/internal";
import { PRECOPY_ROUNDS_MAX } from "../limits.ts";
import type { MoveAttempt } from "../move-attempt.ts";
import { groupIdOf, type MovingVolume, stageOf } from "../moving.ts";
import { copiedVolumesOf, pinDigestOf } from "../standby/fields.ts";

/** A pre-copy round that sends fewer bytes has converged, so the move stops the tasks. */
const PRECOPY_CONVERGED_BYTES = 1_048_576;

/**
 * Transfers the volumes of a move incrementally into a copy store on the target node. Each copy
 * sends only what has changed since the last one.
 */
export class IncrementalTransfer {
  readonly #attempt: MoveAttempt;
  readonly #nodes: CopySides;
  /**
   * Whether a copy into the standby's copy store has failed, for example because of the pause that
   * it needs.
   */
  #avoidsStandby = false;
  /** The id of the copy store whose files were all compared with the volumes. */
  #comparedId = "";

  /**
   * Starts an incremental transfer, or returns `undefined` if the move must fall back to full tar
   * archives.
   */
  static async open(attempt: MoveAttempt): Promise<IncrementalTransfer | undefined> {
    const [first] = attempt.volumes;
    // A copy store holds the volumes of one node. An import has another source.
    const comeFromOneNode = attempt.volumes.every((volume) => {
      const operation = operationOf(volume);
      return operation.type === "move" && operation.fromNodeId === first.nodeId;
    });
    if (!comeFromOneNode) return undefined;
    // Open both nodes before calling either: `open` throws for a removed node, which would leave a
    // pending call with an unhandled rejection.
    const from = attempt.open(first.nodeId);
    const to = attempt.open(first.move.toNodeId);
    const home = attempt.view.get("node", first.nodeId);
    const [source, target] = await Promise.all([chooseCopyMethod(from), chooseCopyMethod(to)]);
    if (source.name !== "changes" || target.name !== "changes") return undefined;
    const direct = home && to.copyFrom?.bind(undefined, home);
    return new IncrementalTransfer(attempt, {
      source: source.copies,
      target: target.copies,
      direct,
    });
  }

  private constructor(attempt: MoveAttempt, nodes: CopySides) {
    this.#attempt = attempt;
    this.#nodes = nodes;
  }

  /**
   * Loads the images of the running tasks on the target. So the tasks do not wait for that later,
   * and do not stop if an image is missing.
   */
  async loadImages(tasks: readonly Task[]): Promise<void> {
    const requests = tasks.filter(({ status }) => status.state === "running").map(imageRequestOf);
    const requestsByImage = new Map(requests.map((request) => [request.image, request]));
    for (const request of requestsByImage.values()) {
      await this.#nodes.target.loadImage(request, () => this.#attempt.noteProgress());
    }
  }

  /**
   * Pre-copies while the tasks run, as long as the remaining changes shrink. Returns false if the
   * move must fall back to tar archives.
   */
  async preCopy(volumes: readonly MovingVolume[]): Promise<boolean> {
    let previousBytes = Infinity;
    for (let round = 0; round < PRECOPY_ROUNDS_MAX; round++) {
      const sentBytes = await this.#copy(volumes);
      if (sentBytes === undefined) return false;
      const isRestSmall = sentBytes < PRECOPY_CONVERGED_BYTES;
      const hasHalved = sentBytes <= previousBytes / 2;
      if (isRestSmall || !hasHalved) break;
      previousBytes = sentBytes;
    }
    return true;
  }

  /**
   * Copies the remaining changes, and creates the staging volumes once `checked`, the final check
   * of the nodes, has resolved. Returns false if the move must fall back to tar archives.
   */
  async stage(volumes: readonly MovingVolume[], checked: Promise<void>): Promise<boolean> {
    if (volumes.length === 0) return false;
    const sentBytes = await this.#copy(volumes);
    if (sentBytes === undefined) return false;
    await checked;
    await this.#nodes.target.unpack(this.#comparedId, volumes.map(stageOf), () =>
      this.#attempt.noteProgress(),
    );
    return true;
  }

  /**
   * Runs one copy. Returns the bytes sent, or `undefined` if the volumes exceed the limits of a
   * copy store.
   */
  async #copy(volumes: readonly MovingVolume[]): Promise<number | undefined> {
    const store = this.#storeFor(volumes);
    const request: CopyRequest = {
      ...store,
      names: volumes.map(({ name }) => name),
      known: copiedVolumesOf(volumes),
      isThorough: this.#comparedId !== store.storeId,
    };
    let sentBytes = 0;
    try {
      await copyVolumes(this.#nodes, request, (bytes) => {
        sentBytes += bytes;
        this.#attempt.noteCopied(bytes);
      });
    } catch (error) {
      if (!(error instanceof TaskAccessError) || error.code === "unavailable") throw error;
      if (error.code === "unimplemented") return undefined;
      if (store.isTemporary) throw error;
      // A temporary store needs no pause, so it may still work.
      this.#avoidsStandby = true;
      return this.#copy(volumes);
    }
    this.#comparedId = store.storeId;
    return sentBytes;
  }

  /**
   * Chooses the copy store. The standby's already contains most of the data, but must stay
   * consistent, so copies into it pause the tasks.
   */
  #storeFor(
    volumes: readonly MovingVolume[],
  ): Pick<CopyRequest, "storeId" | "maxPauseMs" | "isTemporary"> {
    const [{ move, standby }] = volumes as [MovingVolume];
    const { target, settings, problem, copy } = standby ?? {};
    const isOnTarget = target?.nodeId === move.toNodeId && target.pins === pinDigestOf(volumes);
    const isWorking = settings !== undefined && problem === undefined && !this.#avoidsStandby;
    // A copy store with recovery points would have to copy its files while the tasks are stopped.
    const hasPoints = settings?.keepMs !== undefined || copy?.points !== undefined;
    if (isOnTarget && isWorking && !hasPoints) {
      return { storeId: target.storeId, maxPauseMs: settings.maxPauseMs, isTemporary: false };
    }
    return { storeId: groupIdOf(move), maxPauseMs: 0, isTemporary: true };
  }
}
