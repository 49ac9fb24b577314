// Which files of a folder a bundle has, and how they differ from the folder.
import { realpath } from "node:fs/promises";
import { basename, dirname, join, relative, resolve } from "node:path";
import type { Source } from "@waggle/compose/stack";
import {
  type ArchiveEntry,
  archiveEntryOf,
  type FolderEntry,
  listFolder,
  readIgnoreFile,
} from "../artifacts/archive.ts";
import { BUNDLE_BYTES_MAX, BUNDLE_FILES_MAX, NOTICE_PATHS_MAX } from "../limits.ts";

/** Nodes and managers do not encrypt bundles, and these often hold passwords. */
const NEVER_PACKED = /^\.(?:git|env(?:\..*)?)$/;

/** A folder that becomes a bundle. */
export type FolderSource = Extract<Source, { kind: "folder" }>;

/** An entry of a bundle. `local` is absent for the empty folder on which a volume is mounted. */
export interface BundleEntry extends ArchiveEntry {
  readonly local?: FolderEntry;
}

/** Lists a bundle. For a mounted folder, `notices` name all that differs from it. */
export async function contentOf(
  { path: folder, mounted }: FolderSource,
  leaveOut: readonly string[],
): Promise<{ readonly entries: BundleEntry[]; readonly notices: string[] }> {
  const root = await realpath(folder);
  const hidden = new Set(
    await Promise.all(leaveOut.map((path) => realpath(path).catch(() => path))),
  );
  const volumes = mounted?.volumes ?? [];
  const secret: string[] = [];
  const patterns = mounted ? "" : await readIgnoreFile(join(root, ".dockerignore"));
  const special: string[] = [];
  const isLeftOut = (path: string): boolean => {
    const isSecret = hidden.has(path) || NEVER_PACKED.test(basename(path));
    if (isSecret) secret.push(relative(root, path));
    return isSecret || volumes.includes(relative(root, path));
  };
  const listed = await listFolder(root, patterns, isLeftOut, (name) => special.push(name));
  requireFit(folder, listed, mounted !== undefined);
  const entries: BundleEntry[] = [];
  const outside: string[] = [];
  for (const local of listed) {
    const entry = portable(root, local, mounted?.keepsOwners === true);
    if (entry !== undefined) entries.push(entry);
    else if (mounted !== undefined) outside.push(local.name);
    else
      throw new Error(
        `the link ${local.path} leads out of the folder. Replace it by a copy, or name it in ${join(root, ".dockerignore")}`,
      );
  }
  for (const name of volumes)
    entries.push({ header: { name, type: "directory", mode: 0o755, mtime: new Date(0) } });
  if (mounted === undefined) return { entries, notices: [] };
  const closed = listed.filter(isPrivate).map(({ name }) => name);
  const fate = mounted.keepsOwners
    ? "keep their owner and mode, so a task with another user cannot read them"
    : "can be read by all users of a task";
  const notices = [
    ...named(secret, `${folder} is sent without these, because they can hold passwords`),
    ...named(outside, `${folder} is sent without the links that lead out of it`),
    ...named(special, `${folder} is sent without its sockets, pipes and devices`),
    ...named(closed, `the private files of ${folder} ${fate}`),
  ];
  return { entries, notices };
}

function requireFit(folder: string, entries: readonly FolderEntry[], isMounted: boolean): void {
  // Each entry takes about 1 KB of the archive besides its content.
  const bytes = entries.reduce((sum, { stats }) => sum + stats.size + 1024, 0);
  if (entries.length <= BUNDLE_FILES_MAX && bytes <= BUNDLE_BYTES_MAX) return;
  const advice = isMounted
    ? "Mount only the folders that the service needs, or make it a volume with `x-folders`"
    : "Name in its .dockerignore what the nodes do not need";
  throw new Error(
    `${folder} has more than ${BUNDLE_FILES_MAX} files or ${BUNDLE_BYTES_MAX / 1024 ** 3} GiB. ${advice}`,
  );
}

function named(names: readonly string[], text: string): string[] {
  if (names.length === 0) return [];
  const more = names.length - NOTICE_PATHS_MAX;
  const list = names.slice(0, NOTICE_PATHS_MAX).join(", ");
  return [`${text}: ${list}${more > 0 ? `, and ${more} more` : ""}`];
}

function isPrivate({ stats }: FolderEntry): boolean {
  return !stats.isSymbolicLink() && (stats.mode & 0o004) === 0;
}

/**
 * Keeps only what is the same on every machine: name, content, and whether a file is a program. A private file may keep its
 * owner and mode too. `undefined` for a link that leads out of the folder.
 */
function portable(root: string, local: FolderEntry, keepsOwners: boolean): BundleEntry | undefined {
  const { header, ...content } = archiveEntryOf(local);
  const { uid, gid, mode } = local.stats;
  const access =
    keepsOwners && isPrivate(local)
      ? { uid, gid, mode: mode & 0o777 }
      : { mode: header.type === "file" && (mode & 0o100) === 0 ? 0o644 : 0o755 };
  const entry = { ...content, local, header: { ...header, ...access, mtime: new Date(0) } };
  if (header.linkname === undefined) return entry;
  const target = resolve(dirname(local.path), header.linkname);
  if (relative(root, target).split("/")[0] === "..") return undefined;
  const linkname = relative(dirname(local.path), target) || ".";
  return { ...entry, header: { ...entry.header, linkname } };
}
