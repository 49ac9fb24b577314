import { Readable } from "node:stream";
import { buffer, text } from "node:stream/consumers";
import { expect, test } from "vitest";
import { EMPTY, VOLUMES } from "../src/backups/layout.ts";
import { readVolumeOfBackup } from "../src/backups/read-volume.ts";
import { formatUnlockKey } from "../src/base/identity/autolock.ts";
import { type BackupPart, sealBackup } from "../src/membership/backup/backup-file.ts";
import { readFrames, writeFrames } from "../src/membership/backup/frames.ts";

const KEY = Buffer.alloc(32, 1).toString("base64");
const HEADER = { createdAtMs: 1_000, stateVersion: 1, usesUnlockKey: false };
const sealed = (content: string): BackupPart => Buffer.from(content);
const plain = (content: string): BackupPart => ({ plain: Buffer.from(content) });

const STATE = [sealed("origin"), sealed("state")];
const PARTS = [
  ...[...STATE, EMPTY, sealed("digest"), plain("layer"), EMPTY, sealed(VOLUMES)],
  ...[sealed("rows"), plain("first "), plain("last"), EMPTY],
  ...[sealed("files"), sealed("pictures"), EMPTY, EMPTY],
];
const backup = () => buffer(sealBackup({ ...HEADER, swarmId: "s" }, KEY, Readable.from(PARTS)));
const read = (file: Buffer, name: string, key = KEY) =>
  readVolumeOfBackup(Readable.from([file]), formatUnlockKey(key), name);

test.each([
  ["rows", "first last"],
  ["files", "pictures"],
])("volume %s is read from a backup, with its time", async (name, content) => {
  const { atMs, archive } = await read(await backup(), name);
  expect([atMs, await text(archive)]).toEqual([1_000, content]);
});

test("the error for a volume that a backup lacks names those that it has", async () => {
  await expect(read(await backup(), "log")).rejects.toThrow("these volumes: files, rows.");
  const stateOnly = await buffer(sealBackup(HEADER, KEY, Readable.from(STATE)));
  await expect(read(stateOnly, "log")).rejects.toThrow("It has no volumes.");
});

test("a wrong key opens no volume", async () => {
  const otherKey = Buffer.alloc(32, 2).toString("base64");
  await expect(read(await backup(), "rows", otherKey)).rejects.toMatchObject({ code: "wrong-key" });
});

test("a changed or cut backup never yields the last part of a volume", async () => {
  const file = await backup();
  const frames: Buffer[] = [];
  for await (const frame of readFrames(Readable.from([file]))) frames.push(Buffer.from(frame));
  frames.find((frame) => frame.includes("first"))!.write("F", 1);
  const changed = await buffer(writeFrames(Readable.from(frames), 2));
  for (const bad of [changed, file.subarray(0, -1), file.subarray(0, file.indexOf("last") + 4)]) {
    let seen = "";
    const { archive } = await read(bad, "rows");
    const readAll = async () => {
      for await (const part of archive) seen += Buffer.from(part).toString();
    };
    await expect(readAll()).rejects.toThrow("the backup is damaged");
    expect(seen).not.toContain("last");
  }
});
