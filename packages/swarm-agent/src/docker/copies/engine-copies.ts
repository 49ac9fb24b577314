import { rename } from "node:fs/promises";
import { isBuiltin } from "node:module";
import { PassThrough, type Writable } from "node:stream";
import { TaskAccessError } from "@waggle/swarm-state";
import type {
  ChangesRequest,
  CopyRequest,
  CopyResult,
  CopyStage,
  ImageRequest,
  PointRequest,
  StoredCopy,
  StoreHistory,
  UnpackOptions,
  VolumeCopies,
  VolumePoints,
} from "@waggle/swarm-state";
import {
  CopyBarriers,
  type Progress,
  storeIdOf,
  storeVolumeName,
} from "@waggle/swarm-state/internal";
import { logFailure } from "../../base/log-failure.ts";
import { isExecutorError, textOf } from "../../errors.ts";
import { withPeriodicGc } from "../../system/periodic-gc.ts";
import { listVolumes } from "../engine/volumes.ts";
import { STORE_LABEL } from "../labels.ts";
import { VOLUME_STAGE_KEPT_MS } from "../limits.ts";
import type { DockerDependencies } from "../dependencies.ts";
import { rethrow } from "../volumes/engine-calls.ts";
import type { FolderVolumes } from "../volumes/folder-volumes.ts";
import { setAside } from "../volumes/swap.ts";
import { DeltaChain } from "./points/delta-chain.ts";
import { isOlder, openSource } from "./source.ts";
import { SourceWatches } from "./source-watches.ts";
import { StoreHolds } from "./store-holds.ts";
import { StoreLocks, type StoreUse } from "./store-locks.ts";
import { folderOf, StoreVolumes } from "./store-volumes.ts";
import type { ReceiveResult } from "./copy-store.ts";
import { runInThread } from "./thread.ts";
import type { UnpackedVolume } from "./unpack.ts";

/** Copies the volumes of a Docker Engine. Each copy store is itself kept in a volume. */
export class EngineCopies {
  readonly #deps: DockerDependencies;
  readonly #folders: FolderVolumes;
  readonly #volumes: StoreVolumes;
  readonly #locks = new StoreLocks();
  readonly #barriers = new CopyBarriers();
  readonly #holds: StoreHolds;
  readonly #watches: SourceWatches;
  #isUsable = false;

  constructor(deps: DockerDependencies, folders: FolderVolumes) {
    this.#deps = deps;
    this.#folders = folders;
    this.#watches = new SourceWatches(deps.logger);
    this.#volumes = new StoreVolumes(deps.engine);
    this.#holds = new StoreHolds({ ...deps, folders, volumes: this.#volumes, locks: this.#locks });
  }

  /** Returns the copy operations. Aborting `signal` cancels all of them. */
  access(signal: AbortSignal): VolumeCopies {
    const { holdsUpgrade } = this.#deps;
    return {
      inspect: (storeId) => this.#inspect(storeId, signal),
      changes: (request) => this.#changes(request, signal),
      advance: (request) => this.#barriers.advance(request, signal),
      receive: (request, input, progress) =>
        this.#fillStore(request, signal, (folder, lockSignal) =>
          runInThread(
            "receive",
            { ...request, folder, holdsUpgrade },
            { signal: lockSignal, progress, input },
          ),
        ),
      copyHere: (request, progress) =>
        this.#fillStore(request, signal, async (folder, lockSignal, askedAtNs) => {
          const { source, containers } = await this.#openSource(request, lockSignal);
          const job = { ...request, ...source, folder, askedAtNs, holdsUpgrade };
          const { result } = await this.#watches.withWatch(request, lockSignal, (watch, signal) =>
            runInThread("copyHere", { ...job, watch }, { signal, progress, containers }),
          );
          return result;
        }),
      unpack: (storeId, stages, progress, options) =>
        this.#unpack(storeId, { ...options, stages }, progress, signal),
      loadImage: (request, progress) => this.#loadImage(request, progress, signal),
      setAside: (name, options) => setAside(this.#deps.engine, name, options).catch(rethrow),
      remove: (storeId) => this.#remove(storeId, signal),
    };
  }

  /** Returns the recovery point operations. Aborting `signal` cancels all of them. */
  points(signal: AbortSignal): VolumePoints {
    return {
      history: (storeId) => this.#history(storeId).catch(rethrow),
      read: (request) => this.#read(request, signal),
      sendStore: (storeId) =>
        outputOf((output) =>
          this.#require(storeId)
            .then((folder) => runInThread("sendStore", { folder }, { signal, output }))
            .catch(rethrow),
        ),
      receiveStore: ({ storeId, names }, input, progress) =>
        this.#withLock(storeId, { signal, kind: "change" }, async (lockSignal) => {
          const folder = await this.#volumes.provide(storeId, { names, isTemporary: false });
          await runInThread("receiveStore", { folder }, { signal: lockSignal, progress, input });
        }),
      space: () =>
        this.#requireUsable()
          .then(() => this.#holds.space())
          .catch(rethrow),
      holdTemporary: (request, progress) =>
        this.#requireUsable()
          .then(() => this.#holds.holdTemporary(request, progress))
          .catch(rethrow),
      holdCopy: (request, progress) =>
        this.#require(request.storeId)
          .then((folder) => this.#holds.holdCopy(request, folder, progress))
          .catch(rethrow),
      packHeld: (request, progress) =>
        outputOf((output) =>
          this.#require(request.storeId)
            .then((folder) =>
              runInThread("packHeld", { ...request, folder }, { signal, progress, output }),
            )
            .catch(rethrow),
        ),
      check: (storeId, progress) =>
        this.#withLock(storeId, { signal, kind: "check" }, async (lockSignal) => {
          const folder = await this.#volumes.find(storeId);
          if (folder !== undefined) {
            await runInThread("check", { folder }, { signal: lockSignal, progress });
          }
        }),
    };
  }

  /** Stops watching volumes for changes. */
  close(): void {
    this.#watches.keepOnly(0);
  }

  /** Deletes the temporary stores that a crash has left. Never rejects. */
  async removeForgotten(): Promise<void> {
    const { engine, logger } = this.#deps;
    await this.#holds.removeAbandoned();
    const onError = logFailure(logger, "delete the temporary copies of interrupted moves");
    const stores = await listVolumes(engine, { label: `${STORE_LABEL}=temporary` }).catch(onError);
    for (const volume of stores ?? []) {
      const storeId = storeIdOf(volume.name);
      const isOld = await isOlder(folderOf(volume), VOLUME_STAGE_KEPT_MS).catch(onError);
      if (storeId === undefined || isOld !== true) continue;
      if (this.#locks.isLocked(storeId) || this.#holds.isHeld(storeId)) continue;
      await this.#remove(storeId).catch(onError);
    }
  }

  async #history(storeId: string): Promise<StoreHistory | undefined> {
    const folder = await this.#volumes.find(storeId);
    return folder === undefined ? undefined : new DeltaChain(folder).history();
  }

  #read(request: PointRequest, signal: AbortSignal): AsyncIterable<Uint8Array> {
    return outputOf((output) =>
      this.#withLock(request.storeId, { signal, kind: "read" }, async (lockSignal) => {
        const folder = await this.#require(request.storeId);
        await runInThread("readPoint", { ...request, folder }, { signal: lockSignal, output });
      }),
    );
  }

  async #require(storeId: string): Promise<string> {
    const folder = await this.#volumes.find(storeId);
    if (folder !== undefined) return folder;
    const name = storeVolumeName(storeId);
    throw new TaskAccessError("not-found", `the Docker Engine has no volume ${name}`);
  }

  #inspect(storeId: string, signal: AbortSignal): Promise<StoredCopy | undefined> {
    return this.#withLock(storeId, { signal, kind: "change" }, async (lockSignal) => {
      await this.#volumes.protect(storeId);
      const folder = await this.#volumes.find(storeId);
      if (folder === undefined) return undefined;
      await this.#holds.removeAbandonedIn(folder);
      const copy = await runInThread("inspect", { folder }, { signal: lockSignal });
      if (copy === undefined) return undefined;
      return { names: copy.names, base: copy.base, damage: copy.damage };
    });
  }

  /** Creates the store if it is missing, and lets `receive` bring it up to date. */
  async #fillStore(
    request: CopyRequest,
    signal: AbortSignal,
    receive: (folder: string, signal: AbortSignal, askedAtNs: bigint) => Promise<ReceiveResult>,
  ): Promise<CopyResult> {
    // The sender starts no earlier than this, so the copy never seems newer than it is.
    const startMs = performance.now();
    const askedAtNs = process.hrtime.bigint();
    const { afterMs, thinningError, ...result } = await this.#withLock(
      request.storeId,
      { signal, kind: "change" },
      async (lockSignal) =>
        receive(await this.#volumes.provide(request.storeId, request), lockSignal, askedAtNs),
    );
    if (thinningError !== undefined) {
      this.#deps.logger.warn("could not remove old points in time; the next copy tries again", {
        storeId: request.storeId,
        error: thinningError,
      });
    }
    return { ...result, ageMs: performance.now() - startMs - afterMs };
  }

  #unpack(
    storeId: string,
    request: UnpackOptions & { readonly stages: readonly CopyStage[] },
    progress: Progress,
    signal: AbortSignal,
  ): Promise<void> {
    return this.#withLock(storeId, { signal, kind: "unpack" }, async (lockSignal) => {
      await this.#volumes.protect(storeId);
      const job = { ...request, folder: await this.#require(storeId) };
      const folders = await runInThread("unpack", job, { signal: lockSignal, progress });
      for (const unpacked of folders) await this.#makeStage(unpacked, lockSignal);
    });
  }

  /**
   * Moves an unpacked folder into the staging volume of its move, unless an earlier attempt has
   * begun the swap.
   */
  async #makeStage(unpacked: UnpackedVolume, signal: AbortSignal): Promise<void> {
    if ((await this.#folders.stateOf(unpacked.moveId)) === "swapping") return;
    await this.#folders.stage(unpacked.name, { ...unpacked, signal }, async (emptyFolder) => {
      await rename(unpacked.folder, emptyFolder);
      return [];
    });
  }

  async #loadImage(
    request: ImageRequest,
    onProgress: Progress,
    signal: AbortSignal,
  ): Promise<void> {
    try {
      await this.#deps.images.provide(request, { signal, onProgress });
    } catch (error) {
      const isFinal = isExecutorError(error) && error.code !== "temporary";
      throw new TaskAccessError(isFinal ? "failed" : "unavailable", textOf(error));
    }
  }

  #remove(storeId: string, signal?: AbortSignal): Promise<void> {
    return this.#withLock(storeId, { signal, kind: "change" }, () => this.#volumes.remove(storeId));
  }

  #withLock<T>(
    storeId: string,
    use: StoreUse,
    work: (lockSignal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    return this.#locks.withLock(storeId, use, async (lockSignal) => {
      await this.#requireUsable();
      return work(lockSignal);
    });
  }

  async *#changes(request: ChangesRequest, signal: AbortSignal): AsyncGenerator<Uint8Array> {
    const askedAtNs = process.hrtime.bigint();
    await this.#requireUsable().catch(rethrow);
    const { source, containers } = await this.#openSource(request, signal).catch(rethrow);
    const job = { ...request, ...source, askedAtNs };
    yield* outputOf((output) =>
      this.#watches
        .withWatch(request, signal, (watch, lockSignal) =>
          runInThread("send", { ...job, watch }, { signal: lockSignal, containers, output }),
        )
        .catch(rethrow),
    );
  }

  #openSource(request: CopyRequest, signal: AbortSignal): ReturnType<typeof openSource> {
    return openSource(this.#deps, request, (at) => this.#barriers.wait(request, at, signal));
  }

  async #requireUsable(): Promise<void> {
    if (this.#isUsable) return;
    let obstacle = await this.#folders.obstacle();
    if (!isBuiltin("node:ffi")) obstacle ??= "its Node.js lacks node:ffi. Install 26.9 or later";
    if (obstacle !== undefined) {
      throw new TaskAccessError("unimplemented", `cannot copy changes, because ${obstacle}`, {
        reason: "cannot-copy-changes",
      });
    }
    this.#isUsable = true;
  }
}

/** Yields the output of `write`, and then throws its error, if any. */
async function* outputOf(
  write: (output: Writable) => Promise<unknown>,
): AsyncGenerator<Uint8Array> {
  const output = new PassThrough();
  write(output).then(
    () => output.end(),
    (error: unknown) => output.destroy(error as Error),
  );
  yield* withPeriodicGc(output);
}
