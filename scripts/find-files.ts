import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";

const LEFT_OUT = /^(\..*|node_modules|dist)$/;

/**
 * Returns the files in a folder whose path matches, relative to the folder and sorted. Returns none
 * if the folder does not exist. Skips hidden folders, installed packages and build results. Node
 * 20, whose types are used here, has no `fs.globSync`.
 */
export function findFiles(folder: string, pattern: RegExp): string[] {
  return existsSync(folder)
    ? [...walk(folder, "")].filter((path) => pattern.test(path)).sort()
    : [];
}

function* walk(folder: string, below: string): Generator<string> {
  for (const entry of readdirSync(join(folder, below), { withFileTypes: true })) {
    const path = below === "" ? entry.name : `${below}/${entry.name}`;
    if (entry.isFile()) yield path;
    else if (entry.isDirectory() && !LEFT_OUT.test(entry.name)) yield* walk(folder, path);
  }
}
