import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { findSharedChangesets, packagesOf } from "../../release/changesets.ts";
import { writeIncludedChangeset } from "../../release/included-packages.ts";

describe("a changeset", () => {
  it("of this repository names at most one package", () => {
    expect(findSharedChangesets(resolve(import.meta.dirname, "..", "..", ".."))).toEqual([]);
  });

  it("is refused if it names two packages", () => {
    const root = mkdtempSync(join(tmpdir(), "waggle-changesets-"));
    onTestFinished(() => {
      rmSync(root, { recursive: true });
    });
    const folder = join(root, ".changeset");
    mkdirSync(folder);
    writeFileSync(join(folder, "one.md"), '---\n"a": patch\n---\n\nFaster.\n');
    writeFileSync(join(folder, "two.md"), '---\n"a": patch\n"b": minor\n---\n\nFaster.\n');
    expect(findSharedChangesets(root)).toEqual([
      ".changeset/two.md names a, b. Write one changeset for each package.",
    ]);
  });

  it.each([
    ["---\n---\n", []],
    ["---\r\n'@waggle/raft': patch\r\nb: minor\r\n---\r\n", ["@waggle/raft", "b"]],
    ['---\n{ "a": patch, "b": patch }\n---\n', ["a", "b"]],
    ["---\n# b: patch\na: patch\n---\n\nFixed: a crash.\n\n---\n", ["a"]],
  ])("names only the packages of its front matter: %j", (changeset, names) => {
    expect(packagesOf(changeset)).toEqual(names);
  });

  it("for included packages names only the package that includes them", () => {
    const release = { type: "patch", oldVersion: "1.0.0", newVersion: "1.0.1" } as const;
    const planned = ["b", "c"].map((name) => ({ ...release, name }));
    const changeset = writeIncludedChangeset({ name: "a", version: "1.0.0" }, ["b", "c"], planned);
    expect(packagesOf(changeset!)).toEqual(["a"]);
  });
});
