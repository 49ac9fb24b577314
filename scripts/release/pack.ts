import { join } from "node:path";
import { runPnpm } from "./commands.ts";
import { readPublishedPackages } from "./manifests.ts";

/**
 * Builds and packs libraries as a release does, with those that they depend on. `names` are like
 * `@waggle/raft`; none means all. Returns the paths of the archives.
 */
export async function packLibraries(
  root: string,
  destination: string,
  names: readonly string[],
): Promise<string[]> {
  const libraries = new Map(
    readPublishedPackages(root)
      .filter(({ folder }) => folder.startsWith("packages/"))
      .map(({ manifest }) => [manifest.name, manifest]),
  );
  const wanted = new Set(names.length > 0 ? names : libraries.keys());
  const archives: string[] = [];
  // A set also visits what is added meanwhile.
  for (const name of wanted) {
    const manifest = libraries.get(name);
    if (manifest === undefined) {
      throw new Error(`There is no library ${name}, only ${[...libraries.keys()].join(", ")}.`);
    }
    for (const used of Object.keys(manifest.dependencies ?? {})) {
      if (libraries.has(used)) wanted.add(used);
    }
    archives.push(join(destination, `${name.slice(1).replace("/", "-")}-${manifest.version}.tgz`));
  }
  const filters = [...wanted].map((name) => `--filter=${name}`);
  await runPnpm(root, [...filters, "run", "build"]);
  await runPnpm(root, [...filters, "--silent", "pack", `--pack-destination=${destination}`]);
  return archives;
}
