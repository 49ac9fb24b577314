import { crc32 } from "node:zlib";
import { logIndex } from "@waggle/raft-core";
import { expect, it } from "vitest";
import { SNAPSHOT_CHUNK_BYTES } from "../../src/limits.ts";
import {
  chunksOf,
  entriesOf,
  entryAt,
  assertEntries,
  metadataAt,
  assertRejects,
} from "../../src/testing/case.ts";
import { createFaultVfs } from "../../src/testing/index.ts";
import { randomOf } from "../../src/testing/seeded.ts";
import { openOn } from "./disk-image.ts";

const options = { random: randomOf(1) };

it("a snapshot that conflicts with the log discards the whole log (hashicorp/raft 697)", async () => {
  const disk = createFaultVfs(options);
  const store = await openOn(disk);
  for (const entry of entriesOf(1, 150)) await store.append({ entries: [entry], sync: true });
  const bytes = new Uint8Array(100).fill(7);
  const stage = await store.stageSnapshot(metadataAt(60, 3), "leader");
  await stage.write(bytes);
  await stage.complete({ byteLength: 100, crc32: crc32(bytes) });
  await store.installSnapshot(metadataAt(60, 3));
  await assertRejects("gap", store.append({ entries: [entryAt(151)], sync: true }));
  await store.append({ entries: [entryAt(61, 3)], sync: true });
  expect((await disk.list("/raft")).filter((name) => name.endsWith(".wal"))).toHaveLength(1);
  const reopened = await openOn(disk.reboot(options));
  expect(reopened.initial().entries).toEqual([entryAt(61, 3)]);
});

it("the log continues without a gap after a manually restored snapshot (hashicorp/raft 1.4.0)", async () => {
  const disk = createFaultVfs(options);
  const store = await openOn(disk);
  await store.append({ entries: entriesOf(1, 5), sync: true });
  await store.saveSnapshot(metadataAt(90), chunksOf(1, [10]), { truncateLog: true });
  await assertRejects("gap", store.append({ entries: [entryAt(92)], sync: true }));
  await store.append({ entries: [entryAt(91)], sync: true });
  const reopened = await openOn(disk.reboot(options));
  assertEntries(reopened.initial(), [entryAt(91)]);
  expect(reopened.initial().entries[0]?.index).toBe(91);
});

it.each([true, false])("a snapshot is read with reuseBuffer: %s", async (reuseBuffer) => {
  const store = await openOn(createFaultVfs(options));
  await store.saveSnapshot(metadataAt(9), chunksOf(1, [SNAPSHOT_CHUNK_BYTES, 5]), {
    truncateLog: true,
  });
  const chunks: Uint8Array[] = [];
  for await (const chunk of (await store.openSnapshot())!.chunks({ reuseBuffer })) {
    chunks.push(chunk);
  }
  expect(chunks.map(({ length }) => length)).toEqual([SNAPSHOT_CHUNK_BYTES, 5]);
  expect(chunks[0]!.buffer === chunks[1]!.buffer).toBe(reuseBuffer);
});

it("close waits until unused files are deleted (etcd-io/etcd 11308)", async () => {
  const disk = createFaultVfs(options);
  const store = await openOn(disk);
  for (const entry of entriesOf(1, 150)) await store.append({ entries: [entry], sync: true });
  await store.saveSnapshot(metadataAt(140), chunksOf(1, [10]), { truncateLog: false });
  const compacted = store.compact(logIndex(140));
  await store.close();
  const { operationCount } = disk;
  await compacted;
  await new Promise((resolve) => setImmediate(resolve));
  expect(disk.operationCount).toBe(operationCount);
  expect((await disk.list("/raft")).filter((name) => name.endsWith(".wal"))).toHaveLength(1);
});
