import { readFileSync } from "node:fs";
import { dirname, resolve } from "node:path";

/** Returns the page without its code blocks. */
export function readProse(page: string): string {
  return readFileSync(page, "utf8").replaceAll(/^ *```[^]*?^ *```/gm, "");
}

/**
 * Returns the links of the pages that lead to no file or no heading. Links to the web are not
 * checked.
 */
export function findDeadLinks(
  pages: readonly string[],
  exists: (path: string) => boolean,
): string[] {
  return pages.flatMap((page) =>
    findLinks(page)
      .filter((link) => {
        const [path = "", anchor] = link.split("#");
        const target = path === "" ? page : resolve(dirname(page), path);
        return !exists(target) || (anchor !== undefined && !findAnchors(target).includes(anchor));
      })
      .map((link) => `${page}: ${link}`),
  );
}

/** The targets of `[text](target)` and `[label]: target`, without those on the web. */
function findLinks(page: string): string[] {
  const text = readProse(page).replaceAll(/`[^`\n]*`/g, "");
  return [...text.matchAll(/\]\(([^\s)]+)|^\[[^\]]+\]: +(\S+)/gm)]
    .map(([, inline, labelled]) => inline ?? labelled!)
    .filter((target) => !target.startsWith("https://"));
}

function findAnchors(page: string): string[] {
  return [...readProse(page).matchAll(/^#+ (.+)$/gm)].map(([, title]) =>
    title!
      .toLowerCase()
      .replaceAll(/[^\p{L}\d _-]/gu, "")
      .replaceAll(" ", "-"),
  );
}
