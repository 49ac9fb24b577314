import type { Stats } from "node:fs";
import { lstat, readlink } from "node:fs/promises";
import { join } from "node:path";
import { systemCodeOf } from "../errors.ts";
import { SYMBOLIC_LINKS_MAX } from "./limits.ts";

/** A resolved path, split into its existing prefix and the missing remainder. */
export interface ResolvedPath {
  readonly existing: string;
  readonly stats: Stats;
  /** Names below `existing`. Empty if the whole path exists. */
  readonly missing: readonly string[];
}

/**
 * Resolves `path` as a process does whose root folder is `root`. The result is relative to that
 * root too.
 */
export async function resolveInRoot(root: string, path: string): Promise<ResolvedPath> {
  const namesOf = (text: string): string[] => text.split("/").filter((name) => name !== "");
  const missing = namesOf(path);
  let existing = "/";
  let links = 0;
  for (let name = missing[0]; name !== undefined; name = missing[0]) {
    const next = join(existing, name);
    const stats = await lstatIfExists(join(root, next));
    if (stats === undefined) break;
    missing.shift();
    if (!stats.isSymbolicLink()) {
      existing = next;
      continue;
    }
    links += 1;
    if (links > SYMBOLIC_LINKS_MAX) throw new Error("too many levels of symbolic links");
    const link = await readlink(join(root, next));
    if (link.startsWith("/")) existing = "/";
    missing.unshift(...namesOf(link));
  }
  if (missing.includes("..")) throw new Error("a symbolic link leads through a missing folder");
  return { existing, stats: await lstat(join(root, existing)), missing };
}

async function lstatIfExists(path: string): Promise<Stats | undefined> {
  try {
    return await lstat(path);
  } catch (error) {
    if (systemCodeOf(error) === "ENOENT") return undefined;
    throw systemCodeOf(error) === "ENOTDIR" ? new Error("a part of the path is a file") : error;
  }
}
