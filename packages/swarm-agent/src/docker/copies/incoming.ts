import { mkdirSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { TaskAccessError } from "@waggle/swarm-state";
import type { CopiedVolume, CopyRequest, StoredCopy } from "@waggle/swarm-state";
import type { Progress } from "@waggle/swarm-state/internal";
import { ignoreCodes } from "../../system/files.ts";
import { syncFileSystem } from "../../system/sync.ts";
import { type WriteRecord, writeInto } from "./file-writer.ts";
import { HeldCopy } from "./held-copy.ts";
import { COPY_BLOCK_BYTES, COPY_ENTRIES_MAX } from "./limits.ts";
import { Manifest, type CopySummary } from "./manifest.ts";
import { DeltaChain } from "./points/delta-chain.ts";
import { writeDelta } from "./points/delta.ts";
import { nextStoreMs } from "./points/retention.ts";
import { deltaOfChanges, deltaOfWholeCopy, OverwrittenBlocks } from "./points/build-delta.ts";
import { type CopyRecord, type CopyHeader, writeRecords } from "./records.ts";
import { isDiskFull, createFreeSpaceGuard } from "./free-space-guard.ts";

/** The disk space that a file uses in addition to its content. */
const EMPTY_FILE_BYTES = COPY_BLOCK_BYTES / 2;

export type ReceiveOptions = Omit<CopyRequest, "storeId" | "names" | "maxPauseMs">;

type End = Extract<CopyRecord, { type: "end" }>;

/** What an incoming copy needs of its store. */
interface Receiver {
  readonly folder: string;
  inspect(): Promise<(StoredCopy & { readonly summary: CopySummary }) | undefined>;
  manifest(id: string): Promise<Manifest>;
}

/** The state of an incoming copy after its header has arrived. */
interface IncomingState {
  readonly head: CopyHeader;
  readonly manifest: Manifest;
  /**
   * The data files that already exist in the store. Writes to them are journalled, so that the
   * previous copy stays intact.
   */
  readonly existingFiles: ReadonlySet<number>;
  /** The previous copy, if it becomes a recovery point. */
  readonly last: { readonly summary: CopySummary; readonly manifest: Manifest } | undefined;
}

/**
 * Receives a copy into the store's `incoming/` folder. Leaves the current copy unchanged, and
 * reserves the disk space to apply the new one.
 */
export class IncomingCopy {
  readonly #store: Receiver;
  readonly #options: ReceiveOptions;
  readonly #progress: Progress;
  readonly #chain: DeltaChain;
  readonly #reserveSpace: (bytes: number) => Promise<void>;
  readonly #overwritten = new OverwrittenBlocks();
  #state: IncomingState | undefined;
  #end: End | undefined;

  constructor(store: Receiver, options: ReceiveOptions, progress: Progress) {
    this.#store = store;
    this.#options = options;
    this.#progress = progress;
    this.#chain = new DeltaChain(store.folder);
    this.#reserveSpace = createFreeSpaceGuard(store.folder, {
      isTemporary: options.isTemporary,
      afterStep: () => syncFileSystem(store.folder),
      reclaimSpace: async (bytes) =>
        HeldCopy.dropAll(store.folder) || this.#chain.reclaimSpace(bytes),
    });
  }

  async write(changes: AsyncIterable<CopyRecord>): Promise<{ summary: CopySummary; end: End }> {
    const { isTemporary, keepMs, name, origin, moment, nowMs = Date.now() } = this.#options;
    mkdirSync(this.#path("data"), { recursive: true, mode: 0o700 });
    await writeRecords(this.#path("journal"), this.#journal(changes));
    const [state, end] = [this.#state, this.#end];
    if (state === undefined || end === undefined) {
      throw new TaskAccessError("unavailable", "the copy is incomplete");
    }
    if (!end.isWhole && !isTemporary) {
      throw new TaskAccessError("failed", "the files changed during a copy without a pause");
    }

    const { head, manifest, last } = state;
    const atMs = nowMs + end.afterMs;
    const storeMs = keepMs === undefined ? undefined : nextStoreMs(last?.summary, atMs, keepMs);
    const point = { atMs, storeMs, name, origin, moment };
    const summary = { ...manifest.summarize(head, end.isWhole), ...point };
    await writeRecords(this.#path("manifest"), manifest.records(summary), this.#reserveSpace);
    // Applying the journal may grow the data files by up to its size.
    await this.#reserveSpace(statSync(this.#path("journal")).size);
    await this.#saveLastCopy(state);
    return { summary, end };
  }

  /** Writes new data files directly, and yields the writes to existing ones for the journal. */
  async *#journal(changes: AsyncIterable<CopyRecord>): AsyncGenerator<WriteRecord> {
    for await (const change of changes) {
      this.#progress();
      this.#end = change.type === "end" ? change : undefined;
      if (change.type === "head") this.#state ??= await this.#begin(change);
      if (this.#state !== undefined) addToManifest(this.#state.manifest, change);
      if (change.type !== "blocks" && change.type !== "file") continue;
      await this.#reserveSpace(change.type === "file" ? EMPTY_FILE_BYTES : change.data.length);
      if (this.#state?.existingFiles.has(change.file) === true) {
        if (this.#state.last !== undefined) this.#overwritten.add(change);
        yield change;
      } else writeInto(this.#path("data"), change);
    }
  }

  async #begin(head: CopyHeader): Promise<IncomingState> {
    const { known = [], restored = [], keepMs } = this.#options;
    const stored = await this.#store.inspect();
    const own = stored?.summary.volumes.filter(({ name }) => !restored.includes(name)) ?? [];
    requireSameVolumes(head, [...known, ...own]);
    if (head.base !== "" && head.base !== stored?.base) {
      throw new TaskAccessError("unavailable", "the store has changed since this copy began");
    }
    const manifest = head.base === "" ? new Manifest() : await this.#store.manifest(head.base);
    const state = {
      head,
      manifest,
      existingFiles: new Set(manifest.files.keys()),
      last: undefined,
    };
    if (keepMs === undefined || stored === undefined) return state;
    const lastManifest =
      head.base === ""
        ? await this.#store.manifest(stored.summary.id).catch(ignoreDamaged)
        : manifest.clone();
    // Absent in data from before 0.12.0; see the fixture `volumes-8d65ee9.tgz`.
    const { atMs = statSync(join(this.#store.folder, "manifest")).mtimeMs } = stored.summary;
    const summary = { ...stored.summary, atMs };
    return { ...state, last: lastManifest && { summary, manifest: lastManifest } };
  }

  /**
   * Writes the reverse delta that rebuilds the previous copy. If disk space is short, all recovery
   * points are dropped, because a fresh copy matters more.
   */
  async #saveLastCopy({ head, manifest: later, last }: IncomingState): Promise<void> {
    if (last === undefined) return;
    const { summary, manifest: earlier } = last;
    const folder = join(this.#store.folder, "data");
    const replacement = { summary, earlier, later, folder, progress: this.#progress };
    const found = { damage: false };
    const delta =
      head.base === ""
        ? deltaOfWholeCopy(replacement, this.#path("data"), () => (found.damage = true))
        : deltaOfChanges(replacement, this.#overwritten);
    const path = this.#chain.pathFrom(head);
    mkdirSync(this.#chain.folder, { recursive: true });
    // A copy that has failed may have left its delta. An unreadable point must not stop copies;
    // pruning reports it.
    await this.#chain.removeOrphans().catch(ignoreCodes("EIO"));
    try {
      await writeDelta(path, delta, this.#reserveSpace);
      if (found.damage) await this.#chain.markDamaged({ path });
    } catch (error) {
      rmSync(path, { force: true });
      if (!isDiskFull(error)) throw error;
      await this.#chain.recordEviction();
    }
  }

  #path(name: string): string {
    return join(this.#store.folder, "incoming", name);
  }
}

/** Ignores a malformed manifest, which cannot become a recovery point. */
function ignoreDamaged(error: unknown): undefined {
  if (!(error instanceof TaskAccessError && error.reason === "damaged")) throw error;
}

/** @throws Error if the manifest grows beyond what a sender of ours can have. */
function addToManifest(manifest: Manifest, change: CopyRecord): void {
  manifest.apply(change);
  // Removals come last, so the manifest may have the entries of two copies for a while.
  if (manifest.entries.size > 2 * COPY_ENTRIES_MAX) throw new Error("the copy has too many files");
}

/**
 * @throws TaskAccessError `not-found` if a volume has the name of a previously copied volume, but
 *   is a different one.
 */
function requireSameVolumes(head: CopyHeader, earlier: readonly CopiedVolume[]): void {
  for (const { name, identity } of earlier) {
    const isReplaced = head.volumes.some(
      (each) => each.name === name && each.identity !== identity,
    );
    if (isReplaced) {
      throw new TaskAccessError(
        "not-found",
        `volume ${name} was deleted and created again, so it does not overwrite the copy of the earlier data`,
      );
    }
  }
}
