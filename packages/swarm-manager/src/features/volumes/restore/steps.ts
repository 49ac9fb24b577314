import { type VolumeAccess, type VolumeCopies, volumeNamed } from "@waggle/swarm-state";
import {
  chooseCopyMethod,
  copyVolumes,
  operationOf,
  type RestoreOperation,
  stagingVolumeName,
} from "@waggle/swarm-state/internal";
import { asideIdOf, asideNameOf } from "../history.ts";
import { EXPORT_PAUSE_MS } from "../limits.ts";
import type { MoveAttempt } from "../move-attempt.ts";
import { permanentError, groupIdOf, type MovingVolume } from "../moving.ts";
import { labelsOf, servicesOf } from "../views.ts";

/** The work on nodes for one volume of a restore. Each step can be repeated. */
export class RestoreSteps {
  readonly #attempt: MoveAttempt;
  readonly #volume: MovingVolume;
  readonly #target: VolumeAccess;

  constructor(attempt: MoveAttempt, volume: MovingVolume) {
    this.#attempt = attempt;
    this.#volume = volume;
    this.#target = attempt.open(volume.move.toNodeId);
  }

  /** Stages the restored data beside the volume, while its tasks run. */
  async stage(): Promise<void> {
    const { name, move } = this.#volume;
    const { files, copies } = await this.#openCopyMethod(move.toNodeId);
    // What an earlier attempt has staged is still right.
    if ((await files.stateOf(move.id)) !== undefined) return;
    const operation = operationOf(this.#volume);
    if (operation.type !== "restore" || operation.source.name === stagingVolumeName(move.id)) {
      throw permanentError("the upload has vanished from its node");
    }
    const { source, point } = operation;
    const existing = await this.#target.inspect(name);
    if (existing?.isLocal === false) {
      throw permanentError(`a driver or a mount has the data of volume ${name}`);
    }

    const { standby } = volumeNamed(this.#attempt.view, source.name) ?? {};
    const request = {
      storeId: move.id,
      names: [source.name],
      maxPauseMs: standby?.settings?.maxPauseMs ?? EXPORT_PAUSE_MS,
      isTemporary: true,
      isThorough: true,
    };
    const nodes = { source: await this.#openSource(operation), target: copies };
    await copyVolumes(nodes, request, (bytes) => this.#attempt.noteCopied(bytes, this.#volume));
    // Data from another volume must not bring the label of its stack.
    const ofOtherVolume = point === undefined || source.name !== name;
    const ofService = labelsOf(servicesOf(this.#attempt.view, name), name);
    const labels = existing?.labels ?? ofService ?? (ofOtherVolume ? {} : undefined);
    const stage = {
      name: source.name,
      into: { name, labels },
      moveId: move.id,
      attempt: move.attempt,
    };
    await copies.unpack(move.id, [stage], () => this.#attempt.noteProgress());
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
    this.#attempt.noteProgress();
  }

  /** Whether the volume is as it was before the restore. */
  async isUntouched(): Promise<boolean> {
    const state = await this.#target.files.stateOf(this.#volume.move.id);
    return state !== "swapping" && (await this.#target.inspect(this.#asideName())) === undefined;
  }

  #asideName(): string {
    const { name, move } = this.#volume;
    return asideNameOf(name, asideIdOf("restore", groupIdOf(move)));
  }

  async #openSource({ source, point }: RestoreOperation): Promise<Pick<VolumeCopies, "changes">> {
    if (point === undefined) return (await this.#openCopyMethod(source.nodeId)).copies;
    const { points } = this.#attempt.open(source.nodeId);
    return {
      changes: () => points.read({ storeId: point.storeId, pointId: point.id, name: source.name }),
    };
  }

  async #openCopyMethod(nodeId: string) {
    const way = await chooseCopyMethod(this.#attempt.open(nodeId));
    if (way.name === "changes") return way;
    throw permanentError(
      `node ${this.#attempt.nameOf(nodeId)} cannot restore a volume, because ${way.reason}`,
    );
  }
}
