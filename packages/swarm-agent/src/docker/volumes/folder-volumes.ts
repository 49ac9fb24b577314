import { chmod, mkdir, stat } from "node:fs/promises";
import { join } from "node:path";
import { TaskAccessError } from "@waggle/swarm-state";
import type { VolumeDeparture, VolumeFiles, VolumeStageOptions } from "@waggle/swarm-state";
import { stagingVolumeName } from "@waggle/swarm-state/internal";
import { logFailure } from "../../base/log-failure.ts";
import type { AgentLogger } from "../../events.ts";
import { syncFileSystem } from "../../system/sync.ts";
import { removeTree } from "../../system/remove-tree.ts";
import type { EngineClient } from "../engine/client.ts";
import {
  createVolume,
  type EngineVolume,
  inspectVolume,
  listVolumes,
  requireVolume,
} from "../engine/volumes.ts";
import { VOLUME_STAGE_KEPT_MS } from "../limits.ts";
import { recordReleasedPin } from "./released-pins.ts";
import { computeDigests } from "./digests.ts";
import { isLater, removeVolume, rethrow, withCopyLabel } from "./engine-calls.ts";
import { afterAllAttempts, type VolumeLocks } from "./locks.ts";
import { checkDirectAccess } from "./direct-access.ts";
import {
  contentPathOf,
  isHalfSwapped,
  readStagingVolume,
  setState,
  type StagingVolume,
  STAGE_LABEL,
} from "./staging-volume.ts";
import { finishSwap, swap } from "./swap.ts";
import { packFolder, unpackFolder } from "./tar.ts";

/** Puts the new data of a volume into an empty folder, and resolves to warnings. */
type Fill = (folder: string, signal: AbortSignal) => Promise<string[]>;

/** Reads and writes the folders of an Engine's volumes directly. This needs root and GNU tar. */
export class FolderVolumes {
  readonly #engine: EngineClient;
  readonly #logger: AgentLogger;
  readonly #locks: VolumeLocks;
  readonly #nodeId: string;
  /** The move ids of the staging volumes that exports hold. */
  readonly #kept = new Set<string>();
  /** The direct access check, cached while it runs and after it succeeds. */
  #accessCheck: Promise<string | undefined> | undefined;

  constructor(
    { engine, logger }: { engine: EngineClient; logger: AgentLogger },
    nodeId: string,
    locks: VolumeLocks,
  ) {
    this.#nodeId = nodeId;
    this.#engine = engine;
    this.#logger = logger;
    this.#locks = locks;
  }

  files(signal: AbortSignal): VolumeFiles {
    return {
      obstacle: () => this.obstacle(),
      pack: (name) => this.#read(name, (folder) => packFolder(folder, signal)),
      digests: (name) => this.#read(name, (folder) => computeDigests(folder, signal)),
      stage: (name, archive, options) =>
        this.stage(name, { ...options, signal }, (folder, lockSignal) =>
          unpackFolder(folder, archive, lockSignal),
        ),
      stateOf: (moveId) => this.stateOf(moveId),
      leave: (name, departure) => this.#leave(name, departure).catch(rethrow),
      swap: (moveId, { replaces }) => this.#swap(moveId, replaces, signal),
    };
  }

  /**
   * Implements `VolumeFiles.obstacle`. A failure is not cached, because the user may fix its cause.
   */
  async obstacle(): Promise<string | undefined> {
    this.#accessCheck ??= checkDirectAccess(this.#engine, this.#nodeId);
    try {
      const obstacle = await this.#accessCheck;
      if (obstacle !== undefined) this.#accessCheck = undefined;
      return obstacle;
    } catch (error) {
      this.#accessCheck = undefined;
      return rethrow(error);
    }
  }

  /** As `VolumeFiles.stateOf`. */
  async stateOf(moveId: string): Promise<"complete" | "swapping" | undefined> {
    const stage = await this.#withStage(moveId, (found) => Promise.resolve(found));
    return stage?.state === "incoming" ? undefined : stage?.state;
  }

  /**
   * Creates the staging volume of a move for the volume `name`. Resolves to the warnings of `fill`.
   */
  stage(
    name: string,
    options: VolumeStageOptions & { readonly signal: AbortSignal },
    fill: Fill,
  ): Promise<string[]> {
    return this.#locks.withLock(stagingVolumeName(options.moveId), options, async (signal) => {
      await this.#removeEarlierStage(options);
      const labels = withCopyLabel({ ...options.labels, [STAGE_LABEL]: name }, options);
      const volume = await createVolume(this.#engine, stagingVolumeName(options.moveId), labels);
      try {
        return await fillStage(volume.mountpoint, fill, signal);
      } catch (error) {
        await this.#removeIfStage(volume).catch(
          logFailure(this.#logger, `delete the incomplete volume ${volume.name}`),
        );
        throw error;
      }
    });
  }

  /**
   * Deletes a staging volume, but first finishes a swap that has begun. The caller must hold the
   * staging volume's lock.
   */
  async remove(stage: StagingVolume): Promise<void> {
    if (isHalfSwapped(stage)) await finishSwap(this.#engine, stage);
    // The Engine needs free disk space to delete a volume.
    await removeTree(join(stage.mountpoint, stage.state));
    await removeVolume(this.#engine, stage.name);
  }

  /** As {@link remove}, by the id of the move. It takes the lock itself. */
  removeStageOf(moveId: string): Promise<void> {
    return this.#withStage(moveId, async (stage) => stage && this.remove(stage));
  }

  /** Keeps these staging volumes at any age, until the returned function is called. */
  keepStages(moveIds: readonly string[]): () => void {
    for (const moveId of moveIds) this.#kept.add(moveId);
    return () => moveIds.forEach((moveId) => this.#kept.delete(moveId));
  }

  /**
   * Finishes the swaps that a crash has interrupted, and deletes the staging volumes that no move
   * needs. Never rejects.
   */
  async recoverStagingVolumes(): Promise<void> {
    const volumes = await listVolumes(this.#engine, { label: STAGE_LABEL }).catch(
      logFailure(this.#logger, "list the volumes of interrupted moves"),
    );
    for (const volume of volumes ?? []) {
      await this.#settleStage(volume).catch(
        logFailure(this.#logger, `clean up the volume ${volume.name}`),
      );
    }
  }

  async #settleStage(volume: EngineVolume): Promise<void> {
    const listed = await readStagingVolume(volume);
    if (listed === undefined || this.#locks.isLocked(listed.name)) return;
    if (this.#kept.has(listed.copy.moveId)) return;
    // The staging volume may have changed since the list was made, so it is read again under its
    // lock.
    await this.#withStage(listed.copy.moveId, async (stage) => {
      if (stage === undefined) return;
      const ageMs = Date.now() - (await stat(stage.mountpoint)).mtimeMs;
      const isAbandoned = stage.state === "incoming" || ageMs > VOLUME_STAGE_KEPT_MS;
      if (isHalfSwapped(stage)) await finishSwap(this.#engine, stage);
      else if (isAbandoned) await this.remove(stage);
    });
  }

  #swap(moveId: string, replaces: boolean, signal: AbortSignal): Promise<void> {
    return this.#withStage(moveId, async (stage) => {
      signal.throwIfAborted();
      if (stage === undefined || stage.state === "incoming") {
        throw new TaskAccessError("failed", "the copy has vanished from the target");
      }
      if (stage.state === "complete") await swap(this.#engine, stage, replaces);
      else if (isHalfSwapped(stage)) await finishSwap(this.#engine, stage);
      // An earlier attempt may have ended between its last rename and its syncs.
      else await syncFileSystem(stage.mountpoint);
    });
  }

  async #leave(name: string, departure: VolumeDeparture): Promise<void> {
    const volume = await inspectVolume(this.#engine, name);
    if (volume !== undefined) await recordReleasedPin(volume, departure);
  }

  async *#read<T>(name: string, read: (folder: string) => AsyncIterable<T>): AsyncGenerator<T> {
    try {
      const volume = await requireVolume(this.#engine, name);
      yield* read(join(volume.mountpoint, contentPathOf(volume)));
    } catch (error) {
      rethrow(error);
    }
  }

  /**
   * Runs `work` under the lock of the move's staging volume. This ends an upload that an attempt of
   * the move still runs.
   */
  #withStage<T>(
    moveId: string,
    work: (stage: StagingVolume | undefined) => Promise<T>,
  ): Promise<T> {
    return this.#locks.withLock(stagingVolumeName(moveId), afterAllAttempts(moveId), async () =>
      work(await this.#findStagingVolume(moveId)),
    );
  }

  async #findStagingVolume(moveId: string): Promise<StagingVolume | undefined> {
    const volume = await inspectVolume(this.#engine, stagingVolumeName(moveId));
    return volume && readStagingVolume(volume);
  }

  /**
   * @throws TaskAccessError `unavailable` if the current staging volume is not of an earlier
   *   attempt, or its swap has begun.
   */
  async #removeEarlierStage(options: VolumeStageOptions): Promise<void> {
    const stage = await this.#findStagingVolume(options.moveId);
    if (stage === undefined) return;
    if (stage.state === "swapping" || !isLater(options, stage.copy)) {
      throw new TaskAccessError("unavailable", "another attempt has written the copy");
    }
    await this.remove(stage);
  }

  async #removeIfStage(volume: EngineVolume): Promise<void> {
    const stage = await readStagingVolume(volume);
    if (stage !== undefined) await this.remove(stage);
  }
}

/** Fills a new staging volume. It becomes `complete` only when its data are on the disk. */
async function fillStage(mountpoint: string, fill: Fill, signal: AbortSignal): Promise<string[]> {
  const folder = join(mountpoint, "incoming/new");
  await mkdir(join(mountpoint, "incoming"), { mode: 0o700 });
  await mkdir(folder);
  // A new volume has this mode. An archive with an entry for its root changes it.
  await chmod(folder, 0o755);
  const warnings = await fill(folder, signal);
  await syncFileSystem(folder);
  await setState({ mountpoint }, "incoming", "complete");
  return warnings;
}
