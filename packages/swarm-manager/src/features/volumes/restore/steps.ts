import { TaskAccessError } from "@waggle/swarm-state";
import type { Labels, VolumeAccess, VolumeCopies } from "@waggle/swarm-state";
import { chooseCopyMethod, copyVolumes, stagingVolumeName } from "@waggle/swarm-state/internal";
import { asideIdOf, asideNameOf } from "../history.ts";
import { EXPORT_PAUSE_MS } from "../limits.ts";
import { permanentError, groupIdOf, type MovingVolume } from "../moving.ts";
import type { TransferContext } from "../move/transfer.ts";

/** The context that a move attempt provides to a restore. */
export interface RestoreContext extends Pick<TransferContext, "open" | "nameOf" | "progress"> {
  /** The labels with which a service would create the volume. */
  labelsOf(name: string): Labels | undefined;
  /** How long the containers of a volume may be paused, if its services have said so. */
  maxPauseMsOf(name: string): number | undefined;
}

/** The work on nodes for one volume of a restore. Each step can be repeated. */
export class RestoreSteps {
  readonly #context: RestoreContext;
  readonly #volume: MovingVolume;
  readonly #target: VolumeAccess;

  constructor(context: RestoreContext, volume: MovingVolume) {
    this.#context = context;
    this.#volume = volume;
    this.#target = context.open(volume.move.toNodeId);
  }

  /** Stages the restored data beside the volume, while its tasks run. */
  async stage(): Promise<void> {
    const { name, move } = this.#volume;
    const { files, copies } = await this.#openCopyMethod(move.toNodeId);
    // What an earlier attempt has staged is still right.
    if ((await files.stateOf(move.id)) !== undefined) return;
    const { source } = move;
    if (source === undefined || source.name === stagingVolumeName(move.id)) {
      throw permanentError("the upload has vanished from its node");
    }
    const existing = await this.#target.inspect(name);
    if (existing?.isLocal === false) {
      throw permanentError(`a driver or a mount has the data of volume ${name}`);
    }

    const request = {
      storeId: move.id,
      names: [source.name],
      maxPauseMs: this.#context.maxPauseMsOf(source.name) ?? EXPORT_PAUSE_MS,
      isTemporary: true,
      isThorough: true,
    };
    const nodes = { source: await this.#openSource(source), target: copies };
    await copyVolumes(nodes, request, (bytes) => this.#context.progress(bytes));
    // Data from another volume must not bring the label of its stack.
    const ofOtherVolume = move.restore?.point === undefined || source.name !== name;
    const labels =
      existing?.labels ?? this.#context.labelsOf(name) ?? (ofOtherVolume ? {} : undefined);
    const stage = {
      name: source.name,
      into: { name, labels },
      moveId: move.id,
      attempt: move.attempt,
    };
    await copies.unpack(move.id, [stage], () => this.#context.progress(0));
  }

  /**
   * Sets the current data aside, and puts the staged ones in their place. Call it when the tasks
   * have stopped.
   */
  async swap(): Promise<void> {
    const { name, move } = this.#volume;
    const { files, copies } = await this.#openCopyMethod(move.toNodeId);
    if ((await files.stateOf(move.id)) !== "swapping") {
      await copies.setAside(name, { moveId: move.id, as: this.#asideName(), keepsVolume: true });
    }
    await files.swap(move.id, { replaces: true });
    this.#context.progress(0);
  }

  /** Whether the volume is as it was before the restore. */
  async isUntouched(): Promise<boolean> {
    const state = await this.#target.files?.stateOf(this.#volume.move.id);
    return state !== "swapping" && (await this.#target.inspect(this.#asideName())) === undefined;
  }

  #asideName(): string {
    const { name, move } = this.#volume;
    return asideNameOf(name, asideIdOf("restore", groupIdOf(move)));
  }

  async #openSource(source: {
    nodeId: string;
    name: string;
  }): Promise<Pick<VolumeCopies, "changes">> {
    const point = this.#volume.move.restore?.point;
    if (point === undefined) return (await this.#openCopyMethod(source.nodeId)).copies;
    const { points } = this.#context.open(source.nodeId);
    if (points === undefined) throw this.#unavailableError(source.nodeId);
    return {
      changes: () => points.read({ storeId: point.storeId, pointId: point.id, name: source.name }),
    };
  }

  async #openCopyMethod(nodeId: string) {
    const access = this.#context.open(nodeId);
    if (access.points === undefined) throw this.#unavailableError(nodeId);
    const way = await chooseCopyMethod(access);
    if (way.name === "changes") return way;
    throw permanentError(
      `node ${this.#context.nameOf(nodeId)} cannot restore a volume, because ${way.reason}`,
    );
  }

  #unavailableError(nodeId: string): TaskAccessError {
    const message = `node ${this.#context.nameOf(nodeId)} cannot reach its Docker Engine, or runs an earlier release`;
    return new TaskAccessError("unavailable", message);
  }
}
