import { basename } from "node:path";

const CHUNK_BYTES = 1_048_576;

/**
 * Durable writes start and end at multiples of this size, and file sizes are multiples of it. Large
 * enough for every disk.
 */
export const BLOCK_BYTES = 4_096;

export function blockStart(offset: number): number {
  return offset - (offset % BLOCK_BYTES);
}

export function blockEnd(offset: number): number {
  return blockStart(offset + BLOCK_BYTES - 1);
}

/** An open file. Positions and lengths are in bytes. */
export interface VfsFile {
  readonly path: string;
  /**
   * Writes at a position. Resolves to the number of bytes written: at least 1 unless `data` is
   * empty.
   */
  write(data: Uint8Array, position: number): Promise<number>;
  /**
   * Reads into `target` from a position. Resolves to the number of bytes read, 0 at the end of the
   * file.
   */
  read(target: Uint8Array, position: number): Promise<number>;
  /** Makes all earlier writes durable (`fdatasync`). If it rejects, any of them may be lost. */
  sync(): Promise<void>;
  /**
   * Like {@link VfsFile.write}, but the written bytes are durable. Earlier writes need not be.
   * Rejects with an error for a full disk (`ENOSPC`, …) only if no cache holds the data that was
   * not written.
   */
  writeDurably(data: Uint8Array, position: number): Promise<number>;
  /** Like {@link VfsFile.writeDurably}, but synchronous. Undefined if not available. */
  writeDurablyNow?: ((data: Uint8Array, position: number) => number) | undefined;
  size(): Promise<number>;
  /** Shortens the file, to free space. Need not be durable. Undefined if not available. */
  truncate?: ((bytes: number) => Promise<void>) | undefined;
  close(): Promise<void>;
}

/**
 * The file system operations that the file store needs. Errors have the system's `code` (`ENOSPC`,
 * `EIO`, …). Renames, creations and deletions are durable only after {@link Vfs.syncDirectory}.
 */
export interface Vfs {
  makeDirectory(path: string): Promise<void>;
  /** Names (not paths) in a directory. */
  list(directory: string): Promise<readonly string[]>;
  /**
   * `create` creates or empties the file and opens it for reading and writing. `update` requires an
   * existing file.
   */
  open(path: string, mode: "read" | "update" | "create"): Promise<VfsFile>;
  /** Renames a file, atomically replacing any file at `to`. */
  rename(from: string, to: string): Promise<void>;
  remove(path: string): Promise<void>;
  syncDirectory(directory: string): Promise<void>;
  /**
   * Yields to the event loop, so that appends from pending events can share the next sync. If
   * undefined, the store waits for one microtask.
   */
  turn?: (() => Promise<void>) | undefined;
  /**
   * Locks the directory for this process; resolves to a release function. The lock ends with the
   * process.
   * @throws RaftStoreError `locked`.
   */
  lock(directory: string): Promise<() => Promise<void>>;
}

/**
 * Lists a directory and validates the result. If it held anything but file names, the log would
 * appear to be missing and be replaced by a new one.
 */
export async function listNames(vfs: Vfs, directory: string): Promise<readonly string[]> {
  const names = await vfs.list(directory);
  if (names.every((name) => typeof name === "string" && name === basename(name))) return names;
  throw new TypeError("list of the vfs returned paths or objects, not names");
}

/** Passes an opened file to `use`, and closes it afterwards. */
export async function withFile<T>(
  opening: Promise<VfsFile>,
  use: (file: VfsFile) => Promise<T>,
): Promise<T> {
  const file = await opening;
  try {
    return await use(file);
  } finally {
    await file.close();
  }
}

/**
 * Validates the byte count of a read or write. A wrong count would be mistaken for a complete write
 * or for the end of the file.
 */
export function checkCount(method: keyof VfsFile, count: number, bytes: Uint8Array): number {
  if (Number.isInteger(count) && count >= 1 && count <= bytes.byteLength) return count;
  throw new RangeError(
    `${method} of the vfs returned ${count}, not a count of 1 to ${bytes.byteLength} bytes`,
  );
}

/** Writes all of `data`, with as many calls of `method` as needed. */
export async function writeFully(
  file: VfsFile,
  data: Uint8Array,
  position: number,
  method: "write" | "writeDurably" = "write",
): Promise<void> {
  let written = 0;
  while (written < data.byteLength) {
    const rest = data.subarray(written);
    written += checkCount(method, await file[method](rest, position + written), rest);
  }
}

/** Writes zeros from `start` to `end`. */
export async function fillWithZeros(file: VfsFile, start: number, end: number): Promise<void> {
  const zeros = new Uint8Array(Math.min(CHUNK_BYTES, end - start));
  for (let offset = start; offset < end; offset += zeros.byteLength) {
    await writeFully(file, zeros.subarray(0, Math.min(zeros.byteLength, end - offset)), offset);
  }
}

/** Reads and rewrites the range from `start` to `end`. */
export async function rewriteRange(file: VfsFile, start: number, end: number): Promise<void> {
  for (let offset = start; offset < end; offset += CHUNK_BYTES) {
    const bytes = await readFully(file, offset, Math.min(CHUNK_BYTES, end - offset));
    await writeFully(file, bytes, offset);
  }
}

/** Reads `length` bytes, or fewer at the end of the file. */
export function readFully(file: VfsFile, position: number, length: number): Promise<Uint8Array> {
  return readInto(file, position, new Uint8Array(length));
}

/** Fills `target`. Returns a shorter view at the end of the file. */
export async function readInto(
  file: VfsFile,
  position: number,
  target: Uint8Array,
): Promise<Uint8Array> {
  let filled = 0;
  while (filled < target.byteLength) {
    const rest = target.subarray(filled);
    const count = await file.read(rest, position + filled);
    if (count === 0) break;
    filled += checkCount("read", count, rest);
  }
  return target.subarray(0, filled);
}

/**
 * Rethrows a sync error without its code, because a failed sync is fatal even if the cause was a
 * full disk.
 */
export function failedSync(cause: unknown): never {
  throw new Error("a sync failed", { cause });
}

/** Returns the system's error code, if any. */
export function systemCode(error: unknown): string | undefined {
  if (typeof error !== "object" || error === null) return undefined;
  const code: unknown = Reflect.get(error, "code");
  return typeof code === "string" ? code : undefined;
}

/**
 * Describes an error of the file system for users. Leaves out its path, which may be a random
 * temporary name.
 */
export function reasonOf(error: unknown): string {
  if (isOutOfSpace(error)) return "the disk is full";
  const code = systemCode(error);
  if (code === "EROFS") return "the file system is read-only";
  if (code === "EACCES" || code === "EPERM") return "permission denied";
  if (code !== undefined) return `the file system reported ${code}`;
  if (!(error instanceof Error)) return String(error);
  return error.cause === undefined ? error.message : `${error.message}: ${reasonOf(error.cause)}`;
}

/** Whether an error means that the disk, the quota or the maximum file size is exhausted. */
export function isOutOfSpace(error: unknown): boolean {
  const code = systemCode(error);
  return code === "ENOSPC" || code === "EDQUOT" || code === "EFBIG";
}
