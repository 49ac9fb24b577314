import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";

const SCOPE = "@waggle/";
const SERVER_PACKAGES = ["engine-api", "node", "swarm-manager", "swarm-state"];

type Manifest = Partial<
  Record<"dependencies" | "optionalDependencies" | "peerDependencies", Record<string, string>>
>;

/** Returns the packages of this repository that npm installs with a package, directly or indirectly. */
function installedWith(name: string): string[] {
  const file = join(import.meta.dirname, "..", "..", "packages", name, "package.json");
  const manifest = JSON.parse(readFileSync(file, "utf8")) as Manifest;
  const { dependencies, optionalDependencies, peerDependencies } = manifest;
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
