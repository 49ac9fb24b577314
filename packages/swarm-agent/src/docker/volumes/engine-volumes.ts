import { TaskAccessError } from "@waggle/swarm-state";
import type { VolumeAccess, VolumeFacts, VolumeWriteOptions } from "@waggle/swarm-state";
import { orAborted, stagingVolumeName, validateArchiveStream } from "@waggle/swarm-state/internal";
import { listAt, textAt } from "../../base/json.ts";
import { logFailure } from "../../base/log-failure.ts";
import type { AgentLogger } from "../../events.ts";
import type { EngineClient } from "../engine/client.ts";
import { toTruncationError, readBody } from "../engine/connection.ts";
import { listContainers, pathOf } from "../engine/containers.ts";
import { createVolume, deleteVolume, inspectVolume, requireVolume } from "../engine/volumes.ts";
import { checksumsOf, folderLike, peek, type PeekedArchive } from "./archives.ts";
import {
  moveAttemptOf,
  isLater,
  removeVolume,
  rethrow,
  RUNNING,
  withCopyLabel,
} from "./engine-calls.ts";
import type { FolderVolumes } from "./folder-volumes.ts";
import { HELPER_FOLDER, HELPER_LABEL, HelperContainers } from "./helper-containers.ts";
import { afterAllAttempts, type VolumeLocks } from "./locks.ts";
import { unusedMarkOf } from "./required-volumes.ts";
import { contentPathOf, readStagingVolume, STAGE_LABEL } from "./staging-volume.ts";
import { syncFolder } from "./sync-folder.ts";

/** The calls that need only the Engine's API. */
type EngineCalls = Pick<VolumeAccess, "inspect" | "read" | "checksums" | "write" | "discard">;

/**
 * Reads and writes volumes through the archive routes of the Docker Engine. This works without
 * root.
 */
export class EngineVolumes {
  readonly #engine: EngineClient;
  readonly #logger: AgentLogger;
  readonly #helpers: HelperContainers;
  readonly #locks: VolumeLocks;
  readonly #folders: FolderVolumes;

  constructor(
    { engine, logger }: { engine: EngineClient; logger: AgentLogger },
    nodeId: string,
    locks: VolumeLocks,
    folders: FolderVolumes,
  ) {
    this.#engine = engine;
    this.#logger = logger;
    this.#helpers = new HelperContainers({ engine, logger }, nodeId);
    this.#locks = locks;
    this.#folders = folders;
  }

  access(signal: AbortSignal): EngineCalls {
    return {
      inspect: (name) => this.#inspect(name, signal).catch(rethrow),
      read: (name) => this.#read(name, signal),
      checksums: (name) => checksumsOf(this.#read(name, signal)),
      write: (name, archive, options) =>
        this.#locks.withLock(name, { ...options, signal }, (lockSignal) =>
          this.#write(name, archive, options, lockSignal),
        ),
      discard: (name, moveId) =>
        this.#locks.withLock(name, afterAllAttempts(moveId), () => this.#discard(name, moveId)),
    };
  }

  async #inspect(name: string, signal: AbortSignal): Promise<VolumeFacts | undefined> {
    const volume = await inspectVolume(this.#engine, name, signal);
    if (volume === undefined) return undefined;
    const info = await this.#engine.call("GET", "/info", { signal });
    const query = { filters: { volume: [name], status: RUNNING } };
    const users = await this.#engine.call("GET", "/containers/json", { query, signal });
    return {
      // Include the creation time, because cloned machines have the same Engine id.
      identity: `${textAt(info, "ID")} ${volume.createdAt}`,
      isLocal: volume.isLocal,
      labels: Object.fromEntries([...volume.labels].filter(([key]) => key !== STAGE_LABEL)),
      moveId: moveAttemptOf(volume)?.moveId,
      users: listAt(users).map((user) => String(listAt(user, "Names")[0]).replace(/^\//, "")),
    };
  }

  async *#read(name: string, signal: AbortSignal): AsyncGenerator<Uint8Array> {
    const volume = await requireVolume(this.#engine, name, signal).catch(rethrow);
    const helper = await this.#helpers.open(name).catch(rethrow);
    try {
      const query = { path: `/${HELPER_FOLDER}/${contentPathOf(volume)}` };
      const response = await this.#engine.stream("GET", `${pathOf(helper)}/archive`, {
        query,
        signal,
      });
      yield* response as AsyncIterable<Buffer>;
    } catch (error) {
      rethrow(toTruncationError(error));
    } finally {
      await this.#helpers.close(helper);
    }
  }

  async #write(
    name: string,
    archive: AsyncIterable<Uint8Array>,
    options: VolumeWriteOptions,
    signal: AbortSignal,
  ): Promise<void> {
    const peeked = await orAborted(peek(validateArchiveStream(archive)), signal);
    await this.#removeReplacedVolume(name, options, signal);
    // No task mounts a staging volume, so it needs no "unused" marker volume.
    const isStage = name === stagingVolumeName(options.moveId);
    if (!isStage) await createVolume(this.#engine, unusedMarkOf(options.moveId), {});
    const created = await createVolume(this.#engine, name, withCopyLabel(options.labels, options));
    try {
      await this.#fill(name, peeked, signal);
      await orAborted(syncFolder(created.mountpoint), signal);
    } catch (error) {
      await this.#discard(name, options.moveId).catch(
        logFailure(this.#logger, `delete the incomplete volume ${name}`),
      );
      throw error;
    }
  }

  /**
   * Deletes the volume that has this name now.
   * @throws TaskAccessError `failed` if the write may not replace it.
   */
  async #removeReplacedVolume(
    name: string,
    options: VolumeWriteOptions,
    signal: AbortSignal,
  ): Promise<void> {
    const existing = await inspectVolume(this.#engine, name, signal);
    if (existing === undefined) return;
    const writer = moveAttemptOf(existing);
    const isOfThisMove = writer?.moveId === options.moveId;
    if (isOfThisMove) await this.#requireUnused(name, options.moveId);
    const mayReplace = isOfThisMove ? isLater(options, writer) : options.replaces;
    if (!mayReplace) throw new TaskAccessError("failed", `the target has a volume ${name} already`);
    await removeVolume(this.#engine, name);
  }

  /** Lets the Engine unpack an archive into the volume. */
  async #fill(name: string, { first, whole }: PeekedArchive, signal: AbortSignal): Promise<void> {
    const helper = await this.#helpers.open(name);
    const unpack = async (path: string, archive: AsyncIterable<Uint8Array>): Promise<void> => {
      const options = { query: { path }, archive, signal };
      await readBody(await this.#engine.stream("PUT", `${pathOf(helper)}/archive`, options));
    };
    try {
      await unpack(`/${HELPER_FOLDER}`, whole);
      // The Engine skips the entry for the root. But databases check the owner and mode of their
      // folder.
      const describesRoot = first.name === "./" || first.name === ".";
      if (describesRoot) await unpack("/", folderLike(first, `${HELPER_FOLDER}/`));
    } finally {
      await this.#helpers.close(helper);
    }
  }

  async #discard(name: string, moveId: string): Promise<void> {
    const volume = await inspectVolume(this.#engine, name);
    if (volume === undefined || moveAttemptOf(volume)?.moveId !== moveId) return;
    const stage = await readStagingVolume(volume);
    if (stage !== undefined) return this.#folders.remove(stage);
    await this.#requireUnused(name, moveId);
    await removeVolume(this.#engine, name);
    if (name !== stagingVolumeName(moveId)) await deleteVolume(this.#engine, unusedMarkOf(moveId));
  }

  /**
   * Checks that no task has used the moved volume. A manager that lost part of its state may repeat
   * a completed move.
   */
  async #requireUnused(name: string, moveId: string): Promise<void> {
    if (name === stagingVolumeName(moveId)) return;
    const mark = await inspectVolume(this.#engine, unusedMarkOf(moveId));
    const containers = await listContainers(this.#engine, { volume: [name] });
    const hasOnlyHelpers = containers.every(({ labels }) => labels.has(HELPER_LABEL));
    if (mark !== undefined && hasOnlyHelpers) return;
    throw new TaskAccessError(
      "failed",
      `tasks may have written to volume ${name} since this move brought it, so it is not deleted`,
    );
  }
}
