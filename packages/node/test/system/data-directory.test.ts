import fs, { mkdtemp, readdir, rm, stat, writeFile } from "node:fs/promises";
import { syncBuiltinESMExports } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { isDataDirectoryLocked, lockDataDirectory } from "../../src/system/data-directory/lock.ts";
import { openDataDirectory } from "../../src/system/data-directory/open.ts";

let parent: string;
beforeEach(async () => {
  parent = await mkdtemp(join(tmpdir(), "waggle-data-"));
});
afterEach(() => rm(parent, { recursive: true, force: true }));

const open = (directory: string): Promise<() => Promise<void>> =>
  openDataDirectory(directory, join(directory, "docker.sock"));

describe("a data directory", () => {
  it("is created with its parents, is empty, and only its owner can read it", async () => {
    const directory = join(parent, "a", "b");
    const release = await open(directory);
    expect((await stat(directory)).mode & 0o777).toBe(0o700);
    expect(await readdir(directory)).toEqual([]);
    await expect(open(directory)).rejects.toThrow(/is in use by another node.*--data-dir/);
    await release();
    await (
      await open(directory)
    )();
  });

  it("is refused quickly if nothing can be written there", async () => {
    const file = join(parent, "file");
    await writeFile(file, "");
    for (const directory of [file, join(file, "below")]) {
      await expect(open(directory)).rejects.toThrow(
        `the data directory ${directory} cannot be used: it exists, but is not a directory. Choose another --data-dir.`,
      );
    }
    await expect(openDataDirectory(parent, join(file, "docker.sock"))).rejects.toThrow(
      /the socket .* cannot be used: it exists, but is not a directory\. Choose another --socket/,
    );
  });

  it.each([
    ["EROFS", /its file system is read-only\. Nothing was changed\. Repair/],
    ["EACCES", /has no permission to write there\. Nothing was changed\. Repair/],
  ])("of a member is refused with the cause of %s", async (code, message) => {
    await writeFile(join(parent, "identity.json"), "");
    const { access } = fs;
    onTestFinished(() => {
      fs.access = access;
      syncBuiltinESMExports();
    });
    fs.access = () => Promise.reject(Object.assign(new Error(code), { code }));
    syncBuiltinESMExports();
    await expect(open(parent)).rejects.toThrow(message);
  });

  it.runIf(process.platform === "linux")("is refused below /proc", async () => {
    await expect(open("/proc/waggle/data")).rejects.toThrow(/nothing can be stored there/);
  });
});

describe("the lock of a data directory", () => {
  it.each<NodeJS.Platform>(["linux", "darwin"])(
    "prevents a second node on %s",
    async (platform) => {
      if (platform === "linux" && process.platform !== "linux") return;
      expect(await isDataDirectoryLocked(parent, platform)).toBe(false);
      const unlock = await lockDataDirectory(parent, platform);
      expect(await isDataDirectoryLocked(parent, platform)).toBe(true);
      await expect(lockDataDirectory(parent, platform)).rejects.toMatchObject({
        code: "unavailable",
        message: expect.stringContaining("in use by another node") as string,
      });
      await unlock();
      expect(await isDataDirectoryLocked(parent, platform)).toBe(false);
      await (
        await lockDataDirectory(parent, platform)
      )();
    },
  );

  it("does not lock a new directory after its own was deleted", async () => {
    const deleted = await mkdtemp(join(parent, "old"));
    onTestFinished(await lockDataDirectory(deleted));
    await rm(deleted, { recursive: true });
    expect(await isDataDirectoryLocked(await mkdtemp(join(parent, "new")))).toBe(false);
  });

  it("can be taken after the node was killed, if it is a file", async () => {
    await writeFile(join(parent, "node.lock"), "");
    const unlock = await lockDataDirectory(parent, "darwin");
    expect(await isDataDirectoryLocked(parent, "darwin")).toBe(true);
    await unlock();
  });
});
