import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** An entry point for users: one line of `exports` in a package.json. */
export interface EntryPoint {
  /** As in an import: `@waggle/transport/node`. */
  readonly specifier: string;
  readonly packageFolder: string;
  /** The compiled file of declarations. */
  readonly declarations: string;
  /** The file from which it is compiled. */
  readonly source: string;
}

interface Conditions {
  readonly "@waggle/source": string;
  readonly types?: string;
}

interface Manifest {
  readonly name: string;
  readonly private?: boolean;
  readonly exports?: Readonly<Record<string, string | Conditions>>;
}

/**
 * Returns all entry points of all published packages, sorted by name. `/internal` promises nothing,
 * and is left out.
 */
export function findEntryPoints(root: string): EntryPoint[] {
  const folders = readdirSync(join(root, "packages"))
    .map((name) => join(root, "packages", name))
    .filter((folder) => existsSync(join(folder, "package.json")));
  return folders.flatMap((packageFolder) => {
    const text = readFileSync(join(packageFolder, "package.json"), "utf8");
    const manifest = JSON.parse(text) as Manifest;
    if (manifest.private === true) return [];
    return Object.entries(manifest.exports ?? {}).flatMap(([subpath, target]) => {
      if (typeof target === "string" || target.types === undefined) return [];
      if (subpath.startsWith("./internal")) return [];
      const declarations = join(packageFolder, target.types);
      const source = join(packageFolder, target["@waggle/source"]);
      return [{ specifier: manifest.name + subpath.slice(1), packageFolder, declarations, source }];
    });
  });
}

/** Returns `@waggle/transport` for `@waggle/transport/node`. */
export function packageOf(specifier: string): string {
  return specifier.split("/", 2).join("/");
}
