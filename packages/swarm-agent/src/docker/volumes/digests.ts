import { createHash } from "node:crypto";
import { lstat, opendir, readlink } from "node:fs/promises";
import {
  TAR_BLOCK_BYTES,
  type TarEntry,
  type TarVisitor,
  validateArchiveStream,
} from "@waggle/swarm-state/internal";
import { VOLUME_CHECKSUM_STEP_BYTES } from "../limits.ts";
import { packFolder } from "./tar.ts";

/** File systems differ in the times that they can store. */
const SECONDS_MAX = 2 ** 31 - 1;
/** Files whose metadata are read at the same time. */
const BATCH = 64;

/**
 * Yields empty strings as keepalives, and then a digest of the files. Names and metadata are read
 * without tar, so a file that tar leaves out is noticed. Contents and extended attributes are read
 * through tar: Node cannot find holes or read attributes.
 */
export async function* computeDigests(folder: string, signal: AbortSignal): AsyncGenerator<string> {
  let bytes = 0;
  function* progress(more: number): Generator<string> {
    bytes += more;
    if (bytes < VOLUME_CHECKSUM_STEP_BYTES) return;
    bytes = 0;
    yield "";
  }
  // A sum does not depend on the order, so large folders need no sorting.
  let sum = 0n;
  for await (const line of readMetadata(Buffer.from(folder).toString("latin1"))) {
    signal.throwIfAborted();
    sum += BigInt(`0x${createHash("sha256").update(line).digest("hex")}`);
    yield* progress(TAR_BLOCK_BYTES);
  }
  const contents = new Contents();
  for await (const data of validateArchiveStream(packFolder(folder, signal), contents)) {
    yield* progress(data.length);
  }
  yield `${sum.toString(16)} ${contents.digest()}`;
}

/**
 * Yields a line for each file below `root`, and for `root` itself. Paths have one character per
 * byte.
 */
async function* readMetadata(root: string): AsyncGenerator<string> {
  const pathOf = (name: string) => Buffer.from(`${root}/${name}`, "latin1");
  const unreadFolders: string[] = [];
  const batch = ["."];

  async function describe(name: string): Promise<string | undefined> {
    const stats = await lstat(pathOf(name));
    // No archive can hold a socket, so a copy has none.
    if (stats.isSocket()) return undefined;
    if (stats.isDirectory()) unreadFolders.push(name);
    const target = stats.isSymbolicLink() ? await readlink(pathOf(name), "latin1") : "";
    const { mode, uid, gid, rdev, size, mtimeMs } = stats;
    const seconds = Math.min(Math.max(Math.floor(mtimeMs / 1_000), 0), SECONDS_MAX);
    return JSON.stringify([name, mode, uid, gid, rdev, seconds, target, stats.isFile() && size]);
  }

  async function describeBatch(): Promise<string[]> {
    const lines = await Promise.all(batch.splice(0).map(describe));
    return lines.filter((line) => line !== undefined);
  }

  const options = { encoding: "latin1", bufferSize: BATCH } as const;
  yield* await describeBatch();
  for (let folder = unreadFolders.pop(); folder !== undefined; folder = unreadFolders.pop()) {
    await using entries = await opendir(pathOf(folder), options);
    for await (const { name } of entries) {
      batch.push(`${folder}/${name}`);
      if (batch.length === BATCH) yield* await describeBatch();
    }
    yield* await describeBatch();
  }
}

/**
 * Hashes hard links, attributes, and the blocks that are not zero. So it does not matter where a
 * file system has holes.
 */
class Contents implements TarVisitor {
  readonly #data = createHash("sha256");
  readonly #layout = createHash("sha256");
  /**
   * The list that begins a sparse file, while it is read: a count, then an offset and a length for
   * each part.
   */
  #list: { readonly numbers: number[]; rest: string } | undefined;
  #parts: readonly number[] = [];
  #nextPart = 0;
  #offset = 0;
  #partEnd = 0;
  #hashedUntil = 0;

  entry({ name, type, linkName, records }: TarEntry): void {
    const attributes = [...records].filter(([key]) => key.startsWith("SCHILY.xattr."));
    this.#layout.update(JSON.stringify([name, type, linkName, attributes.map(String).sort()]));
    this.#list = records.has("GNU.sparse.major") ? { numbers: [], rest: "" } : undefined;
    this.#partEnd = this.#list === undefined ? Infinity : 0;
    this.#nextPart = this.#offset = this.#hashedUntil = 0;
  }

  content(blocks: Uint8Array): void {
    for (let at = 0; at < blocks.length; at += TAR_BLOCK_BYTES) {
      const block = blocks.subarray(at, at + TAR_BLOCK_BYTES);
      if (this.#list === undefined) this.#hash(block);
      else this.#readList(this.#list, block);
    }
  }

  digest(): string {
    return `${this.#layout.digest("hex")} ${this.#data.digest("hex")}`;
  }

  #readList(list: { readonly numbers: number[]; rest: string }, block: Uint8Array): void {
    const lines = (list.rest + Buffer.from(block).toString("latin1")).split("\n");
    list.rest = lines.pop() ?? "";
    list.numbers.push(...lines.map(Number));
    if (list.numbers.length <= 2 * (list.numbers[0] ?? 0)) return;
    this.#parts = list.numbers.slice(1);
    this.#list = undefined;
  }

  #hash(block: Uint8Array): void {
    while (this.#offset >= this.#partEnd) {
      this.#offset = this.#parts[this.#nextPart++] ?? this.#offset;
      this.#partEnd = this.#offset + (this.#parts[this.#nextPart++] ?? Infinity);
    }
    const offset = this.#offset;
    this.#offset += TAR_BLOCK_BYTES;
    if (block[0] === 0 && ZEROS.equals(block)) return;
    if (offset !== this.#hashedUntil) this.#layout.update(`${this.#hashedUntil}-${offset},`);
    this.#data.update(block);
    this.#hashedUntil = this.#offset;
  }
}

const ZEROS = Buffer.alloc(TAR_BLOCK_BYTES);
