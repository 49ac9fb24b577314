import { createHash } from "node:crypto";
import { realpath } from "node:fs/promises";
import { basename, dirname, join, relative, resolve } from "node:path";
import { BUNDLE_BYTES_MAX, BUNDLE_FILES_MAX } from "@waggle/swarm-state";
import { type ArchiveEntry, archiveEntryOf, type FolderEntry } from "../folder.ts";
import { listFolder, readIgnoreFile } from "../folder.ts";

/** Nodes and managers do not encrypt bundles, and these often hold passwords. */
const NEVER_PACKED = /^\.(?:git|env(?:\..*)?)$/;

const DEPENDENCY = /(?:^|\/)node_modules(?:\/|$)/;

/** Some file systems keep times in steps of 2 s. A file that is younger may change again without a new time. */
const TIME_STEP_MS = 2_000;

/** A part of a bundle. */
export interface BundleLayer {
  readonly entries: readonly ArchiveEntry[];
  /** Changes whenever one of the files does. Undefined if that is not certain. */
  readonly fingerprint: string | undefined;
}

/** Divides a folder into its dependencies, which rarely change, and the rest. Two copies of a folder give the same archives. */
export async function layersOf(
  folder: string,
  leaveOut: readonly string[],
): Promise<readonly BundleLayer[]> {
  const root = await realpath(folder);
  const settledMs = Date.now() - TIME_STEP_MS;
  const hidden = new Set(
    await Promise.all(leaveOut.map((path) => realpath(path).catch(() => path))),
  );
  const entries = await listFolder(
    root,
    await readIgnoreFile(join(root, ".dockerignore")),
    (path) => hidden.has(path) || NEVER_PACKED.test(basename(path)),
  );
  // Each entry takes about 1 KB of the archive besides its content.
  const bytes = entries.reduce((sum, { stats }) => sum + stats.size + 1024, 0);
  if (entries.length > BUNDLE_FILES_MAX || bytes > BUNDLE_BYTES_MAX) {
    throw new Error(
      `${folder} has more than ${BUNDLE_FILES_MAX} files or ${BUNDLE_BYTES_MAX / 1024 ** 3} GiB. Name in its .dockerignore what the nodes do not need`,
    );
  }
  const dependencies = entries.filter(({ name }) => DEPENDENCY.test(name));
  const rest = entries.filter(({ name }) => !DEPENDENCY.test(name));
  return (dependencies.length === 0 ? [rest] : [dependencies, rest]).map((part) => ({
    entries: part.map((entry) => portable(root, entry)),
    fingerprint: fingerprintOf(part, settledMs),
  }));
}

/** Keeps only what is the same on every machine: name, content, and whether a file is a program. */
function portable(root: string, entry: FolderEntry): ArchiveEntry {
  const { header, ...content } = archiveEntryOf(entry);
  const mode = header.type === "file" && (entry.stats.mode & 0o100) === 0 ? 0o644 : 0o755;
  const link =
    header.linkname === undefined ? {} : { linkname: inside(root, entry, header.linkname) };
  return { ...content, header: { ...header, ...link, mode, mtime: new Date(0) } };
}

/** The shortest relative path to the target of a link. */
function inside(root: string, { path }: FolderEntry, link: string): string {
  const target = resolve(dirname(path), link);
  if (relative(root, target).split("/")[0] !== "..") return relative(dirname(path), target) || ".";
  throw new Error(
    `the link ${path} leads out of the folder, to ${link}. Replace it by a copy, or name it in ${join(root, ".dockerignore")}`,
  );
}

function fingerprintOf(entries: readonly FolderEntry[], settledMs: number): string | undefined {
  const hash = createHash("sha256");
  for (const { name, path, stats } of entries) {
    if (stats.ctimeMs > settledMs) return undefined;
    hash.update(JSON.stringify([name, path, stats.ino, stats.size, stats.mtimeMs, stats.ctimeMs]));
  }
  return hash.digest("hex");
}
