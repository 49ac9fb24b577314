import { packagesOf, summaryOf } from "./changesets.ts";
import { findDependents } from "./dependents.ts";
import type { PackageManifest } from "./manifests.ts";

const APP = "@waggle/swarm-node";

/**
 * Returns changesets for the app that repeat those of the packages in it. Users of the app read
 * only its changelog, so a release must say more there than the versions of these packages. Returns
 * none if the app has a changeset of its own.
 */
export function repeatChangesetsForApp(
  changesets: readonly string[],
  manifests: readonly PackageManifest[],
): string[] {
  if (changesets.flatMap(packagesOf).includes(APP)) return [];
  const isInApp = (name: string): boolean => findDependents(name, manifests).has(APP);
  return changesets
    .filter((changeset) => packagesOf(changeset).some(isInApp))
    .map((changeset) => `---\n"${APP}": patch\n---\n\n${summaryOf(changeset)}\n`);
}
