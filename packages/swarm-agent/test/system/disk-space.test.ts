import { expect, test } from "vitest";
import { readDiskSpace, toDiskSpace } from "../../src/system/disk-space.ts";

const [EXT4, BTRFS, FUSE, NFS, CEPH] = [0xef53, 0x9123683e, 0x65735546, 0x6969, 0xc36400];
const USUAL = { type: EXT4, bsize: 1_000, blocks: 100, bfree: 50, bavail: 50, files: 9, ffree: 5 };
const ANY_INODES = { totalInodes: 0, freeInodes: Infinity };
const ANY_BYTES = { totalBytes: 0, freeBytes: Infinity, freeBytesForRoot: Infinity };

test.each([
  [
    "ext4 with a reserve",
    { bavail: 45 },
    { totalBytes: 95e3, freeBytes: 45e3, freeBytesForRoot: 50e3 },
  ],
  ["ext4 without free inodes", { ffree: 0 }, { totalInodes: 9, freeInodes: 0 }],
  ["NFS without free inodes", { type: NFS, ffree: 0 }, { freeInodes: 0 }],
  ["a full btrfs", { type: BTRFS, bavail: 0 }, { totalBytes: 50e3, freeBytesForRoot: 0 }],
  ["a full ZFS", { bfree: 0, bavail: 0, ffree: 0 }, { totalBytes: 100e3, freeBytes: 0 }],
  ["CIFS and btrfs", { files: 0, ffree: 0 }, ANY_INODES],
  ["CephFS, as stat prints it", { type: CEPH, ffree: -1 }, ANY_INODES],
  ["CephFS, as Node returns it", { type: CEPH, ffree: 2 ** 64 }, ANY_INODES],
  ["ceph-fuse", { type: FUSE, ffree: 0 }, ANY_INODES],
  ["virtiofs", { type: FUSE, bsize: 256_000, frsize: 1_000 }, { totalBytes: 100e3 }],
  ["s3fs", { bsize: 2 ** 24, blocks: 2 ** 40, bfree: 2 ** 40, bavail: 2 ** 40 }, ANY_BYTES],
  ["ramfs, and FUSE without statfs", { blocks: 0, bfree: 0, bavail: 0 }, ANY_BYTES],
  [
    "FUSE that sets no bfree",
    { type: FUSE, bfree: 0 },
    { totalBytes: 100e3, freeBytesForRoot: 50e3 },
  ],
  ["a negative number of available blocks", { bfree: 1, bavail: 2 ** 64 }, { freeBytes: 0 }],
])("interprets %s", (_, stats, space) => {
  expect(toDiskSpace({ ...USUAL, ...stats })).toMatchObject(space);
});

test("callers share a call that has not ended", async () => {
  const first = readDiskSpace("/");
  expect(readDiskSpace("/")).toBe(first);
  const space = await first;
  expect(await readDiskSpace("/")).not.toBe(space);
});
