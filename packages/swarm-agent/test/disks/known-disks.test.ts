import { readdir, readFile, rm, symlink } from "node:fs/promises";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { EMPTY_FOLDERS_CHECK_MS } from "../../src/disks/known-disks.ts";
import { createProcessExecutor } from "../../src/process/index.ts";
import { setupDisks } from "../support/disks.ts";

/** A node that has seen files at this path, on the disk `disk`. */
async function usedDisk(path = "disk/db", type = "ext4") {
  const node = await setupDisks();
  await node.mount("disk", { type });
  await node.fill(path);
  expect(await node.check(path)).toBeUndefined();
  return node;
}

test.for(["disk", "disk/db"])(
  "%s waits for its disk, which may return with another device number",
  async (path) => {
    const { at, check, fill, mount, unmount } = await usedDisk(path);
    await unmount("disk");
    expect(await check(path)).toMatch(`the disk at ${at("disk")} is not mounted`);
    await mount("disk", { device: "8:33" });
    await fill(path);
    expect(await check(path)).toBeUndefined();
  },
);

test("files in the bare mount point count only after the user has deleted the record", async () => {
  const { check, fill, unmount } = await usedDisk();
  await unmount("disk");
  await fill("disk/db");
  const [, file = ""] = /delete (\S+) on the node/.exec((await check("disk/db")) ?? "") ?? [];
  await rm(file);
  expect(await check("disk/db")).toBeUndefined();
});

test("a new path below a missing disk waits too, and one beside it does not", async () => {
  const { check, unmount } = await usedDisk();
  await unmount("disk");
  expect(await check("disk/new")).toMatch("is not mounted");
  expect(await check("disk2")).toBeUndefined();
});

test("a link to a missing disk waits, until it leads to other files", async () => {
  const { at, check, fill, unmount } = await usedDisk();
  await symlink("disk/db", at("link"));
  await check("link");
  await unmount("disk");
  expect(await check("link")).toMatch("is not mounted");
  await rm(at("link"));
  await fill("link");
  expect(await check("link")).toBeUndefined();
});

test("a mount that shows the root disk, or an entry of the automounter, is not the disk", async () => {
  const { at, check, fill, mount } = await usedDisk();
  for (const disk of [
    { device: "8:1", root: at("disk") },
    { device: "8:1", root: "/other" },
    { type: "autofs" },
  ]) {
    await mount("disk", disk);
    await fill("disk/db");
    expect(await check("disk/db")).toMatch("is not mounted");
  }
});

test("a new disk is refused while it is empty, unless the task needs no files", async () => {
  const { check, fill, mount } = await usedDisk();
  await mount("disk", { birth: "second" });
  expect(await check("disk/db")).toMatch("was replaced by an empty one");
  await fill("disk/db");
  expect(await check("disk/db")).toBeUndefined();
  await mount("disk", { birth: "third" });
  expect(await check("disk/db", true)).toBeUndefined();
});

test("the node notices when a folder gets its first files", async () => {
  const { at, check, clock, fill, mount, start } = await setupDisks();
  await mount("disk");
  const known = start();
  known.open();
  onTestFinished(() => known.close());
  await known.findMissing([{ name: at("disk"), path: at("disk") }]);
  const [file = ""] = await readdir(at("agent/disks.d"));
  await fill("disk");
  await clock.advance(EMPTY_FOLDERS_CHECK_MS);
  await expect
    .poll(() => readFile(join(at("agent/disks.d"), file), "utf8"))
    .toMatch('"hadFiles":true');
  await mount("disk", { birth: "second" });
  expect(await check("disk")).toMatch("was replaced");
});

test("a folder that was emptied on its disk is no reason to wait", async () => {
  const { check, empty } = await usedDisk();
  await empty("disk");
  expect(await check("disk/db")).toBeUndefined();
});

test("a tmpfs may return empty", async () => {
  const { check, mount } = await usedDisk("disk", "tmpfs");
  await mount("disk", { type: "tmpfs", birth: "second" });
  expect(await check("disk")).toBeUndefined();
});

test("a folder that was mounted on itself may lose that mount", async () => {
  const { at, check, fill, mount, unmount } = await setupDisks();
  await mount("docker", { device: "8:1", root: at("docker") });
  await fill("docker");
  await check("docker");
  await unmount("docker");
  expect(await check("docker")).toBeUndefined();
});

test("the executor for processes does not take the records for a leftover task", async () => {
  const { at } = await usedDisk();
  expect(await createProcessExecutor({ directory: at("agent") }).heldTaskIds?.()).toEqual([]);
});
