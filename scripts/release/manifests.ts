import { existsSync, readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";

/** The fields of a package.json that releases depend on. */
export interface PackageManifest {
  readonly name: string;
  readonly version: string;
  readonly private?: boolean;
  readonly keywords?: readonly string[];
  readonly exports?: Readonly<Record<string, unknown>>;
  readonly imports?: Readonly<Record<string, unknown>>;
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly devDependencies?: Readonly<Record<string, string>>;
}

export interface PublishedPackage {
  /** From the root of the repository, as in `packages/raft`. */
  readonly folder: string;
  readonly manifest: PackageManifest;
}

/** All packages that are published, the app last. */
export function readPublishedPackages(root: string): PublishedPackage[] {
  return ["packages", "apps"]
    .flatMap((group) => readdirSync(join(root, group)).map((name) => `${group}/${name}`))
    .filter((folder) => existsSync(join(root, folder, "package.json")))
    .map((folder) => ({
      folder,
      manifest: JSON.parse(
        readFileSync(join(root, folder, "package.json"), "utf8"),
      ) as PackageManifest,
    }))
    .filter(({ manifest }) => manifest.private !== true);
}
