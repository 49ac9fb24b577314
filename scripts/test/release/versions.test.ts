import { resolve } from "node:path";
import { describe, expect, it } from "vitest";
import { getDependencyReleaseLine, getReleaseLine } from "../../release/changelog.ts";
import { findDependents } from "../../release/dependents.ts";
import { findIncludedPackages, writeIncludedChangeset } from "../../release/included-packages.ts";
import { readPublishedPackages, type PackageManifest } from "../../release/manifests.ts";

const manifests = readPublishedPackages(resolve(import.meta.dirname, "..", "..", "..")).map(
  ({ manifest }) => manifest,
);
const names = new Set(manifests.map(({ name }) => name));
const find = (name: string): PackageManifest => manifests.find((one) => one.name === name)!;

const workspace = (name: string, more: Partial<PackageManifest> = {}): PackageManifest => ({
  name,
  version: "1.0.0",
  ...more,
});

describe("packages that are included in others", () => {
  it("are those that a library imports as #name", () => {
    expect(findIncludedPackages(find("@waggle/raft"), names)).toEqual(["@waggle/simkit"]);
  });

  it("are all published packages that are development dependencies of the app", () => {
    const app = workspace("@waggle/swarm-node", {
      devDependencies: {
        "@waggle/raft": "workspace:^",
        "@waggle/test-hosts": "workspace:^",
        zod: "4",
      },
    });
    expect(findIncludedPackages(app, names)).toEqual(["@waggle/raft"]);
  });

  it("release the packages that include them, and the changelog names their versions", () => {
    const release = { type: "patch", oldVersion: "1.0.0", newVersion: "1.0.1" } as const;
    const planned = [
      { ...release, name: "@waggle/raft-storage" },
      { ...release, name: "@waggle/raft" },
      { ...release, name: "@waggle/transport", type: "none" as const, newVersion: "1.0.0" },
      { ...release, name: "@waggle/simkit" },
    ];
    const included = ["@waggle/raft", "@waggle/raft-storage", "@waggle/transport"];
    expect(writeIncludedChangeset(workspace("@waggle/swarm-node"), included, planned)).toBe(
      '---\n"@waggle/swarm-node": patch\n---\n\nIncludes @waggle/raft 1.0.1 and @waggle/raft-storage 1.0.1.\n',
    );
    expect(writeIncludedChangeset(workspace("a"), ["@waggle/transport"], planned)).toBeUndefined();
  });

  it("are not mentioned in a first release", () => {
    const planned = [
      { name: "b", type: "major", oldVersion: "0.0.0", newVersion: "1.0.0" },
    ] as const;
    const first = workspace("a", { version: "0.0.0" });
    expect(writeIncludedChangeset(first, ["b"], planned)).toBeUndefined();
  });
});

describe("dependents of a package", () => {
  it("are all that depend on it or include it, also indirectly", () => {
    const app = workspace("@waggle/swarm-node", {
      devDependencies: { "@waggle/raft": "workspace:^" },
    });
    const user = workspace("user", { exports: {}, dependencies: { "@waggle/raft": "^1" } });
    const tester = workspace("tester", { exports: {}, devDependencies: { "@waggle/raft": "^1" } });
    const all = [app, user, tester, find("@waggle/raft"), find("@waggle/simkit")];
    expect(findDependents("@waggle/simkit", all)).toEqual(
      new Set(["@waggle/simkit", "@waggle/raft", "@waggle/swarm-node", "user"]),
    );
  });
});

describe("a changelog", () => {
  it("has one entry per changeset, with all lines", () => {
    const summary = "Faster.\n\n- Reads.\n- Writes.\n";
    expect(getReleaseLine({ summary })).toBe("- Faster.\n\n  - Reads.\n  - Writes.");
  });

  it("lists new versions of dependencies, but not first versions", () => {
    const first = { name: "a", oldVersion: "0.0.0", newVersion: "1.0.0" };
    expect(getDependencyReleaseLine([], [first])).toBe("");
    const update = { name: "b", oldVersion: "1.0.0", newVersion: "1.1.0" };
    expect(getDependencyReleaseLine([], [first, update])).toBe("- Uses b 1.1.0.");
  });
});
