import { readFileSync } from "node:fs";
import { join } from "node:path";
import { findFiles } from "../find-files.ts";

/** Returns the file names of the changesets that wait in the repository at `root`. */
export function findChangesets(root: string): string[] {
  return findFiles(join(root, ".changeset"), /\.md$/);
}

const FRONT_MATTER = /^\s*---(.*?)\n\s*---/s;

/** Returns the text of a changeset, which becomes an entry of a changelog. */
export function summaryOf(changeset: string): string {
  return changeset.replace(FRONT_MATTER, "").trim();
}

/** Returns the packages that the front matter of a changeset names. */
export function packagesOf(changeset: string): string[] {
  const frontMatter = FRONT_MATTER.exec(changeset)?.[1] ?? "";
  return frontMatter.replaceAll(/#.*/g, "").match(/[@\w./-]+(?=["']?\s*:)/g) ?? [];
}

/**
 * Returns a message for each changeset that names more than one package. The text of such a
 * changeset would be copied into the changelog of each of them.
 */
export function findSharedChangesets(root: string): string[] {
  return findChangesets(root).flatMap((file) => {
    const names = packagesOf(readFileSync(join(root, ".changeset", file), "utf8"));
    return names.length > 1
      ? [`.changeset/${file} names ${names.join(", ")}. Write one changeset for each package.`]
      : [];
  });
}
