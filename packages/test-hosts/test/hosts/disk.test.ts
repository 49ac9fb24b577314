import { open, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { createHosts, type Disk, type Hosts, mountDisk } from "../../src/index.ts";

describe("a disk of a host", { tags: ["hosts", "mount", "mkfs.ext4"] }, () => {
  let hosts: Hosts;
  let disk: Disk;
  let file: string;

  beforeAll(async () => {
    hosts = await createHosts({ count: 1, engines: false });
    disk = await mountDisk(hosts.get("h1"), "data", 16);
    file = join(hosts.get("h1").directory, "data", "file");
  });

  afterAll(() => hosts.close());

  test("is full until it is freed", async () => {
    await disk.fill();
    await expect(writeFile(file, "text")).rejects.toMatchObject({ code: "ENOSPC" });
    await disk.free();
    await writeFile(file, "text");
  });

  test("is read-only after a failure, and has the synced data when it is mounted again", async () => {
    await using opened = await open(file, "w");
    await opened.write("synced");
    await opened.sync();
    await disk.fail();
    await expect(opened.write("lost")).rejects.toMatchObject({ code: "EROFS" });
    await disk.remount();
    await writeFile(file, " and more", { flag: "a" });
    expect(await readFile(file, "utf8")).toBe("synced and more");
  });
});
