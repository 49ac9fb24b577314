import { execFileSync } from "node:child_process";
import { cpSync } from "node:fs";
import { basename, resolve } from "node:path";

const root = resolve(import.meta.dirname, "..");

/** Other checks write to these folders during the copy. `.gitignore` excludes the rest. */
const LEFT_OUT = ["node_modules", ".git", "dist", "bundle", ".cache", ".pack", ".turbo"];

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
 * Copies this repository with its uncommitted changes into a new git repository with one commit.
 * The original may be a plain folder, or a repository that git does not open because it belongs to
 * another user.
 */
export function copyRepository(folder: string): void {
  const git = (...args: string[]): Buffer => execFileSync("git", args, { cwd: folder });
  cpSync(root, folder, {
    recursive: true,
    filter: (path) => !LEFT_OUT.includes(basename(path)),
  });
  git("init", "--quiet", "--initial-branch=main");
  for (const [name, value] of Object.entries(SETTINGS)) git("config", name, value);
  git("add", "--all");
  git("commit", "--quiet", "--message=Copy");
  // Otherwise each clone compresses all files again, and searches them for similar parts.
  git("-c", "pack.compression=0", "repack", "--quiet", "-adF", "--window=0");
}
