import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { findFiles } from "../find-files.ts";

const PACKAGES = join(import.meta.dirname, "..", "..", "packages");
const SCOPE = "@waggle/";
const SERVER_PACKAGES = ["engine-api", "node", "swarm-manager", "swarm-state"];

type Manifest = Partial<
  Record<"dependencies" | "optionalDependencies" | "peerDependencies", Record<string, string>>
> & { readonly private?: boolean };

function manifestOf(name: string): Manifest {
  return JSON.parse(readFileSync(join(PACKAGES, name, "package.json"), "utf8")) as Manifest;
}

/**
 * Returns the packages of this repository that npm installs with a package, directly or indirectly.
 */
function installedWith(name: string): string[] {
  const { dependencies, optionalDependencies, peerDependencies } = manifestOf(name);
  return Object.keys({ ...dependencies, ...optionalDependencies, ...peerDependencies })
    .filter((dependency) => dependency.startsWith(SCOPE))
    .map((dependency) => dependency.slice(SCOPE.length))
    .flatMap((dependency) => [dependency, ...installedWith(dependency)]);
}

test.each(["client", "compose", "deploy"])(
  "installing %s installs no package of the server",
  (name) => {
    expect(installedWith(name).filter((other) => SERVER_PACKAGES.includes(other))).toEqual([]);
  },
);

test("indirect dependencies count as installed", () => {
  expect(installedWith("local-swarm")).toEqual(expect.arrayContaining(SERVER_PACKAGES));
});

test("a package that imports the internal entry point of another one depends on its exact version", () => {
  const ranges = new Map<string, string | undefined>();
  for (const file of findFiles(PACKAGES, /^[^/]+\/src\/.*\.ts$/)) {
    const name = file.split("/")[0]!;
    const source = readFileSync(join(PACKAGES, file), "utf8");
    for (const [, other] of source.matchAll(/"(@waggle\/[\w-]+)\/internal/g)) {
      if (manifestOf(name).private !== true) {
        ranges.set(`${name} uses ${other}`, manifestOf(name).dependencies?.[other!]);
      }
    }
  }
  expect(ranges.get("swarm-manager uses @waggle/swarm-state")).toBeDefined();
  expect([...ranges].filter(([, range]) => range !== "workspace:*")).toEqual([]);
});
