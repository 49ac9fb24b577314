import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join, resolve } from "node:path";
import { describe, expect, test } from "vitest";
import { readPublishedPackages } from "../../release/manifests.ts";

const root = resolve(import.meta.dirname, "../../..");
const packages = readPublishedPackages(root);

/** What npm packs. `npm pack --dry-run` gives the same list, but takes seconds. The library has no types. */
const listPacked = createRequire(import.meta.url)("npm-packlist") as (
  tree: object,
) => Promise<string[]>;

function readProse(page: string): string {
  return readFileSync(page, "utf8").replaceAll(/^ *```[^]*?^ *```/gm, "");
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

describe.each(packages)("$folder", ({ folder, manifest }) => {
  test("links only to packed files and their headings", async () => {
    const tree = { path: join(root, folder), package: manifest, isProjectRoot: true };
    const paths = (await listPacked(tree)).map((path) => join(root, folder, path));
    const isDead = (page: string, link: string): boolean => {
      const [path = "", anchor] = link.split("#");
      const target = path === "" ? page : resolve(dirname(page), path);
      if (!paths.some((one) => one === target || one.startsWith(`${target}/`))) return true;
      return anchor !== undefined && !findAnchors(target).includes(anchor);
    };
    const dead = paths
      .filter((path) => path.endsWith(".md"))
      .flatMap((page) => findLinks(page).map((link) => ({ page, link })))
      .filter(({ page, link }) => isDead(page, link));
    expect(dead).toEqual([]);
    expect(paths).toContain(join(root, folder, "README.md"));
  });

  test("has keywords, and its README says where it runs", () => {
    expect(manifest.keywords?.length ?? 0).toBeGreaterThanOrEqual(3);
    const readme = readProse(join(root, folder, "README.md"));
    expect(readme).toContain("Node 20.8");
    if (manifest.exports !== undefined) expect(readme).toContain("It is ESM only");
  });
});
