import { mkdirSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { TaskAccessError } from "@waggle/swarm-state";
import type { CopiedVolume, CopyRequest, StoredCopy } from "@waggle/swarm-state";
import type { Progress } from "@waggle/swarm-state/internal";
import { ignoreCodes } from "../../system/files.ts";
import { type WriteRecord, writeInto } from "./file-writer.ts";
import { HeldCopy } from "./held-copy.ts";
import { COPY_BLOCK_BYTES } from "./limits.ts";
import { COMPLETE, type Manifest, type CopySummary } from "./manifest.ts";
import { ManifestUpdate, type UpdatedManifest } from "./manifest-update.ts";
import { DeltaChain } from "./points/delta-chain.ts";
import { writeDelta } from "./points/delta.ts";
import { nextStoreMs } from "./points/retention.ts";
import { deltaOfChanges, deltaOfWholeCopy, OverwrittenBlocks } from "./points/build-delta.ts";
import { type CopyRecord, type CopyHeader, writeRecords } from "./records.ts";
import { isDiskFull, createFreeSpaceGuard } from "./free-space-guard.ts";
import type { StoreIndex } from "./store-index.ts";
import { flushFileSystem } from "./sync.ts";

/** The disk space that a file uses in addition to its content. */
const EMPTY_FILE_BYTES = COPY_BLOCK_BYTES / 2;

/** The index and its journal take at most this many times the space of a manifest. */
const INDEX_SIZE_FACTOR = 3;

export interface ReceiveOptions extends Omit<CopyRequest, "storeId" | "names" | "maxPauseMs"> {
  /** Whether to write a complete manifest, which earlier releases can read. */
  readonly holdsUpgrade?: boolean | undefined;
}

type End = Extract<CopyRecord, { type: "end" }>;

/** What an incoming copy needs of its store. */
interface Receiver {
  readonly folder: string;
  inspect(): Promise<(StoredCopy & { readonly summary: CopySummary }) | undefined>;
  manifest(id: string): Promise<Manifest>;
  openIndex(summary: CopySummary): Promise<StoreIndex>;
}

/** The state of an incoming copy after its header has arrived. */
interface IncomingState {
  readonly head: CopyHeader;
  readonly update: ManifestUpdate;
  /**
   * The index of the base. Writes to its data files are journalled, so that the previous copy stays
   * intact.
   */
  readonly index: StoreIndex | undefined;
  /** The previous copy, if it becomes a recovery point. A full copy needs its whole manifest. */
  readonly last: { readonly summary: CopySummary; readonly manifest?: Manifest } | undefined;
}

/**
 * Receives a copy into the store's `incoming/` folder. Leaves the current copy unchanged, and
 * reserves the disk space to apply the new one.
 */
export class IncomingCopy implements Disposable {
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
      afterStep: () => flushFileSystem(store.folder),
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

    const { update, last } = state;
    const atMs = nowMs + end.afterMs;
    const storeMs = keepMs === undefined ? undefined : nextStoreMs(last?.summary, atMs, keepMs);
    const point = { atMs, storeMs, name, origin, moment };
    const updated = update.finish(end, this.#options);
    const summary = { ...updated.summary, ...point };
    for (const records of [[summary], updated.records]) {
      await writeRecords(this.#path("manifest"), records, this.#reserveSpace);
    }
    // Applying the journal may grow the data files by up to its size.
    const sizeOf = (file: string): number => statSync(this.#path(file)).size;
    await this.#reserveSpace(sizeOf("journal") + INDEX_SIZE_FACTOR * sizeOf("manifest"));
    await this.#saveLastCopy(state, updated);
    return { summary, end };
  }

  [Symbol.dispose](): void {
    this.#state?.index?.[Symbol.dispose]();
  }

  /** Writes new data files directly, and yields the writes to existing ones for the journal. */
  async *#journal(changes: AsyncIterable<CopyRecord>): AsyncGenerator<WriteRecord> {
    for await (const change of changes) {
      this.#progress();
      this.#end = change.type === "end" ? change : undefined;
      if (change.type === "head") this.#state ??= await this.#begin(change);
      this.#state?.update.add(change);
      if (change.type !== "blocks" && change.type !== "file") continue;
      await this.#reserveSpace(change.type === "file" ? EMPTY_FILE_BYTES : change.data.length);
      if (this.#state?.index?.file(change.file) !== undefined) {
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
    const base =
      stored === undefined || head.base === ""
        ? undefined
        : { summary: stored.summary, index: await this.#store.openIndex(stored.summary) };
    const update = new ManifestUpdate(head, base);
    const state = { head, update, index: base?.index, last: undefined };
    if (keepMs === undefined || stored === undefined) return state;
    // Absent in data from before 0.12.0; see the fixture `volumes-8d65ee9.tgz`.
    const { atMs = statSync(join(this.#store.folder, "manifest")).mtimeMs } = stored.summary;
    const summary = { ...stored.summary, atMs, ...COMPLETE };
    if (base !== undefined) return { ...state, last: { summary } };
    const manifest = await this.#store.manifest(summary.id).catch(ignoreDamaged);
    return { ...state, last: manifest && { summary, manifest } };
  }

  /**
   * Writes the reverse delta that rebuilds the previous copy. If disk space is short, all recovery
   * points are dropped, because a fresh copy matters more.
   */
  async #saveLastCopy({ head, last }: IncomingState, updated: UpdatedManifest): Promise<void> {
    if (last === undefined) return;
    const { summary, manifest: earlier = updated.earlier } = last;
    const { later } = updated;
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
