import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { type BlobReference, BUNDLES_FEATURE, type Mount, type Task } from "@waggle/swarm-state";
import {
  bundlesOf,
  isDigest,
  onAbort,
  type PeriodicWork,
  runPeriodically,
  withScope,
} from "@waggle/swarm-state/internal";
import type { ArtifactSource } from "../artifacts.ts";
import type { AgentClock } from "../clock.ts";
import { ExecutorError, isExecutorError, textOf, unsupported } from "../errors.ts";
import type { AgentLogger } from "../events.ts";
import type { StepOptions } from "../executor.ts";
import { BUNDLE_DISK_RESERVE_BYTES } from "../limits.ts";
import { readDiskSpace } from "../system/disk-space.ts";
import { readText } from "../system/files.ts";
import { FolderCache } from "./folder-cache.ts";
import { SafeTreeWriter } from "./tree.ts";

/** Time between two searches for unused bundles. */
const BUNDLE_SWEEP_INTERVAL_MS: number = 60 * 60 * 1000;
/** Time between two reports of the progress of a bundle. */
const BUNDLE_PROGRESS_INTERVAL_MS = 3_000;

export interface BundleStoreOptions {
  /** An absolute path. Created when it is needed. */
  readonly directory: string;
  /** Called before a task gets its bundles. The result overrides `directory`. */
  readonly chooseDirectory?: (signal: AbortSignal) => Promise<string>;
  /** `undefined`: refuse tasks with bundles. */
  readonly artifacts: ArtifactSource | undefined;
  readonly clock: AgentClock;
  readonly logger: AgentLogger;
}

/**
 * The unpacked bundles of one executor. Each layer is unpacked once, and a bundle consists of hard
 * links to the files of its layers. So a change of code neither fetches nor stores the dependencies
 * again.
 */
export class BundleStore {
  /** For the node's description. */
  readonly features: readonly string[];
  readonly #options: BundleStoreOptions;
  #cache: FolderCache;
  /** The bundles of each task. */
  readonly #held = new Map<string, readonly string[]>();
  #receivedBytes = 0;
  #sweeps: PeriodicWork | undefined;

  constructor(options: BundleStoreOptions) {
    this.#options = options;
    this.#cache = new FolderCache(options.directory, options.clock);
    this.features = options.artifacts === undefined ? [] : [BUNDLES_FEATURE];
  }

  /**
   * Starts the periodic sweep of unused bundles. The first sweep is delayed, so that tasks restored
   * from an earlier agent hold their bundles by then.
   */
  open(): void {
    this.close();
    if (this.#options.artifacts === undefined) return;
    const sweep = ({ signal }: PeriodicWork): Promise<void> => this.sweep(signal);
    this.#sweeps = runPeriodically(this.#options, "sweep bundles", BUNDLE_SWEEP_INTERVAL_MS, sweep);
  }

  close(): void {
    this.#sweeps?.stop();
  }

  pathOf(digest: string): string {
    return join(this.#cache.folderOf(digest), "files");
  }

  /** Replaces mounts of bundles by read-only mounts of their folders. */
  withLocalMounts(task: Task): Task {
    const { container } = task.spec;
    const mounts = container.mounts?.map((mount): Mount =>
      mount.type === "bundle"
        ? { type: "bind", source: this.pathOf(mount.source), target: mount.target, readOnly: true }
        : mount,
    );
    return { ...task, spec: { ...task.spec, container: { ...container, mounts } } };
  }

  /** Keeps the bundles of a task until `release`. */
  hold({ id, spec }: Task): void {
    const digests = bundlesOf(spec.container);
    if (digests.length > 0) this.#held.set(id, digests);
  }

  async release(taskId: string): Promise<void> {
    const digests = this.#held.get(taskId) ?? [];
    this.#held.delete(taskId);
    for (const digest of digests) await this.#cache.touch(digest);
  }

  /**
   * Fetches those bundles of a held task that are not here yet.
   * @throws ExecutorError `temporary`, `spec-unsupported`.
   */
  async provide(taskId: string, { signal, onProgress }: StepOptions): Promise<void> {
    if (this.#held.has(taskId)) await this.#chooseCache(signal);
    for (const digest of this.#held.get(taskId) ?? []) {
      const name = `bundle ${digest.slice("sha256:".length).slice(0, 12)}`;
      try {
        if (!isDigest(digest)) throw unsupported("its digest is invalid");
        // The scope also ends the streams that a failure leaves unread.
        await withScope(signal, ({ signal }) => {
          this.#report(signal, () => onProgress?.(`fetching ${name}`));
          return this.#cache.provide(digest, signal, (to) => this.#assemble(digest, to, signal));
        });
      } catch (cause) {
        signal.throwIfAborted();
        const code = isExecutorError(cause) ? cause.code : "temporary";
        throw new ExecutorError(code, `could not unpack ${name}: ${textOf(cause)}`, { cause });
      }
    }
  }

  /** Deletes the bundles and layers that no task has used for a day. */
  async sweep(signal: AbortSignal): Promise<void> {
    for (const digest of new Set([...this.#held.values()].flat())) {
      const list = join(this.#cache.folderOf(digest), "layers");
      const layers = (await readText(list)).split("\n").filter(isDigest);
      for (const each of [digest, ...layers]) await this.#cache.touch(each);
    }
    await this.#cache.sweep(signal);
  }

  async #chooseCache(signal: AbortSignal): Promise<void> {
    const { chooseDirectory, artifacts, clock } = this.#options;
    const directory = artifacts && (await chooseDirectory?.(signal));
    if (directory !== undefined && directory !== this.#cache.directory) {
      this.#cache = new FolderCache(directory, clock);
    }
  }

  /**
   * Reports progress only while bytes arrive, so that the step's deadline cancels a stalled
   * transfer.
   */
  #report(signal: AbortSignal, report: () => void): void {
    const unwatch = this.#options.artifacts?.watchProgress?.(report);
    onAbort(signal, () => unwatch?.());
    let seen = this.#receivedBytes;
    const context = { ...this.#options, signal };
    runPeriodically(context, "report progress", BUNDLE_PROGRESS_INTERVAL_MS, () => {
      if (this.#receivedBytes > seen) report();
      seen = this.#receivedBytes;
    });
  }

  async #assemble(digest: string, folder: string, signal: AbortSignal): Promise<void> {
    const { readLayers, unpackLayer } = await import("./unpack.ts");
    const layers = await readLayers(digest, this.#fetch(digest, { digest }, signal));
    const tree = await SafeTreeWriter.create(join(folder, "files"));
    for (const layer of layers) {
      await this.#cache.provide(layer.digest, signal, async (own) => {
        await requireSpace(own, layer);
        const content = this.#fetch(digest, layer, signal);
        await unpackLayer(layer, content, await SafeTreeWriter.create(join(own, "files")));
      });
      await tree.addTree(this.pathOf(layer.digest));
    }
    await writeFile(join(folder, "layers"), layers.map((layer) => layer.digest).join("\n"));
  }

  async *#fetch(
    artifact: string,
    { digest, size }: { readonly digest: string; readonly size?: number },
    signal: AbortSignal,
  ): AsyncGenerator<Uint8Array> {
    const { artifacts } = this.#options;
    if (artifacts === undefined) throw unsupported("this node has no source of bundles");
    for await (const chunk of await artifacts.openBlob(artifact, digest, signal, { size })) {
      this.#receivedBytes += chunk.length;
      yield chunk;
    }
  }
}

async function requireSpace(folder: string, { size }: BlobReference): Promise<void> {
  const { freeBytes } = await readDiskSpace(folder);
  const lackingBytes = size + BUNDLE_DISK_RESERVE_BYTES - freeBytes;
  if (lackingBytes > 0) {
    throw new Error(`the node's disk is too full: free ${Math.ceil(lackingBytes / 1e6)} MB`);
  }
}
