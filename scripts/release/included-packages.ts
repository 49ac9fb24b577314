import { basename } from "node:path";
import { UNRELEASED, listVersions } from "./changelog.ts";
import type { PackageManifest } from "./manifests.ts";

/** What `changeset status` plans for one package. */
export interface PlannedRelease {
  readonly name: string;
  readonly type: "major" | "minor" | "patch" | "none";
  readonly oldVersion: string;
  readonly newVersion: string;
}

/**
 * Packages whose built code is in the files of this one: all in the app, which exports nothing, and
 * those that a library imports as `#name`. They are development dependencies, for which changesets
 * plans no release.
 */
export function findIncludedPackages(
  { devDependencies = {}, exports, imports = {} }: PackageManifest,
  published: ReadonlySet<string>,
): string[] {
  return Object.keys(devDependencies).filter(
    (name) => published.has(name) && (exports === undefined || `#${basename(name)}` in imports),
  );
}

/**
 * The changeset that releases a package because packages that it includes are released. `undefined`
 * if none is, or if this is its first release.
 */
export function writeIncludedChangeset(
  manifest: PackageManifest,
  included: readonly string[],
  planned: readonly PlannedRelease[],
): string | undefined {
  const changed = planned.filter(({ name, type }) => type !== "none" && included.includes(name));
  if (manifest.version === UNRELEASED || changed.length === 0) return undefined;
  return `---\n"${manifest.name}": patch\n---\n\nIncludes ${listVersions(changed)}.\n`;
}
