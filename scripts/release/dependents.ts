import { findIncludedPackages } from "./included-packages.ts";
import type { PackageManifest } from "./manifests.ts";

/**
 * A package with all published packages whose users get its code: they depend on it or include it,
 * directly or not.
 */
export function findDependents(name: string, manifests: readonly PackageManifest[]): Set<string> {
  const published = new Set(manifests.map((manifest) => manifest.name));
  const found = new Set([name]);
  // A set also visits what is added meanwhile.
  for (const changed of found) {
    for (const manifest of manifests) {
      const included = findIncludedPackages(manifest, published);
      if ([...Object.keys(manifest.dependencies ?? {}), ...included].includes(changed)) {
        found.add(manifest.name);
      }
    }
  }
  return found;
}
