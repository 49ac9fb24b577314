import { type SnapshotFile, type SnapshotRetention, expiredSnapshots } from "./retention.ts";
import { type SnapshotLocation, SnapshotWriter } from "./writer.ts";
import type { SnapshotMetadata } from "@waggle/raft-core";
import type { SnapshotReader } from "../../store.ts";
import { join } from "node:path";
import { snapshotName } from "../names.ts";
import { isOutOfSpace } from "../vfs/vfs.ts";
import { openSnapshotFile } from "./read.ts";

/** Writes, publishes and opens the snapshot files, and deletes those that are no longer needed. */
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

  /** Starts a file under a temporary name. */
  create(metadata: SnapshotMetadata): Promise<SnapshotWriter> {
    return SnapshotWriter.create(this.#location, metadata);
  }

  /** Writes a whole file under a temporary name. Deletes it after an error. */
  async write(
    metadata: SnapshotMetadata,
    chunks: AsyncIterable<Uint8Array>,
  ): Promise<SnapshotWriter> {
    const writer = await this.create(metadata);
    try {
      for await (const chunk of chunks) await writer.write(chunk);
      await writer.finish();
      return writer;
    } catch (error) {
      await writer.discard();
      throw error;
    }
  }

  /**
   * Makes a written snapshot the newest one. `record` refers to it in the log, and runs last;
   * before that, the file has no effect. If there is no space for the record, the writer keeps the
   * file and can publish it later.
   */
  async publish(written: SnapshotWriter, record: () => Promise<void>): Promise<void> {
    const { vfs, directory, nowMs } = this.#location;
    const { metadata } = written;
    const name = snapshotName(metadata);
    try {
      await vfs.rename(join(directory, written.name), join(directory, name));
      await vfs.syncDirectory(directory);
      await record();
    } catch (error) {
      // Keep the file if the log refers to it, even if it was replaced.
      if (isOutOfSpace(error) && !this.#files.some((file) => file.name === name)) {
        await vfs.rename(join(directory, name), join(directory, written.name));
      }
      throw error;
    }
    const others = this.#files.filter((file) => file.name !== name);
    this.#files = [...others, { name, metadata, takenAtMs: nowMs() }];
    await this.#prune();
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
  async #prune(): Promise<void> {
    const { vfs, directory, nowMs } = this.#location;
    for (const { name } of expiredSnapshots(this.#files, this.#retention, nowMs())) {
      if ((this.#readers.get(name) ?? 0) > 0) continue;
      await vfs.remove(join(directory, name));
      this.#files = this.#files.filter((file) => file.name !== name);
    }
  }
}
