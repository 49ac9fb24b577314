// Moves a copy store to another node. Its files travel as they are, so the points keep their
// headers, and known damage stays known.
import { mkdirSync, renameSync, rmSync, statSync, utimesSync } from "node:fs";
import { readdir } from "node:fs/promises";
import { dirname, join } from "node:path";
import { TaskAccessError } from "@waggle/swarm-state";
import type { Progress } from "@waggle/swarm-state/internal";
import { ignoreMissing, syncEntries } from "../../system/files.ts";
import { changedBlocks, DigestBuilder, digestOf, readBlockHashes } from "./blocks.ts";
import { writeInto } from "./file-writer.ts";
import { COPY_BLOCK_BYTES, COPY_STEP_BYTES } from "./limits.ts";
import { readSummary } from "./manifest.ts";
import { type CopyRecord, encodeRecords, isDamage } from "./records.ts";
import { StoreIndex } from "./store-index.ts";
import { createFreeSpaceGuard } from "./free-space-guard.ts";
import { flushFileSystem } from "./sync.ts";

/**
 * A copy store is sent as its size, then the content and the name of each file, and then the number
 * of its files.
 */
export type StoreRecord =
  | CopyRecord
  | { readonly type: "size"; readonly bytes: number }
  | { readonly type: "name"; readonly path: string; readonly mtimeMs: number }
  | { readonly type: "count"; readonly files: number };

const FOLDERS = ["data", "points"];
/** The files that are sent. The receiver accepts no other path. */
const STORE_FILE = /^(?:manifest|note|(?:data|points)\/\w[\w.-]*)$/;
/** Each data file is sent under this number, and then gets its name. */
const UNNAMED = 0;

/**
 * Yields a copy store as records. Needs no lock, so it delays no restore. It fails instead if the
 * store changes meanwhile.
 */
export async function* recordsOfStore(
  folder: string,
  progress: Progress,
): AsyncGenerator<StoreRecord> {
  const version = versionOf(folder);
  const paths = await listStoreFiles(folder);
  let bytes = 0;
  for (const path of paths) {
    const { size, blocks } = statSync(join(folder, path));
    bytes += Math.min(size, blocks * 512);
  }
  yield { type: "size", bytes };
  for (const path of paths) {
    const whole = path === "manifest" ? await wholeManifest(folder) : undefined;
    for (const change of whole ??
      changedBlocks(join(folder, path), { file: UNNAMED, hashes: "" })) {
      progress();
      yield change;
    }
    yield { type: "name", path, mtimeMs: statSync(join(folder, path)).mtimeMs };
  }
  const isSame =
    versionOf(folder) === version && (await listStoreFiles(folder)).join() === paths.join();
  if (!isSame) throw new TaskAccessError("unavailable", "the copy changed while it was sent");
  yield { type: "count", files: paths.length };
}

/**
 * The content of a complete manifest, if the store has a partial one and an intact index. The
 * receiver builds its own index.
 */
async function wholeManifest(folder: string): Promise<CopyRecord[] | undefined> {
  const summary = await readSummary(join(folder, "manifest"));
  if (summary?.isPartial !== true) return undefined;
  const manifest = await StoreIndex.readAll(folder).catch((error: unknown) => {
    if (!isDamage(error)) throw error;
  });
  if (manifest === undefined) return undefined;
  const parts: Buffer[] = [];
  for await (const part of encodeRecords(manifest.withSummary(summary))) {
    parts.push(Buffer.from(part));
  }
  const bytes = Buffer.concat(parts);
  const digest = new DigestBuilder(bytes.length);
  const records: CopyRecord[] = [];
  for (let at = 0; at < bytes.length; at += COPY_STEP_BYTES) {
    const data = bytes.subarray(at, at + COPY_STEP_BYTES);
    const blocks = { type: "blocks", file: UNNAMED, at, data } as const;
    digest.add(blocks);
    records.push(blocks);
  }
  return [...records, { type: "file", file: UNNAMED, size: bytes.length, digest: digest.digest() }];
}

/** Creates the store `folder`. It appears only when all its files are checked and on the disk. */
export async function receiveStore(
  folder: string,
  records: AsyncIterable<StoreRecord>,
  progress: Progress,
): Promise<void> {
  const arriving = `${folder}-arriving`;
  try {
    for (const name of FOLDERS) mkdirSync(join(arriving, name), { recursive: true, mode: 0o700 });
    await writeFiles(arriving, records, progress);
    // A folder that is newer than the manifest would look as if it was changed by hand.
    utimesSync(join(arriving, "data"), 0, 0);
    flushFileSystem(arriving);
    renameSync(arriving, folder);
    await syncEntries(dirname(folder));
  } finally {
    rmSync(arriving, { recursive: true, force: true });
  }
}

async function writeFiles(
  folder: string,
  records: AsyncIterable<StoreRecord>,
  progress: Progress,
): Promise<void> {
  const reserve = createFreeSpaceGuard(folder, {
    isTemporary: false,
    afterStep: () => flushFileSystem(folder),
  });
  const unnamed = join(folder, String(UNNAMED));
  let [digest, files] = ["", -1];
  for await (const record of records) {
    progress();
    // A copy store that does not fit is refused immediately. Filling the disk would make other
    // stores delete their points.
    if (record.type === "size") await reserve(record.bytes);
    else if (record.type === "count") files = record.files;
    else if (record.type === "blocks" || record.type === "file") {
      await reserve(record.type === "file" ? COPY_BLOCK_BYTES : record.data.length);
      writeInto(folder, { ...record, file: UNNAMED });
      if (record.type === "file") digest = record.digest;
    } else if (record.type === "name") {
      const { path, mtimeMs } = record;
      if (!STORE_FILE.test(path)) throw new TaskAccessError("failed", `a copy has no file ${path}`);
      if (digestOf(readBlockHashes(unnamed, progress)) !== digest) {
        throw new TaskAccessError("unavailable", `${path} differs from the original`);
      }
      // The store uses these timestamps to detect manual changes.
      utimesSync(unnamed, mtimeMs / 1_000, mtimeMs / 1_000);
      renameSync(unnamed, join(folder, path));
    }
  }
  if ((await listStoreFiles(folder)).length !== files) {
    throw new TaskAccessError("unavailable", "the copy is incomplete");
  }
}

/** A version string that changes with each copy into the store. */
function versionOf(folder: string): string {
  if (statSync(join(folder, "complete"), { throwIfNoEntry: false }) !== undefined) {
    throw new TaskAccessError("unavailable", "its last copy is still being applied");
  }
  const manifest = statSync(join(folder, "manifest"), { throwIfNoEntry: false });
  if (manifest === undefined) throw new TaskAccessError("not-found", "it has no copy");
  return `${manifest.ino} ${manifest.mtimeMs}`;
}

async function listStoreFiles(folder: string): Promise<string[]> {
  const paths = await readdir(folder);
  for (const inner of FOLDERS) {
    for (const name of (await readdir(join(folder, inner)).catch(ignoreMissing)) ?? []) {
      paths.push(`${inner}/${name}`);
    }
  }
  return paths.filter((path) => STORE_FILE.test(path)).sort();
}
