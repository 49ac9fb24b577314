import { readFully, systemCode, type Vfs, type VfsFile, writeFully } from "./vfs/vfs.ts";
import { dirname } from "node:path";
import { crc32 } from "node:zlib";
import { RaftStoreError } from "../errors.ts";
import { readU32, readU64, writeU32, writeU64 } from "../internal/integers.ts";
import { segmentName } from "./names.ts";

/** The file: u64 sequence, u64 offset, u32 crc32 of both. Little-endian, and within one sector. */
const WITNESS_BYTES = 20;
const CRC_AT = 16;

/** A position in the log. The end of a log never moves back. */
export interface WalPosition {
  readonly sequence: number;
  readonly offset: number;
}

/**
 * Reads the witness file. Returns undefined if it is missing or invalid: its first write may have
 * been interrupted.
 */
export async function readWitness(vfs: Vfs, path: string): Promise<WalPosition | undefined> {
  const file = await openExisting(vfs, path, "read");
  if (file === undefined) return undefined;
  const bytes = await readFully(file, 0, WITNESS_BYTES).finally(() => file.close());
  const [sequence, offset] = [readU64(bytes, 0), readU64(bytes, 8)];
  if (sequence === undefined || offset === undefined) return undefined;
  const isValid = sequence > 0 && readU32(bytes, CRC_AT) === crc32(bytes.subarray(0, CRC_AT));
  return isValid ? { sequence, offset } : undefined;
}

/** @throws RaftStoreError `log-lost` if the log ends before the point that it had reached. */
export function checkReached(directory: string, end: WalPosition, reached: WalPosition): void {
  if (!isBefore(end, reached)) return;
  const [now, before] = [end, reached].map((at) => `${segmentName(at.sequence)}@${at.offset}`);
  throw new RaftStoreError(
    "log-lost",
    `the log in ${directory} is truncated or an older copy: it ends at ${now}, but had reached ${before}`,
    { file: directory },
  );
}

/**
 * Maintains the witness file, which records the durable end of the log outside the log directory,
 * so that a lost log can be detected. It is written after the log, so it is never ahead of an
 * intact log. A failed write is ignored, since it only makes the file lag.
 */
export class Witness {
  readonly #file: VfsFile;
  #latest: WalPosition;
  #written: WalPosition;
  #synced: WalPosition;
  #writing: Promise<void> | undefined;

  private constructor(file: VfsFile, end: WalPosition) {
    this.#file = file;
    this.#latest = end;
    this.#written = end;
    this.#synced = end;
  }

  /** Creates or overwrites the file durably. Throws file system errors. */
  static async open(vfs: Vfs, path: string, end: WalPosition): Promise<Witness> {
    const file = (await openExisting(vfs, path, "update")) ?? (await vfs.open(path, "create"));
    try {
      await writeFully(file, encode(end), 0);
      await file.sync();
      await vfs.syncDirectory(dirname(path));
    } catch (error) {
      await file.close();
      throw error;
    }
    return new Witness(file, end);
  }

  /**
   * Records the end position in the background, without a sync. This survives a process crash, but
   * not a power loss.
   */
  note(end: WalPosition): void {
    if (!isBefore(this.#latest, end)) return;
    this.#latest = end;
    this.#writing ??= this.#write();
  }

  /** Writes and syncs. Never rejects. */
  async save(end: WalPosition): Promise<void> {
    this.note(end);
    await this.#writing;
    if (this.#synced === this.#written) return;
    this.#synced = this.#written;
    await this.#file.sync().catch(() => undefined);
  }

  /** Records the final end position and closes the file. Never rejects. */
  async close(end: WalPosition): Promise<void> {
    await this.save(end);
    await this.#file.close().catch(() => undefined);
  }

  async #write(): Promise<void> {
    while (this.#written !== this.#latest) {
      this.#written = this.#latest;
      await writeFully(this.#file, encode(this.#written), 0).catch(() => undefined);
    }
    this.#writing = undefined;
  }
}

function isBefore(one: WalPosition, other: WalPosition): boolean {
  return (one.sequence - other.sequence || one.offset - other.offset) < 0;
}

function encode({ sequence, offset }: WalPosition): Uint8Array {
  const bytes = new Uint8Array(WITNESS_BYTES);
  writeU64(bytes, 0, sequence);
  writeU64(bytes, 8, offset);
  writeU32(bytes, CRC_AT, crc32(bytes.subarray(0, CRC_AT)));
  return bytes;
}

function openExisting(
  vfs: Vfs,
  path: string,
  mode: "read" | "update",
): Promise<VfsFile | undefined> {
  return vfs.open(path, mode).catch((error: unknown) => {
    if (systemCode(error) !== "ENOENT") throw error;
    return undefined;
  });
}
