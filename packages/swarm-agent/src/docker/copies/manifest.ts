import type { VolumePoint } from "@waggle/swarm-state";
import { isSystemError, systemCodeOf, textOf } from "../../errors.ts";
import { COPY_BLOCK_BYTES } from "./limits.ts";
import { type CopyRecord, type CopyEntry, type CopyHeader, readRecords } from "./records.ts";

/** The first record of a manifest. */
export interface CopySummary extends CopyHeader, Pick<VolumePoint, "name" | "origin" | "moment"> {
  readonly isWhole: boolean;
  readonly files: number;
  readonly bytes: number;
  /** The snapshot time of the copy. Absent in manifests from before 0.12.0. */
  readonly atMs?: number | undefined;
  /**
   * The snapshot time on the store's own clock. Set if the store retains recovery points; see
   * `nextStoreMs`.
   */
  readonly storeMs?: number | undefined;
  /** By volume, the latest modification time of its entries. Absent in data from before 0.12.0. */
  readonly changedAtMs?: Readonly<Record<string, number>> | undefined;
  /** Whether the manifest has only the changes since the copy `base`; see `StoreIndex`. */
  readonly isPartial?: boolean | undefined;
  /** Set if nothing has changed since the copy with this id, so that its index still applies. */
  readonly sameAs?: string | undefined;
}

/** The fields of a summary that only a partial manifest has, as a complete one has them. */
export const COMPLETE: Pick<CopySummary, "isPartial" | "sameAs"> = {
  isPartial: undefined,
  sameAs: undefined,
};

/** The size and the digest of a data file. */
export type FileRecord = Extract<CopyRecord, { type: "file" }>;

/** A record of a manifest. Only a partial one names the data files that have become unused. */
export type ManifestChange =
  | Extract<CopyRecord, { type: "file" | "entry" }>
  | { readonly type: "unused"; readonly file: number };

type ManifestRecord = ManifestChange | CopySummary | { readonly type: "end" | "end-of-changes" };

/** The names and attributes in a copy, and the sizes and digests of its data files. */
export class Manifest {
  readonly entries: Map<string, CopyEntry> = new Map<string, CopyEntry>();
  readonly files: Map<number, FileRecord> = new Map<number, FileRecord>();

  /** Reads a manifest that is not partial. @throws Error if the file is damaged. */
  static async read(path: string): Promise<Manifest> {
    const manifest = new Manifest();
    for await (const change of readManifestRecords(path, { isPartial: false })) {
      manifest.apply(change);
    }
    return manifest;
  }

  apply(change: ManifestChange): void {
    if (change.type === "file") this.files.set(change.file, change);
    if (change.type !== "entry") return;
    if (change.entry === undefined) this.entries.delete(change.path);
    else this.entries.set(change.path, change.entry);
  }

  /** One of the paths that have this content, as text for a message. */
  nameOf(file: number): string {
    for (const [path, entry] of this.entries) {
      if (entry.file === file) return Buffer.from(path, "latin1").toString();
    }
    return "";
  }

  clone(): Manifest {
    const clone = new Manifest();
    for (const [path, entry] of this.entries) clone.entries.set(path, entry);
    for (const [file, content] of this.files) clone.files.set(file, content);
    return clone;
  }

  /** Forgets all other volumes. */
  keepOnly(volume: string): void {
    for (const path of this.entries.keys()) {
      if (path !== volume && !path.startsWith(`${volume}/`)) this.entries.delete(path);
    }
    this.forgetUnusedContents();
  }

  forgetUnusedContents(): void {
    const used = new Set<number | undefined>();
    for (const { file } of this.entries.values()) used.add(file);
    for (const file of this.files.keys()) if (!used.has(file)) this.files.delete(file);
  }

  totals(): Pick<CopySummary, "files" | "bytes"> & {
    readonly changedAtMs: Record<string, number>;
  } {
    let bytes = 0;
    for (const { size } of this.files.values()) bytes += size;
    const changes = new Map<string, number>();
    for (const [path, { mtime }] of this.entries) {
      const [volume = ""] = path.split("/", 1);
      changes.set(volume, Math.max(changes.get(volume) ?? 0, Math.floor(Number(mtime) * 1_000)));
    }
    return { files: this.files.size, bytes, changedAtMs: Object.fromEntries(changes) };
  }

  /** The records of a complete manifest, after its summary. */
  *records(): Generator<object> {
    yield* this.files.values();
    for (const [path, entry] of this.entries) yield { type: "entry", path, entry };
    yield { type: "end" };
  }

  /** All records of a complete manifest. */
  *withSummary(summary: CopySummary): Generator<object> {
    yield { ...summary, ...COMPLETE };
    yield* this.records();
  }
}

/**
 * Yields the records between the summary and the end. A partial manifest has another end, so that
 * no release can mistake it for a complete one.
 * @throws Error if the file is damaged.
 */
export async function* readManifestRecords(
  path: string,
  { isPartial }: Pick<CopySummary, "isPartial">,
): AsyncGenerator<ManifestChange> {
  for await (const record of readRecords<ManifestRecord>(path)) {
    if (record.type === (isPartial === true ? "end-of-changes" : "end")) return;
    if (record.type === "file" || record.type === "entry" || record.type === "unused") yield record;
  }
  throw new Error("the list of its files is incomplete");
}

/**
 * `undefined` if the manifest is missing, or does not begin with a summary. Rejects if the disk
 * cannot read it.
 */
export async function readSummary(path: string): Promise<CopySummary | undefined> {
  const records = readRecords<CopySummary>(path, COPY_BLOCK_BYTES);
  const first = await records.next().catch((cause: unknown) => {
    const code = systemCodeOf(cause);
    if (!isSystemError(cause) || code === "ENOENT") return undefined;
    // The error of a read does not name its file.
    throw Object.assign(
      new Error(`cannot read ${path}: ${textOf(cause)}. Check the disk`, { cause }),
      { code },
    );
  });
  await records.return(undefined);
  return first?.done === false && Array.isArray(first.value.volumes) ? first.value : undefined;
}
