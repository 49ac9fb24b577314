import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { findFiles } from "../find-files.ts";

/** The text of each report by the specifier of its entry point. */
export type Pages = ReadonlyMap<string, string>;

const SCOPE = "@waggle/";
const SUFFIX = ".api.md";

/**
 * Reads a folder of reports. The report of `@waggle/transport/node` is in `transport/node.api.md`.
 */
export function readPages(folder: string): Pages {
  const files = findFiles(folder, /\.api\.md$/);
  return new Map(
    files.map((file) => [
      SCOPE + file.slice(0, -SUFFIX.length),
      readFileSync(join(folder, file), "utf8"),
    ]),
  );
}

/** Replaces the content of the folder. */
export function writePages(folder: string, pages: Pages): void {
  rmSync(folder, { recursive: true, force: true });
  for (const [specifier, page] of pages) {
    const file = join(folder, specifier.slice(SCOPE.length) + SUFFIX);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, page);
  }
}
