import { createReadStream, lstatSync, readFileSync, readlinkSync, type Stats } from "node:fs";
import { readdir } from "node:fs/promises";
import { join, posix } from "node:path";
import { type Header, type Pack, pack } from "tar-stream";
import { type IgnoreMatch, type IgnoreRule, matchRules, mayHaveException } from "./dockerignore.ts";

/**
 * The chunk size of an archive. Smaller files are read in one call, which is much faster than a
 * stream.
 */
const CHUNK_BYTES = 256 * 1024;

/** A file, folder or symbolic link. */
export interface FolderEntry {
  /** Relative to the listed folder. */
  readonly name: string;
  readonly path: string;
  readonly stats: Stats;
}

/** An entry of an archive. A file's content is given, or is at `path`. */
export interface ArchiveEntry {
  readonly header: Partial<Header> & Pick<Header, "name">;
  readonly path?: string;
  readonly content?: string;
}

/**
 * Lists a folder, sorted by name, each folder before its contents. Leaves out what the `rules` of a
 * `.dockerignore` exclude, and what `isLeftOut` names. Sockets, pipes and devices are only passed
 * to `onSpecial`.
 */
export async function listFolder(
  root: string,
  rules: readonly IgnoreRule[] = [],
  isLeftOut: (path: string) => boolean = () => false,
  onSpecial?: (name: string) => void,
): Promise<FolderEntry[]> {
  const entries: FolderEntry[] = [];
  const visit = async (folder: string, parent?: IgnoreMatch): Promise<void> => {
    for (const child of (await readdir(join(root, folder))).sort()) {
      const name = posix.join(folder, child);
      const path = join(root, name);
      const match = matchRules(rules, name, parent);
      if (isLeftOut(path) || (match.isIgnored && !mayHaveException(rules, name))) continue;
      const stats = lstatSync(path);
      if (!stats.isFile() && !stats.isDirectory() && !stats.isSymbolicLink()) {
        onSpecial?.(name);
        continue;
      }
      const count = entries.push({ name, path, stats });
      if (stats.isDirectory()) await visit(name, match);
      if (match.isIgnored && entries.length === count) entries.pop();
    }
  };
  await visit("");
  return entries;
}

/** The entry with its mode and time. It belongs to root. */
export function archiveEntryOf({ name, path, stats }: FolderEntry): ArchiveEntry {
  const header = { name, mode: stats.mode & 0o7777, mtime: stats.mtime };
  if (stats.isFile()) return { header: { ...header, type: "file", size: stats.size }, path };
  if (stats.isDirectory()) return { header: { ...header, type: "directory" } };
  return { header: { ...header, type: "symlink", linkname: readlinkSync(path) } };
}

/** Streams a tar archive. Files are read only as fast as the stream is consumed. */
export async function* streamArchive(entries: readonly ArchiveEntry[]): AsyncGenerator<Uint8Array> {
  const archive = pack();
  const fill = async (): Promise<void> => {
    for (const entry of entries) await add(archive, entry);
    archive.finalize();
  };
  fill().catch((error: unknown) => archive.destroy(error as Error));
  // Coalesce small parts. Otherwise each tar header would be a separate network write.
  const parts: Uint8Array[] = [];
  let bytes = 0;
  for await (const part of archive as AsyncIterable<Uint8Array>) {
    parts.push(part);
    bytes += part.length;
    if (bytes < CHUNK_BYTES) continue;
    yield Buffer.concat(parts.splice(0));
    bytes = 0;
  }
  yield Buffer.concat(parts);
}

function add(archive: Pack, { header, path, content = "" }: ArchiveEntry): Promise<void> {
  return new Promise((resolve, reject) => {
    const done = (error?: Error | null): void => (error ? reject(error) : resolve());
    // The library changes the header that it gets.
    if (path === undefined || (header.size ?? 0) < CHUNK_BYTES) {
      const bytes = path === undefined ? content : readFileSync(path);
      archive.entry({ ...header }, bytes, done).on("error", reject);
      return;
    }
    const file = createReadStream(path, { highWaterMark: CHUNK_BYTES }).on("error", reject);
    const sink = archive.entry({ ...header }, done).on("error", reject);
    sink.on("close", () => file.destroy());
    file.pipe(sink);
  });
}
