// A volume is filled once. To notice files that would not reach it, its services record what the
// folder held. So every machine can tell, with or without Git.
import { createHash } from "node:crypto";
import { createReadStream, type Stats } from "node:fs";
import { readlink } from "node:fs/promises";
import { dirname, join } from "node:path";
import { UNTRACKED_BYTES_MAX } from "../limits.ts";
import type { FolderVolume } from "../translation.ts";
import type { FolderContents } from "./contents.ts";
import type { MountHistory } from "./history.ts";
import { ignoreInaccessible, statIn, tryStat } from "./paths.ts";

const DIGEST_LENGTH = 12;

/** How a folder compares with what earlier deployments saw in it. */
export interface Comparison {
  /**
   * What the services record: the digest of the tracked files, and that of all files which Git does
   * not ignore.
   */
  readonly snapshot: string;
  readonly isChanged: boolean;
}

interface LocalFile {
  readonly name: string;
  readonly path: string;
  readonly stats: Stats;
}

/**
 * Compares the files of a volume's folder with the recorded ones.
 * @param isExempt - Whether `x-folders` says what a path in the folder is.
 */
export async function compareFolder(
  volume: FolderVolume,
  history: MountHistory,
  contents: FolderContents,
  isExempt: (path: string) => boolean,
): Promise<Comparison> {
  const git = await contents.inGit(volume.path);
  const read = async (names: readonly string[]): Promise<LocalFile[]> => {
    const files: LocalFile[] = [];
    for (const name of names) {
      const [path, stats] = [join(volume.path, name), await statIn(volume.path, name)];
      if (stats?.isDirectory() === false && !isExempt(path)) files.push({ name, path, stats });
    }
    return files;
  };
  const tracked = await read(git?.tracked ?? []);
  const untracked = await read(await contents.untracked(volume.path));
  // Reading a database of many gigabytes would delay each deployment.
  const isLarge = untracked.reduce((sum, { stats }) => sum + stats.size, 0) > UNTRACKED_BYTES_MAX;
  const trackedLines = await linesOf(tracked, contentOf);
  const untrackedLines = await linesOf(untracked, isLarge ? sizeAndTimeOf : contentOf);
  const all = digestOf([...trackedLines, ...untrackedLines]);
  const snapshot = `${digestOf(trackedLines)} ${all}`;
  if (volume.isNew) return { snapshot, isChanged: false };

  const recorded = history.snapshotOf(volume.path);
  if (recorded === undefined) {
    const sinceMs = history.filledAtMs(volume.name);
    return { snapshot, isChanged: await isAnyNewer([...tracked, ...untracked], sinceMs) };
  }
  // A clone has only the tracked files. It keeps the record of the machine that has the others too.
  const [ofTracked, ofAll] = recorded.split(" ");
  if (all !== ofTracked && all !== ofAll) return { snapshot, isChanged: true };
  return { snapshot: git !== undefined && all === ofAll ? snapshot : recorded, isChanged: false };
}

async function linesOf(
  files: readonly LocalFile[],
  describe: (file: LocalFile) => Promise<string> | string,
): Promise<string[]> {
  const lines: string[] = [];
  for (const file of files) lines.push(`${file.name.normalize()}\0${await describe(file)}`);
  return lines;
}

function digestOf(lines: readonly string[]): string {
  const hash = createHash("sha256").update(lines.toSorted().join("\0"));
  return hash.digest("hex").slice(0, DIGEST_LENGTH);
}

async function contentOf(file: LocalFile): Promise<string> {
  try {
    if (file.stats.isSymbolicLink()) return await readlink(file.path);
    if (!file.stats.isFile()) return sizeAndTimeOf(file);
    const hash = createHash("sha256");
    for await (const part of createReadStream(file.path)) hash.update(part as Buffer);
    return hash.digest("hex");
  } catch (error) {
    ignoreInaccessible(error);
    return sizeAndTimeOf(file);
  }
}

function sizeAndTimeOf({ stats }: LocalFile): string {
  return `${stats.size} ${stats.mtimeMs}`;
}

/**
 * Whether one of the files, or its folder, has changed on this machine since that time. This is all
 * that is known without a record, such as after `stack rm`.
 */
async function isAnyNewer(files: readonly LocalFile[], sinceMs: number): Promise<boolean> {
  if (files.some(({ stats }) => stats.ctimeMs > sinceMs)) return true;
  const inFolders = files.filter(({ name }) => name !== "");
  for (const folder of new Set(inFolders.map(({ path }) => dirname(path)))) {
    if (((await tryStat(folder))?.ctimeMs ?? 0) > sinceMs) return true;
  }
  return false;
}
