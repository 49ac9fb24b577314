import { spawnSync } from "node:child_process";
import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { quote } from "@waggle/client/internal";
import { UNPACK } from "../src/install/installer.ts";
import { folderWith } from "./machine.ts";

test("a release is unpacked once, and a failure leaves nothing", async () => {
  const releases = join(await folderWith(), `Ann's "own" $HOME`);
  const script = [process.execPath, "-e", UNPACK, join(releases, "1")].map(quote).join(" ");
  const unpack = (...names: string[]) => {
    const input = gzipSync(JSON.stringify(names.map((name) => [name, btoa(name)])));
    return spawnSync("sh", ["-c", script], { input }).status;
  };
  expect([unpack("a", "a/b"), await readdir(releases)]).toEqual([1, []]);
  expect([unpack("a/b"), unpack("c"), await readdir(join(releases, "1"))]).toEqual([0, 0, ["a"]]);
  expect(await readFile(join(releases, "1/a/b"), "utf8")).toBe("a/b");
});
