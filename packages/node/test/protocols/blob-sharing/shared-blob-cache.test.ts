import { mkdtemp, readdir, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { expect, onTestFinished, test, vi } from "vitest";
import { SharedBlobCache } from "../../../src/protocols/blob-sharing/shared-blob-cache.ts";
import { systemClock } from "../../../src/system/clock.ts";
import { systemDisk } from "../../../src/system/disk.ts";

const digestOf = (digit: string) => `sha256:${digit.repeat(64)}`;

/** The cache may hold a fifth of `spareBytes`. */
async function openCache(spareBytes = 1_000) {
  const parent = await mkdtemp(join(tmpdir(), "waggle-test-"));
  const folder = join(parent, "shared-blobs");
  const warn = vi.fn();
  const cache = new SharedBlobCache({
    ...{ folder, disk: systemDisk, clock: systemClock },
    spareBytes: () => Promise.resolve(spareBytes),
    logger: { debug: warn, info: warn, warn, error: warn },
  });
  onTestFinished(async () => {
    await cache.close();
    await rm(parent, { recursive: true });
  });
  const add = (digit: string, size: number) => cache.add({ digest: digestOf(digit), size });
  const store = async (digit: string, size: number) => {
    const writer = (await add(digit, size))!;
    await writer.append(Buffer.alloc(size));
    writer.end();
  };
  const digits = async () => (await readdir(folder)).map((name) => name[0]).sort();
  return { cache, folder, warn, add, store, digits };
}

test("a reader follows a blob while it grows", async () => {
  const { cache, add } = await openCache();
  const writer = (await add("a", 6))!;
  const reading = buffer(cache.get(digestOf("a"))!.read(2));
  for (const piece of ["ab", "cd", "ef"]) await writer.append(Buffer.from(piece));
  expect(String(await reading)).toBe("cdef");
});

test("a download that ends early ends its readers, and leaves no file", async () => {
  const { cache, add, digits } = await openCache();
  const writer = (await add("a", 6))!;
  await writer.append(Buffer.from("ab"));
  const reading = buffer(cache.get(digestOf("a"))!.read(0));
  writer.end();
  await expect(reading).rejects.toThrow("it has deleted its copy");
  await expect.poll(digits).toEqual([]);
  expect(writer.key()).toBeUndefined();
});

test("the oldest complete blob gives way to a new one, and a growing one does not", async () => {
  const { add, store, digits } = await openCache();
  await store("a", 80);
  await store("b", 80);
  await (await add("c", 120))!.append(Buffer.alloc(1));
  expect(await digits()).toEqual(["b", "c"]);
  expect(await add("d", 150)).toBeUndefined();
  expect(await add("b", 80)).toBeUndefined();
  expect(await digits()).toEqual(["b", "c"]);
});

test("a disk that fails costs the copy, and not the download", async () => {
  const { folder, warn, add } = await openCache();
  const writer = (await add("a", 4))!;
  await rm(folder, { recursive: true });
  await writer.append(Buffer.from("ab"));
  await writer.append(Buffer.from("cd"));
  expect(writer.key()).toBeUndefined();
  await writeFile(folder, "");
  expect(await add("b", 4)).toBeUndefined();
  expect(warn).toHaveBeenCalledTimes(2);
});
