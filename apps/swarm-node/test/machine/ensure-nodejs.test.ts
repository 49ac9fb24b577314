import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { ensureNodeJs } from "../../src/machine/ensure-nodejs.ts";
import { folderWith } from "../../../../packages/deploy/test/shipping.ts";

const RUNS = "#!/bin/sh\necho v24\n";

test("a Node in a folder with its version is copied", async () => {
  const folder = await folderWith({ "node-24/node": RUNS });
  const path = await ensureNodeJs(folder, "/usr/local/bin/node", join(folder, "node-24/node"));
  expect([path, await readFile(path, "utf8")]).toEqual([join(folder, "bin/node"), RUNS]);
});

test("a Node whose copy does not run is used by its link", async () => {
  const folder = await folderWith({ "node-24/node": "#!/bin/sh\nexit 127\n" });
  expect(await ensureNodeJs(folder, "/opt/node", join(folder, "node-24/node"))).toBe("/opt/node");
  expect(await readdir(join(folder, "bin"))).toEqual([]);
});

test.for([
  ["/usr/bin/nodejs", "/usr/bin/node", "/usr/bin/node"],
  ["/run/current-system/sw/bin/node", "/nix/store/x/bin/node", "/run/current-system/sw/bin/node"],
] as const)("%s is used without a copy", async ([given, real, used]) => {
  expect(await ensureNodeJs(await folderWith(), given, real)).toBe(used);
});

test("a Node that was sent replaces the former one", async () => {
  const folder = await folderWith({ "bin/node": "former", "bin/node.new": RUNS });
  const path = await ensureNodeJs(folder, join(folder, "bin/node.new"));
  expect([await readFile(path, "utf8"), await readdir(join(folder, "bin"))]).toEqual([
    RUNS,
    ["node"],
  ]);
});
