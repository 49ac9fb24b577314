import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { expect, test } from "vitest";
import { checkBackup, openBackup, sealBackup } from "../../src/membership/backup/backup-file.ts";
import { readFrames, writeFrames } from "../../src/membership/backup/frames.ts";
import { systemClock } from "../../src/system/clock.ts";

const KEY = Buffer.alloc(32, 1).toString("base64");
const HEADER = { createdAtMs: 0, stateVersion: 5, usesUnlockKey: true };
const PARTS = ["first", "second", "third"];

const seal = (): Promise<Buffer> =>
  buffer(
    sealBackup(HEADER, KEY, Readable.from(PARTS.map((part) => Buffer.from(part))), systemClock),
  );

async function read(chunks: Iterable<Uint8Array>, key = KEY): Promise<string[]> {
  const found: string[] = [];
  for await (const part of (await openBackup(Readable.from(chunks), key)).parts) {
    found.push(String(part));
  }
  return found;
}

test("returns the parts, however the bytes arrive", async () => {
  const file = await seal();
  expect(await read([file])).toEqual(PARTS);
  expect(await read(Array.from(file, (byte) => Buffer.of(byte)))).toEqual(PARTS);
  expect(await checkBackup(Readable.from([file]))).toMatchObject(HEADER);
});

test("reports any changed, missing or added byte as damage, and never as a wrong key", async () => {
  const file = await seal();
  const expected = { code: "invalid-argument" };
  for (let at = 0; at < file.length; at++) {
    const changed = Buffer.from(file);
    changed[at]! ^= 1;
    await expect(read([changed])).rejects.toMatchObject(expected);
    await expect(read([file.subarray(0, at)])).rejects.toMatchObject(expected);
  }
  await expect(read([file, Buffer.of(0)])).rejects.toThrow("its checksum is wrong");
});

test("names the key that is needed", async () => {
  await expect(read([await seal()], Buffer.alloc(32, 2).toString("base64"))).rejects.toThrow(
    "the unlock key that the swarm had at 1970-01-01T00:00:00.000Z",
  );
});

test("refuses parts in another order, although the checksum is right", async () => {
  const frames: Buffer[] = [];
  for await (const frame of readFrames(Readable.from([await seal()]))) frames.push(frame);
  const swapped = await buffer(writeFrames(Readable.from([0, 1, 3, 2].map((at) => frames[at]))));
  await expect(read([swapped])).rejects.toThrow("it was changed");
});
