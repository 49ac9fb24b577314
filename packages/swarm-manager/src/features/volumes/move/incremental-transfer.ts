import {
  type CopyRequest,
  type CopyStage,
  type Task,
  TaskAccessError,
  type VolumeCopies,
} from "@waggle/swarm-state";
import { chooseCopyMethod, copyVolumes, imageRequestOf } from "@waggle/swarm-state/internal";
import { asideIdOf, asideNameOf } from "../history.ts";
import { PRECOPY_ROUNDS_MAX, PRECOPY_CONVERGED_BYTES } from "../limits.ts";
import { permanentError, groupIdOf, type MovingVolume } from "../moving.ts";
import { copiedVolumesOf, pinDigestOf } from "../standby/fields.ts";
import type { TransferContext } from "./transfer.ts";

type Context = Pick<TransferContext, "open" | "nameOf" | "progress">;
type Nodes = Readonly<Record<"source" | "target", VolumeCopies>>;

/**
 * Transfers the volumes of a move incrementally into a copy store on the target node. Each copy
 * sends only what has changed since the last one.
 */
export class IncrementalTransfer {
  readonly #context: Context;
  readonly #nodes: Nodes;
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
  static async open(
    context: Context,
    volumes: readonly MovingVolume[],
  ): Promise<IncrementalTransfer | undefined> {
    const [first] = volumes;
    if (first === undefined) return undefined;
    // A copy store holds the volumes of one node. An import has another source.
    const comeFromOneNode = volumes.every(
      ({ name, move }) => move.source?.name === name && move.source.nodeId === first.nodeId,
    );
    if (!comeFromOneNode) return undefined;
    // Open both nodes before calling either: `open` throws for a removed node, which would leave a
    // pending call with an unhandled rejection.
    const from = context.open(first.nodeId);
    const to = context.open(first.move.toNodeId);
    const [source, target] = await Promise.all([chooseCopyMethod(from), chooseCopyMethod(to)]);
    if (source.name !== "changes" || target.name !== "changes") return undefined;
    return new IncrementalTransfer(context, { source: source.copies, target: target.copies });
  }

  private constructor(context: Context, nodes: Nodes) {
    this.#context = context;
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
      await this.#nodes.target.loadImage(request, () => this.#context.progress(0));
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
      this.#context.progress(0),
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
        this.#context.progress(bytes);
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

/**
 * Creates the staging volumes of a failover from its copy store, without changing any volume.
 * Returns the step that swaps them in. That step renames an existing volume of the same name
 * instead of deleting it, because it may contain writes made after an earlier failover.
 */
export async function stageFailover(
  context: Context,
  volumes: readonly MovingVolume[],
  { hasSource }: { readonly hasSource: boolean },
): Promise<() => Promise<void>> {
  const [first] = volumes as [MovingVolume];
  const { toNodeId, failover } = first.move;
  const node = `node ${context.nameOf(toNodeId)}`;
  const { files, copies } = context.open(toNodeId);
  if (files === undefined || copies === undefined) {
    throw new TaskAccessError("unavailable", `${node} cannot reach its Docker Engine`);
  }
  const copied = volumes.filter(({ move }) => move.source !== undefined);
  const states = new Map<MovingVolume, string | undefined>();
  for (const volume of copied) states.set(volume, await files.stateOf(volume.move.id));
  // Once an earlier attempt has begun to swap, all staging volumes exist and are from one instant,
  // so they must not be staged again.
  const hasBegunToSwap = [...states.values()].includes("swapping");
  const check = failover?.allowsDamage === true ? "none" : "all";
  if (!hasBegunToSwap) {
    await copies
      .unpack(failover?.storeId ?? "", copied.map(stageOf), () => context.progress(0), { check })
      .catch((error: unknown) => {
        throw withAdviceOnDamage(error, first.name);
      });
  }
  if (!hasBegunToSwap && hasSource) await requireChosenCopyTime(context, first);
  return async () => {
    for (const volume of volumes) {
      const { name, move } = volume;
      const as = asideNameOf(name, asideIdOf("failover", groupIdOf(move)));
      if (states.get(volume) !== "swapping") await copies.setAside(name, { moveId: move.id, as });
      if (states.has(volume)) await files.swap(move.id, { replaces: false });
      context.progress(0);
    }
  };
}

/**
 * Checks that the copy store still holds the copy that the user chose. One that finished after the
 * failover began may contain the very writes that the user wants to undo.
 */
async function requireChosenCopyTime(context: Context, { move }: MovingVolume): Promise<void> {
  const { storeId = "", atMs = Infinity } = move.failover ?? {};
  const history = await context.open(move.toNodeId).points?.history(storeId);
  if ((history?.points.at(-1)?.atMs ?? 0) <= atMs) return;
  throw permanentError(
    "a newer copy has arrived meanwhile. No volume was changed. To start from that one, fail over again",
  );
}

/** Adds advice to an error about a damaged copy. Without its source, waiting cannot repair it. */
function withAdviceOnDamage(error: unknown, name: string): unknown {
  if (!(error instanceof TaskAccessError) || error.reason !== "damaged") return error;
  return permanentError(
    `${error.message}. No volume was changed. Restore a point of \`swarm-node volume history ${name}\` or a backup,` +
      " or add --allow-damage to start from the copy as it is",
  );
}

function stageOf({ name, move }: MovingVolume): CopyStage {
  return { name, moveId: move.id, attempt: move.attempt };
}
