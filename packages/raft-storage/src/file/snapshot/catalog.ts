import { type SnapshotFile, type SnapshotRetention, expiredSnapshots } from "./retention.ts";
import type { SnapshotLocation } from "./writer.ts";
import type { SnapshotReader } from "../../store.ts";
import { join } from "node:path";
import { snapshotName } from "../names.ts";
import { openSnapshotFile } from "./read.ts";

/** The snapshot files: which exist, which are being read, and which can be deleted. */
export class SnapshotCatalog {
  readonly #location: SnapshotLocation;
  readonly #retention: SnapshotRetention;
  /** In ascending order of index. */
  #files: SnapshotFile[];
  readonly #readers = new Map<string, number>();

  constructor(
    location: SnapshotLocation,
    retention: SnapshotRetention,
    files: readonly SnapshotFile[],
  ) {
    this.#location = location;
    this.#retention = retention;
    this.#files = [...files];
  }

  /** Adds a file, which becomes the newest. */
  add(file: SnapshotFile): void {
    this.#files = [...this.#files.filter(({ name }) => name !== file.name), file];
  }

  has(name: string): boolean {
    return this.#files.some((file) => file.name === name);
  }

  /** Opens a snapshot for reading. Its file is kept until all readers are closed. */
  async open(metadata: SnapshotFile["metadata"]): Promise<SnapshotReader> {
    const name = snapshotName(metadata);
    const reader = await openSnapshotFile(this.#location, metadata);
    this.#readers.set(name, (this.#readers.get(name) ?? 0) + 1);
    let closed: Promise<void> | undefined;
    const close = (): Promise<void> => {
      closed ??= reader.close().finally(() => {
        this.#readers.set(name, (this.#readers.get(name) ?? 1) - 1);
      });
      return closed;
    };
    return { ...reader, close };
  }

  /**
   * Deletes snapshots that are neither kept nor being read. Those that are being read are deleted
   * by a later call or by the next open.
   */
  async prune(): Promise<void> {
    const { vfs, directory, nowMs } = this.#location;
    for (const { name } of expiredSnapshots(this.#files, this.#retention, nowMs())) {
      if ((this.#readers.get(name) ?? 0) > 0) continue;
      await vfs.remove(join(directory, name));
      this.#files = this.#files.filter((file) => file.name !== name);
    }
  }
}
