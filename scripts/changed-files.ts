// What `npm run check` counts as the change.
import { execFileSync, spawnSync } from "node:child_process";

/** A change is compared with the first of these that exists. */
const BASES = ["@{upstream}", "main", "HEAD"];

/**
 * The files that are new, edited or deleted in the current change, whether committed or not. Paths
 * start at `root`.
 */
export function findChangedFiles(root: string): string[] {
  const list = (...args: string[]): string[] =>
    execFileSync("git", args, { cwd: root, encoding: "utf8" })
      .split("\0")
      .filter((path) => path !== "");
  return [
    ...list("diff", "-z", "--name-only", "--no-renames", findBaseCommit(root)),
    ...list("ls-files", "-z", "--others", "--exclude-standard"),
  ];
}

function findBaseCommit(root: string): string {
  for (const base of BASES) {
    const options = { cwd: root, encoding: "utf8" } as const;
    const { status, stdout } = spawnSync("git", ["merge-base", "HEAD", base], options);
    if (status === 0) return stdout.trim();
  }
  throw new Error(`git finds no commit in ${root} to compare with. \`npm test\` needs none.`);
}
