import {
  type CopyRequest,
  type CopyStage,
  type Task,
  TaskAccessError,
  type VolumeCopies,
} from "@waggle/swarm-state";
import { copyVolumes, imageRequestOf } from "@waggle/swarm-state/internal";
import { EARLY_COPIES_MAX, EARLY_REST_BYTES } from "./limits.ts";
import { groupIdOf, type MovingVolume } from "./moving.ts";
import { copiedOf, pinsOf } from "./standby/fields.ts";
import { type TransferContext, usableCopies } from "./transfer.ts";

type Context = Pick<TransferContext, "open" | "nameOf" | "progress">;
type Nodes = Readonly<Record<"source" | "target", VolumeCopies>>;

/** Brings the volumes of a move into a store on its target. Each copy sends only what has changed since the last one. */
export class StoreTransfer {
  readonly #context: Context;
  readonly #nodes: Nodes;
  /** Whether the store of the standby has failed, for example because of its pause. */
  #avoidsStandby = false;
  /** The store whose files were all compared with the volumes. */
  #comparedId = "";

  /** `undefined` if the volumes need archives. */
  static async open(
    context: Context,
    volumes: readonly MovingVolume[],
  ): Promise<StoreTransfer | undefined> {
    const [
      {
        nodeId,
        move: { toNodeId },
      },
    ] = volumes as [MovingVolume];
    if (
      volumes.some(({ name, move }) => move.source?.name !== name || move.source.nodeId !== nodeId)
    )
      return undefined;
    // Both first: `open` throws for a removed node, and nothing would wait for the answer of the other.
    const nodes = [context.open(nodeId), context.open(toNodeId)];
    const [source, target] = await Promise.all(nodes.map(usableCopies));
    return source && target && new StoreTransfer(context, { source, target });
  }

  private constructor(context: Context, nodes: Nodes) {
    this.#context = context;
    this.#nodes = nodes;
  }

  /** Loads the images of running tasks on the target. So they are not away for that, and do not stop if one is missing. */
  async loadImages(tasks: readonly Task[]): Promise<void> {
    const requests = tasks.filter(({ status }) => status.state === "running").map(imageRequestOf);
    for (const request of new Map(requests.map((each) => [each.image, each])).values())
      await this.#nodes.target.loadImage(request, () => this.#context.progress(0));
  }

  /** Copies while the tasks run, as long as that shrinks the rest. Returns false if the volumes need archives. */
  async copyEarly(volumes: readonly MovingVolume[]): Promise<boolean> {
    for (let round = 0, before = Infinity; round < EARLY_COPIES_MAX; round++) {
      const sent = await this.#copy(volumes);
      if (sent === undefined) return false;
      if (sent < EARLY_REST_BYTES || sent > before / 2) break;
      before = sent;
    }
    return true;
  }

  /** Copies the rest, and makes the stages once `checked` has resolved. Returns false if the volumes need archives. */
  async stage(volumes: readonly MovingVolume[], checked: Promise<void>): Promise<boolean> {
    if (volumes.length === 0 || (await this.#copy(volumes)) === undefined) return false;
    await checked;
    await this.#nodes.target.unpack(this.#comparedId, volumes.map(stageOf), () =>
      this.#context.progress(0),
    );
    return true;
  }

  /** Returns the bytes that it has sent. */
  async #copy(volumes: readonly MovingVolume[]): Promise<number | undefined> {
    const store = this.#storeFor(volumes);
    const names = volumes.map(({ name }) => name);
    let sent = 0;
    try {
      await copyVolumes(
        this.#nodes,
        {
          ...store,
          names,
          known: copiedOf(volumes),
          isThorough: this.#comparedId !== store.storeId,
        },
        (bytes) => {
          sent += bytes;
          this.#context.progress(bytes);
        },
      );
    } catch (error) {
      if (!(error instanceof TaskAccessError) || error.code === "unavailable") throw error;
      if (error.code === "unimplemented") return undefined;
      if (store.isTemporary) throw error;
      this.#avoidsStandby = true;
      return this.#copy(volumes);
    }
    this.#comparedId = store.storeId;
    return sent;
  }

  /** The store of a standby has most of the data already. It must stay whole, so copies into it pause the tasks. */
  #storeFor(
    volumes: readonly MovingVolume[],
  ): Pick<CopyRequest, "storeId" | "maxPauseMs" | "isTemporary"> {
    const [{ move, standby: { target, settings, problem } = {} }] = volumes as [MovingVolume];
    const fits = target?.nodeId === move.toNodeId && target.pins === pinsOf(volumes);
    return fits && settings && !problem && !this.#avoidsStandby
      ? { storeId: target.storeId, maxPauseMs: settings.maxPauseMs, isTemporary: false }
      : { storeId: groupIdOf(move), maxPauseMs: 0, isTemporary: true };
  }
}

/**
 * Makes the stages of a failover from its store, which changes no volume. Returns the step that puts them in place. That
 * step keeps a volume of the same name under another one: it may have the later writes of an earlier failover.
 */
export async function stageFailover(
  context: Context,
  volumes: readonly MovingVolume[],
): Promise<() => Promise<void>> {
  const [
    {
      move: { toNodeId, failover: { storeId = "" } = {} },
    },
  ] = volumes as [MovingVolume];
  const node = `node ${context.nameOf(toNodeId)}`;
  const { files, copies } = context.open(toNodeId);
  if (files === undefined || copies === undefined)
    throw new TaskAccessError("unavailable", `${node} cannot reach its Docker Engine`);
  const copied = volumes.filter(({ move }) => move.source !== undefined);
  const states = new Map<MovingVolume, string | undefined>();
  for (const volume of copied) states.set(volume, await files.stateOf(volume.move.id));
  // Otherwise an earlier attempt has made all stages, of one instant.
  if (![...states.values()].includes("swapping"))
    await copies.unpack(storeId, copied.map(stageOf), () => context.progress(0));
  return async () => {
    for (const volume of volumes) {
      const { name, move } = volume;
      const as = `${name.slice(0, 200)}-before-failover-${move.id.slice(0, 8)}`;
      if (states.get(volume) !== "swapping") await copies.setAside(name, { moveId: move.id, as });
      if (states.has(volume)) await files.swap(move.id, { replaces: false });
      context.progress(0);
    }
  };
}

function stageOf({ name, move }: MovingVolume): CopyStage {
  return { name, moveId: move.id, attempt: move.attempt };
}
