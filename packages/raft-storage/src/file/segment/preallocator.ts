import { blockEnd, fillWithZeros, type Vfs, type VfsFile } from "../vfs/vfs.ts";
import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { PREPARE_RETRY_SHARE } from "../../limits.ts";
import { temporaryName } from "../names.ts";

/** A file filled with zeros, under a temporary name, durable. */
export interface PreallocatedFile {
  readonly file: VfsFile;
  readonly fileBytes: number;
}

/** Options of the segment preallocator. */
export interface PreallocatorOptions {
  readonly vfs: Vfs;
  readonly directory: string;
  readonly segmentBytes: number;
  /** Called if the next file cannot be prepared. */
  readonly onAllocationFailed: (cause: unknown) => void;
}

/**
 * Preallocates the next segment file, so that appends do not wait for it and a full disk is
 * detected while the current segment still has space.
 */
export class SegmentPreallocator {
  readonly #options: PreallocatorOptions;
  #nextFile: Promise<PreallocatedFile | undefined> | undefined;
  #triedAt = -Infinity;

  constructor(options: PreallocatorOptions) {
    this.#options = options;
  }

  /**
   * Called when the current segment is written up to `end`. Starts to prepare the next file in the
   * background once the segment is half full.
   */
  prepare(end: number): void {
    const { segmentBytes, onAllocationFailed } = this.#options;
    if (this.#nextFile !== undefined || end < segmentBytes / 2) return;
    if (end < this.#triedAt + segmentBytes / PREPARE_RETRY_SHARE) return;
    this.#triedAt = end;
    this.#nextFile = this.#allocate(blockEnd(segmentBytes)).catch((cause: unknown) => {
      this.#nextFile = undefined;
      onAllocationFailed(cause);
      return undefined;
    });
  }

  /**
   * Returns a file of at least this size: the prepared one, or a new one. Throws file system
   * errors.
   */
  async take(bytes: number): Promise<PreallocatedFile> {
    const spare = await this.#nextFile;
    this.#nextFile = undefined;
    this.#triedAt = -Infinity;
    const fileBytes = blockEnd(Math.max(bytes, this.#options.segmentBytes));
    if (spare === undefined) return this.#allocate(fileBytes);
    if (spare.fileBytes < fileBytes) await this.#fill(spare.file, spare.fileBytes, fileBytes);
    return { file: spare.file, fileBytes: Math.max(spare.fileBytes, fileBytes) };
  }

  /** Closes and deletes a file that is not needed. Never rejects. */
  async discard(file: VfsFile): Promise<void> {
    await file.close().catch(() => undefined);
    await this.#options.vfs.remove(file.path).catch(() => undefined);
  }

  async close(): Promise<void> {
    const spare = await this.#nextFile;
    this.#nextFile = undefined;
    if (spare !== undefined) await this.discard(spare.file);
  }

  async #allocate(fileBytes: number): Promise<PreallocatedFile> {
    const { vfs, directory } = this.#options;
    const path = join(directory, temporaryName("log", randomUUID()));
    const file = await vfs.open(path, "create");
    await this.#fill(file, 0, fileBytes);
    return { file, fileBytes };
  }

  async #fill(file: VfsFile, start: number, end: number): Promise<void> {
    try {
      await fillWithZeros(file, start, end);
      await file.sync();
    } catch (error) {
      await this.discard(file);
      throw error;
    }
  }
}
