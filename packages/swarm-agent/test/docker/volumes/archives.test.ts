import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { gzipSync } from "node:zlib";
import { type Header, pack } from "tar-stream";
import { expect, test } from "vitest";
import { checksumsOf, peek } from "../../../src/docker/volumes/archives.ts";

function archiveOf(header: Partial<Header> = {}, content = "x".repeat(50_000)): Promise<Buffer> {
  const packer = pack();
  packer.entry({ name: "orders", mode: 0o600, uid: 1, mtime: new Date(0), ...header }, content);
  packer.finalize();
  return buffer(packer as AsyncIterable<Uint8Array>);
}

async function checksumOf(archive: Promise<Buffer>): Promise<string> {
  let last = "";
  for await (last of checksumsOf(Readable.from([await archive])));
  return last;
}

test("a look at the first entry leaves the archive whole", async () => {
  const archive = await archiveOf();
  const parts = [0, 10_000, 20_000, 30_000].map((at) =>
    archive.subarray(at, at < 30_000 ? at + 10_000 : undefined),
  );
  const { first, whole } = await peek(Readable.from(parts));
  expect([first.name, archive.equals(await buffer(whole))]).toEqual(["orders", true]);
});

test("empty, compressed and other data are refused", async () => {
  for (const data of [
    Buffer.alloc(0),
    Buffer.alloc(1024),
    gzipSync(await archiveOf()),
    Buffer.alloc(40_000, "text"),
  ]) {
    await expect(peek(Readable.from([data]))).rejects.toMatchObject({ code: "invalid-argument" });
  }
});

test("the checksum covers names, owners, modes and content, but not times", async () => {
  const others = [{ name: "other" }, { uid: 2 }, { pax: { uid: "3000000" } }, { mode: 0o644 }].map(
    (header) => archiveOf(header),
  );
  const all = await Promise.all(
    [archiveOf(), archiveOf({}, "y".repeat(50_000)), ...others].map(checksumOf),
  );
  expect(new Set(all).size).toBe(6);
  expect(await checksumOf(archiveOf({ mtime: new Date(5_000) }))).toBe(all[0]);
});
