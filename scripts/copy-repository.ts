import { execFileSync } from "node:child_process";
import { cpSync } from "node:fs";
import { basename, relative, resolve } from "node:path";

const root = resolve(import.meta.dirname, "..");

/** Other checks write to these folders during the copy. `.gitignore` excludes the rest. */
const LEFT_OUT = ["node_modules", ".git", "dist", "bundle", ".cache", ".pack", ".turbo"];

/**
 * No build or release needs these paths, so they are not inputs of the task `repository`. The copy
 * lacks them too: a check that reads one must fail, instead of keeping an outdated result.
 */
const NOT_BUILT =
  /^(CONTRIBUTING\.md|api|docs|lab\/(?!package\.json$).+|(apps|packages)\/[^/]+\/test)(\/|$)/;

/** Whether the copy has the file or folder with this path from the root of the repository. */
export function isCopied(path: string): boolean {
  return !LEFT_OUT.includes(basename(path)) && !NOT_BUILT.test(path);
}

/**
 * Replaces the user's git settings: signatures would need a key, and hooks would run other
 * programs.
 */
const SETTINGS = {
  "commit.gpgSign": "false",
  "tag.gpgSign": "false",
  "core.hooksPath": "/dev/null",
  "user.name": "Waggle",
  "user.email": "waggle@localhost",
};

/**
 * Copies this repository, without its manual and its tests, into a new git repository with one
 * commit. The copy includes uncommitted changes. The original may be a plain folder, or a
 * repository that git does not open because it belongs to another user.
 */
export function copyRepository(folder: string): void {
  const git = (...args: string[]): Buffer => execFileSync("git", args, { cwd: folder });
  cpSync(root, folder, { recursive: true, filter: (path) => isCopied(relative(root, path)) });
  git("init", "--quiet", "--initial-branch=main");
  for (const [name, value] of Object.entries(SETTINGS)) git("config", name, value);
  git("add", "--all");
  git("commit", "--quiet", "--message=Copy");
  // Otherwise each clone compresses all files again, and searches them for similar parts.
  git("-c", "pack.compression=0", "repack", "--quiet", "-adF", "--window=0");
}
