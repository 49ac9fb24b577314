import type { SnapshotDigest, SnapshotStage } from "../store.ts";
import type { SnapshotMetadata } from "@waggle/raft-core";
import { invalid, RaftStoreError } from "../errors.ts";
import { isBytes, typeNameOf } from "./is-bytes.ts";

/** Receives the bytes of one staged snapshot. */
export interface StageSink {
  readonly byteLength: number;
  readonly crc32: number;
  write(chunk: Uint8Array): Promise<void>;
  /** Makes the data durable. Nothing is written afterwards. */
  finish(): Promise<void>;
  /** Deletes the data. Never throws. */
  discard(): Promise<void>;
}

interface Slot<Sink> {
  readonly metadata: SnapshotMetadata;
  readonly identity: string;
  readonly sink: Sink;
  /** Number of the newest handle, the only one that may write. */
  holder: number;
}

/**
 * Snapshots that are being received: one incomplete, and one complete that waits for its
 * installation. Calls run in order.
 */
export class Staging<Sink extends StageSink> {
  readonly #create: (metadata: SnapshotMetadata) => Promise<Sink>;
  #growing: Slot<Sink> | undefined;
  #complete: Slot<Sink> | undefined;
  #tail: Promise<unknown> = Promise.resolve();
  #closed = false;

  constructor(create: (metadata: SnapshotMetadata) => Promise<Sink>) {
    this.#create = create;
  }

  begin(metadata: SnapshotMetadata, identity: string): Promise<SnapshotStage> {
    return this.#enqueue(async () => {
      const slot = this.#find(metadata, identity) ?? (await this.#open(metadata, identity));
      slot.holder += 1;
      return this.#handle(slot, slot.holder);
    });
  }

  /** Returns the complete snapshot with this index and term. It is kept until {@link release}. */
  ready({ index, term }: SnapshotMetadata): Promise<Sink | undefined> {
    return this.#enqueue(() => {
      const slot = this.#complete;
      const found = slot?.metadata.index === index && slot.metadata.term === term;
      return Promise.resolve(found ? slot.sink : undefined);
    });
  }

  /** Gives up ownership of the complete snapshot. */
  release(sink: Sink): void {
    if (this.#complete?.sink === sink) this.#complete = undefined;
  }

  async close(): Promise<void> {
    this.#closed = true;
    await this.#tail;
    await this.#growing?.sink.discard();
    await this.#complete?.sink.discard();
  }

  #find(metadata: SnapshotMetadata, identity: string): Slot<Sink> | undefined {
    return [this.#growing, this.#complete].find(
      (slot) =>
        slot?.identity === identity &&
        slot.metadata.index === metadata.index &&
        slot.metadata.term === metadata.term,
    );
  }

  async #open(metadata: SnapshotMetadata, identity: string): Promise<Slot<Sink>> {
    await this.#discard(this.#growing);
    const slot = { metadata, identity, sink: await this.#create(metadata), holder: 0 };
    this.#growing = slot;
    return slot;
  }

  #handle(slot: Slot<Sink>, holder: number): SnapshotStage {
    const asHolder = (operation: () => Promise<void>): Promise<void> =>
      this.#enqueue(() => {
        this.#checkHolder(slot, holder);
        return operation();
      });
    return {
      metadata: slot.metadata,
      get byteLength() {
        return slot.sink.byteLength;
      },
      write: (chunk) => asHolder(() => this.#write(slot, chunk)),
      complete: (expected) => asHolder(() => this.#finish(slot, expected)),
      abort: () =>
        this.#enqueue(() =>
          slot.holder === holder ? this.#discard(slot) : Promise.resolve(undefined),
        ),
    };
  }

  #checkHolder(slot: Slot<Sink>, holder: number): void {
    const held = slot === this.#growing || slot === this.#complete;
    if (held && slot.holder === holder) return;
    throw new RaftStoreError("superseded", `staging of snapshot ${slot.metadata.index} has ended`);
  }

  async #write(slot: Slot<Sink>, chunk: Uint8Array): Promise<void> {
    if (slot !== this.#growing) {
      throw invalid("a complete snapshot takes no more bytes");
    }
    await this.#discardOnError(slot, async () => {
      if (!isBytes(chunk)) throw invalid(`a chunk must be a Uint8Array, not ${typeNameOf(chunk)}`);
      await slot.sink.write(chunk);
    });
  }

  async #finish(slot: Slot<Sink>, expected: SnapshotDigest): Promise<void> {
    if (slot === this.#complete) return;
    const { sink } = slot;
    await this.#discardOnError(slot, async () => {
      if (sink.byteLength !== expected.byteLength || sink.crc32 !== expected.crc32) {
        const found = `${sink.byteLength} bytes with checksum ${sink.crc32}`;
        const wanted = `${expected.byteLength} with ${expected.crc32}`;
        throw new RaftStoreError("checksum", `received ${found}, expected ${wanted}`);
      }
      await sink.finish();
    });
    await this.#discard(this.#complete);
    this.#growing = undefined;
    this.#complete = slot;
  }

  async #discardOnError(slot: Slot<Sink>, operation: () => Promise<void>): Promise<void> {
    try {
      await operation();
    } catch (error) {
      await this.#discard(slot);
      throw error;
    }
  }

  async #discard(slot: Slot<Sink> | undefined): Promise<void> {
    if (slot === undefined) return;
    if (slot === this.#growing) this.#growing = undefined;
    else if (slot === this.#complete) this.#complete = undefined;
    else return;
    await slot.sink.discard();
  }

  #enqueue<T>(operation: () => Promise<T>): Promise<T> {
    const run = this.#tail.then(() => {
      if (this.#closed) throw new RaftStoreError("closed", "the store is closed");
      return operation();
    });
    this.#tail = run.catch(() => undefined);
    return run;
  }
}
