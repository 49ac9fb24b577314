import { createHash, randomBytes } from "node:crypto";
import { mkdtemp, readdir, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { gzipSync } from "node:zlib";
import { compressForLink, encodeDelta, packGzipLayer } from "@waggle/client/internal/packing";
import { expect, onTestFinished, test } from "vitest";
import type { Disk } from "../../../src/base/platform.ts";
import { BlobFiles } from "../../../src/manager/artifacts/blob-files.ts";
import { DeltaBases } from "../../../src/manager/artifacts/delta-bases.ts";
import { STORE_RESERVE_BYTES } from "../../../src/manager/artifacts/limits.ts";
import { BLOB_FOLDER } from "../../../src/member-files.ts";
import { createLocalStore } from "../../support/local-store.ts";

async function openFiles(freeBytes = (): number => Infinity) {
  const folder = await mkdtemp(join(tmpdir(), "waggle-blobs-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  const disk = { remove: rm, freeBytes: () => Promise.resolve(freeBytes()) } as unknown as Disk;
  const files = new BlobFiles(disk, folder);
  const bases = new DeltaBases(files, createLocalStore().view(), []);
  return { files, bases, names: () => readdir(join(folder, BLOB_FOLDER)) };
}

function pack(gzip: Buffer, forwards = true): AsyncIterable<Uint8Array> {
  const now = (): number => 0;
  return packGzipLayer(Readable.from([gzip]), {
    forwards,
    onSlowLink: () => undefined,
    pack: (rest) => compressForLink(encodeDelta(rest, new Map()), { qualities: [0], now }),
    now,
  });
}

test.each([true, false])("a layer gets its digest as its name; as gzip: %s", async (forwards) => {
  const { files, bases, names } = await openFiles();
  const layer = randomBytes(300_000);
  const name = createHash("sha256").update(layer).digest("hex");
  const blob = await files.writeUnknown(bases.unpackLayer(pack(gzipSync(layer), forwards)));
  expect([blob, await names()]).toEqual([{ digest: `sha256:${name}`, size: layer.length }, [name]]);
  expect(layer.equals(await buffer((await files.read(blob.digest)).chunks))).toBe(true);
  // Other managers rebuild the layer from a delta, with the code for any packed upload.
  const rebuilt = bases.delta && (await buffer(bases.unpack(Readable.from([bases.delta]))));
  expect(rebuilt?.equals(layer)).toBe(forwards ? undefined : true);
});

test("a damaged layer leaves no file", async () => {
  const { files, bases, names } = await openFiles();
  const gzip = gzipSync(randomBytes(300_000)).fill(0, 1_000, 1_100);
  await expect(files.writeUnknown(bases.unpackLayer(pack(gzip)))).rejects.toMatchObject({
    code: "invalid-argument",
  });
  expect(await names()).toEqual([]);
});

test("a layer of unknown size ends before it takes the reserve of the disk", async () => {
  const [block, roomBytes] = [Buffer.alloc(1024 * 1024), 30_000_000];
  let sentBytes = 0;
  const { files, names } = await openFiles(() => STORE_RESERVE_BYTES + roomBytes - sentBytes);
  async function* endless(): AsyncGenerator<Buffer> {
    for (; ; sentBytes += block.length) yield await Promise.resolve(block);
  }
  await expect(files.writeUnknown(endless())).rejects.toThrow("insufficient space");
  expect(sentBytes).toBeLessThan(roomBytes);
  expect(await names()).toEqual([]);
});
