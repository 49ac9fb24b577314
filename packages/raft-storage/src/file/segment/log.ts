import type { RecordBody } from "./items.ts";
import type { KeyRing } from "../keys/key-ring.ts";
import type { LogIndex } from "@waggle/raft-core";
import type { WalPosition } from "../witness.ts";
import type { SegmentSummary } from "../recovery.ts";
import type { SegmentPreallocator } from "./preallocator.ts";
import { reasonOf, type Vfs } from "../vfs/vfs.ts";
import { join } from "node:path";
import { RaftStoreError } from "../../errors.ts";
import { createSegment, publishSegment } from "./roll.ts";
import type { SegmentWriter } from "./writer.ts";

/** Dependencies of a {@link SegmentLog}. */
export interface SegmentLogDependencies {
  readonly vfs: Vfs;
  readonly directory: string;
  readonly keys: KeyRing | undefined;
  readonly preallocator: SegmentPreallocator;
  readonly segments: readonly SegmentSummary[];
  readonly writer: SegmentWriter;
}

/** Data to write, and the state for the start of a new segment, in case one is needed. */
export interface Commit {
  /** The body of one record. If it is empty, no record is written. */
  readonly body: RecordBody;
  readonly start: () => RecordBody;
  /** Highest entry index in it; 0 without entries. */
  readonly indexMax: number;
  /** Whether to make this and all earlier data durable. */
  readonly sync: boolean;
}

/**
 * The list of segments. Data is appended to the last one; whole segments are deleted from the
 * front.
 */
export class SegmentLog {
  readonly #deps: SegmentLogDependencies;
  #segments: SegmentSummary[];
  #writer: SegmentWriter;

  constructor(deps: SegmentLogDependencies) {
    this.#deps = deps;
    this.#segments = [...deps.segments];
    this.#writer = deps.writer;
  }

  /** The segments, oldest first. */
  get segments(): readonly SegmentSummary[] {
    return this.#segments;
  }

  /** Everything before this point is durable. */
  get durable(): WalPosition {
    return { sequence: this.#writer.sequence, offset: this.#writer.durable };
  }

  /**
   * Appends one record, and makes everything durable if requested. Returns undefined if it
   * completed synchronously. File system errors are thrown unchanged.
   */
  commit(commit: Commit): Promise<void> | undefined {
    const { body, indexMax, sync } = commit;
    if (body.byteLength === 0) return sync ? this.#writer.sync() : undefined;
    if (!this.#writer.hasSpace(body.byteLength)) return this.#commitToNext(commit);
    const writing = this.#writer.append(body, sync);
    if (writing !== undefined) return writing.then(() => this.#appended(indexMax));
    this.#appended(indexMax);
    return undefined;
  }

  /** Makes everything durable and writes a mark at the end. */
  mark(): Promise<void> {
    return this.#writer.mark();
  }

  /** Starts a new log. All earlier data is void. */
  async reset(start: RecordBody): Promise<void> {
    await this.#roll({ start, reset: true, nextBodyBytes: 0 });
    await this.#drop(this.#segments.length - 1);
  }

  /** Starts a new segment with the current key, and frees the unused rest of the previous one. */
  async begin(start: RecordBody): Promise<void> {
    await this.#roll({ start, reset: false, nextBodyBytes: 0, trims: true });
  }

  /** Deletes segments without entries above `through`, except the current one. */
  async dropThrough(through: LogIndex): Promise<void> {
    const firstNeeded = this.#segments.findIndex(({ indexMax }) => indexMax > through);
    await this.#drop(firstNeeded === -1 ? this.#segments.length - 1 : firstNeeded);
  }

  async close(): Promise<void> {
    await this.#writer.close().catch(() => undefined);
    await this.#deps.preallocator.close();
  }

  async #commitToNext(commit: Commit): Promise<void> {
    const start = commit.start();
    await this.#roll({ start, reset: false, nextBodyBytes: commit.body.byteLength });
    await this.commit(commit);
  }

  #appended(indexMax: number): void {
    const summary = this.#segments.at(-1);
    if (summary) summary.indexMax = Math.max(summary.indexMax, indexMax);
    this.#deps.preallocator.prepare(this.#writer.end);
  }

  // Rolls over to a new segment. If the disk is full, nothing changes. Any later error is fatal.
  async #roll(plan: {
    readonly start: RecordBody;
    readonly reset: boolean;
    readonly nextBodyBytes: number;
    readonly trims?: boolean;
  }): Promise<void> {
    const { vfs, directory, preallocator } = this.#deps;
    // The next segment states where this one ends, so everything in this one must be durable first.
    await this.#writer.sync();
    const place = { sequence: this.#writer.sequence + 1, previousEnd: this.#writer.end };
    const created = await createSegment(this.#deps, preallocator, { ...plan, ...place });
    try {
      const name = await publishSegment(vfs, directory, created);
      const writer = await this.#writer.next(created.file, created.end);
      this.#segments.push({ name, indexMax: 0, keyId: created.end.header.key?.id });
      if (plan.trims === true) await this.#writer.trim();
      await this.#writer.close();
      this.#writer = writer;
    } catch (cause) {
      await created.file.close().catch(() => undefined);
      const message = `could not make the next segment durable: ${reasonOf(cause)}`;
      throw new RaftStoreError("failed", message, { cause });
    }
  }

  async #drop(count: number): Promise<void> {
    const { vfs, directory } = this.#deps;
    for (const { name } of this.#segments.slice(0, Math.min(count, this.#segments.length - 1))) {
      await vfs.remove(join(directory, name));
      await vfs.syncDirectory(directory);
      this.#segments.shift();
    }
  }
}
