import type { VolumeAccess, VolumeFacts, VolumeFiles } from "@waggle/swarm-state";
import {
  chooseCopyMethod,
  type DataSource,
  dataSourceOf,
  operationOf,
  stagingVolumeName,
} from "@waggle/swarm-state/internal";
import type { MoveAttempt } from "../move-attempt.ts";
import { permanentError, groupIdOf, type MovingVolume } from "../moving.ts";

/**
 * Transfers one volume to its target node. It uses a tar archive, unless the data has arrived
 * through a copy store.
 */
export class Transfer {
  readonly #attempt: MoveAttempt;
  readonly #volume: MovingVolume;
  /** `undefined` with `--no-copy`. */
  readonly #from: DataSource | undefined;
  readonly #isImport: boolean;
  /** The volume to copy, at the last check. */
  #source: VolumeFacts | undefined;
  /** The state of the staging volume on the target, if the target has one. */
  #stage: Awaited<ReturnType<VolumeFiles["stateOf"]>>;

  constructor(attempt: MoveAttempt, volume: MovingVolume) {
    this.#attempt = attempt;
    this.#volume = volume;
    this.#from = dataSourceOf(volume);
    this.#isImport = operationOf(volume).type === "import";
  }

  /** Whether the target has the volume in the end. Not if no task has created it yet. */
  get hasData(): boolean {
    const hasCopy = this.#source !== undefined || this.#stage !== undefined;
    return hasCopy || this.#from === undefined;
  }

  /** Whether the source has data that the target has not swapped in yet. */
  get needsCopy(): boolean {
    return this.#source !== undefined && this.#stage !== "swapping";
  }

  /** Records that the data was staged from a copy store. Call it instead of {@link copy}. */
  noteStaged(): void {
    this.#stage = "complete";
  }

  /** Throws if the volume is still in use. Call it when the tasks have stopped. */
  requireUnused(): void {
    const source = this.#from;
    const { users = [] } = this.#source ?? {};
    if (source === undefined || users.length === 0) return;
    throw permanentError(
      `container ${users.join(", ")} on node ${this.#attempt.nameOf(source.nodeId)} uses volume ${source.name}. Stop it first`,
    );
  }

  /** Asks both nodes whether the move is possible. Changes nothing. */
  async check(): Promise<void> {
    const { name, isCreated, move } = this.#volume;
    const to = this.#attempt.nameOf(move.toNodeId);
    const target = this.#attempt.open(move.toNodeId);
    const existing = await target.inspect(name);
    if (this.#from === undefined) {
      if (existing === undefined) throw permanentError(`node ${to} has no volume ${name}`);
      return;
    }
    this.#stage = await target.files.stateOf(move.id);
    // An earlier attempt has verified the copy, and no task has run since.
    if (this.#stage === "swapping") return;
    const from = this.#attempt.nameOf(this.#from.nodeId);
    const source = await this.#attempt.open(this.#from.nodeId).inspect(this.#from.name);
    // A volume that no task has created yet moves without data.
    const mustHaveData =
      isCreated || this.#isImport || this.#source !== undefined || existing !== undefined;
    if (source === undefined && mustHaveData) {
      throw permanentError(
        `node ${from} has no volume ${this.#from.name}. To use one that ${to} has, add --no-copy`,
      );
    }
    this.#source = source;
    if (source?.isLocal === false || existing?.isLocal === false) {
      throw permanentError(
        `a driver or a mount has the data of volume ${name}, so they are not copied. Add --no-copy`,
      );
    }
    const isTargetFree = existing === undefined || existing.moveId === move.id;
    if (isTargetFree) return;
    const sharesEngine = existing.identity !== "" && existing.identity === source?.identity;
    if (sharesEngine && !this.#isImport) {
      throw permanentError(`nodes ${from} and ${to} have the same Docker Engine. Add --no-copy`);
    }
    if (!move.replaces) {
      throw permanentError(`node ${to} has a volume ${name} already${this.#advice(existing)}`);
    }
  }

  /**
   * Copies with an archive, and compares. A target that can use {@link VolumeFiles} keeps its old
   * data until {@link finish}.
   */
  async copy(): Promise<void> {
    const { name, move } = this.#volume;
    if (this.#from === undefined || this.#source === undefined) return;
    // An upload cannot change, so its staging volume is still valid. That of an earlier move
    // attempt may be outdated.
    const isUploadStaged = this.#isImport && this.#stage === "complete";
    if (isUploadStaged || this.#stage === "swapping") return;
    const sourceName = this.#from.name;
    const options = { moveId: move.id, attempt: move.attempt, labels: this.#source.labels };
    const source = this.#attempt.open(this.#from.nodeId);
    const target = this.#attempt.open(move.toNodeId);
    // An upload that is not a staging volume has come through the Engine. And an Engine cannot
    // unpack all archives of GNU tar.
    const targetFiles = this.#isImport ? undefined : await openFileAccess(target);
    const sourceFiles = targetFiles === undefined ? undefined : await openFileAccess(source);

    await this.#attempt.enter("copying");
    const archive = this.#counted(sourceFiles?.pack(sourceName) ?? source.read(sourceName));
    let warnings: readonly string[] = [];
    if (targetFiles === undefined) {
      await this.#attempt.setOverwriting([this.#volume], true);
      await target.write(name, archive, { ...options, replaces: move.replaces });
    } else warnings = await targetFiles.stage(name, archive, options);
    this.#stage = targetFiles === undefined ? undefined : "complete";

    await this.#attempt.enter("verifying");
    const copyName = targetFiles === undefined ? name : stagingVolumeName(move.id);
    // Both nodes must compute the same kind of checksum.
    const sums =
      sourceFiles !== undefined && targetFiles !== undefined
        ? [sourceFiles.digests(sourceName), targetFiles.digests(copyName)]
        : [source.checksums(sourceName), target.checksums(copyName)];
    const [original, copy] = await Promise.all(sums.map((each) => this.#lastOf(each)));
    if (original !== copy) {
      throw permanentError(["the copy differs from the original", ...warnings].join(": "));
    }
  }

  /** Replaces the old data of the target with the copy. */
  async finish(): Promise<void> {
    const { move } = this.#volume;
    const { files } = this.#attempt.open(move.toNodeId);
    if (this.#stage === undefined) return;
    await this.#attempt.setOverwriting([this.#volume], true);
    try {
      await files.swap(move.id, { replaces: move.replaces });
    } catch (error) {
      const state = await files.stateOf(move.id).catch(() => undefined);
      if (state === "complete") await this.#attempt.setOverwriting([this.#volume], false);
      throw error;
    }
  }

  #advice(existing: VolumeFacts): string {
    const { name, formerNodeIds = [], move } = this.#volume;
    const isFormer = formerNodeIds.includes(move.toNodeId);
    const isLeftOver = existing.moveId !== undefined && !isFormer;
    const warning = isLeftOver ? ", which an earlier move left and may be incomplete" : "";
    // The options of a command replace only the volume that it names, and the known old copies of
    // the others.
    const isCompanion = groupIdOf(move) !== move.id;
    if (isCompanion && !isFormer) {
      return `${warning}. If you do not need it, run \`docker volume rm ${name}\` on that node`;
    }
    const keep = this.#isImport || isLeftOver ? "" : ", or --no-copy to use it as it is";
    return `${warning}. Add --replace to delete that one${keep}`;
  }

  async *#counted(archive: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    for await (const data of archive) {
      this.#attempt.noteCopied(data.length, this.#volume);
      yield data;
    }
  }

  async #lastOf(checksums: AsyncIterable<string>): Promise<string> {
    let last = "";
    for await (last of checksums) this.#attempt.noteProgress();
    return last;
  }
}

/**
 * Returns direct access to the node's volume files, or `undefined` if the node copies only through
 * its Engine.
 */
async function openFileAccess(access: VolumeAccess): Promise<VolumeFiles | undefined> {
  const method = await chooseCopyMethod(access);
  return method.name === "engine" ? undefined : method.files;
}
