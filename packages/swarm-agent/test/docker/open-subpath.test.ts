import { mkdir, readdir, rename, stat, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { openSubpath } from "../../src/docker/subpaths/open-subpath.ts";
import { pathOfHandle } from "../../src/system/descriptors.ts";
import { testFolder } from "../support/folder.ts";

async function setup() {
  const [volume, outside] = [await testFolder(), await testFolder()];
  await mkdir(join(volume, "a"));
  await writeFile(join(volume, "a/file"), "");
  const open = async (subpath: string, creates = false): Promise<string> => {
    const handle = await openSubpath(volume, subpath, creates);
    onTestFinished(() => handle.close());
    return pathOfHandle(handle);
  };
  return { volume, outside, open };
}

test("a missing subpath is created only on request", async () => {
  const { volume, open } = await setup();
  await expect(open("b/c")).rejects.toThrow("does not exist");
  await open("b/c", true);
  expect((await stat(join(volume, "b/c"))).mode & 0o777).toBe(0o755);
  expect((await stat(await open("a/file", true))).isFile()).toBe(true);
});

test("a link is followed only inside of the volume", async () => {
  const { volume, outside, open } = await setup();
  await symlink("a", join(volume, "current"));
  await symlink(outside, join(volume, "out"));
  expect(await readdir(await open("current"))).toEqual(["file"]);
  for (const subpath of ["out", "../b"]) {
    await expect(open(subpath, true)).rejects.toThrow("leads out of the volume");
  }
  await expect(open("out/new", true)).rejects.toThrow("is no file or folder");
  expect(await readdir(outside)).toEqual([]);
});

test("an open subpath stays the same folder when a link takes its name", async () => {
  const { volume, outside, open } = await setup();
  const path = await open("a");
  await rename(join(volume, "a"), join(volume, "b"));
  await symlink(outside, join(volume, "a"));
  expect(await readdir(path)).toEqual(["file"]);
});
