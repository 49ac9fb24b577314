import type { Entry } from "@waggle/raft-core";
import type { RecoveryReport } from "../../src/file/index.ts";
import { describe, expect, it } from "vitest";
import { padded } from "../../src/file/segment/format.ts";
import { batchBytes, batchesBody, type RecordBody } from "../../src/file/segment/items.ts";
import { chunksOf, entriesOf, entryAt, assertEntries, metadataAt } from "../../src/testing/case.ts";
import { createFaultVfs } from "../../src/testing/index.ts";
import { randomOf } from "../../src/testing/seeded.ts";
import { endOf, forge, openOn, read, replace, segmentAt } from "./disk-image.ts";

const options = { random: randomOf(1) };

function bodyOf(entry: Entry): RecordBody {
  const batch = { entries: [entry], sync: true };
  return batchesBody([{ batch, bodyBytes: batchBytes(batch) }]);
}

/** A disk with a log whose process was killed. */
async function written(count: number) {
  const disk = createFaultVfs(options);
  const store = await openOn(disk);
  for (const entry of entriesOf(1, count)) await store.append({ entries: [entry], sync: true });
  return disk.restart(options);
}

describe("a reopened log", () => {
  it("is appended after its last record, also in a segment that was only started (etcd-io/etcd 4903)", async () => {
    for (const isBegun of [true, false]) {
      const disk = createFaultVfs(options);
      const first = await openOn(disk);
      await first.append({ entries: entriesOf(1, 9), sync: true });
      if (isBegun) await first.saveSnapshot(metadataAt(9), chunksOf(1, [9]), { truncateLog: true });
      const killed = disk.restart(options);
      const second = await openOn(killed);
      await second.append({ entries: [entryAt(10)], sync: true });
      const third = await openOn(killed.restart(options));
      assertEntries(third.initial(), entriesOf(1, 10));
      await third.close();
    }
  });

  it("ends before an incomplete last record (etcd-io/etcd 5230, bd9f1584d)", async () => {
    const path = segmentAt(1);
    const start = padded(endOf(await read(await written(2), path)));
    const whole = await read(await written(3), path);
    for (let cut = start; cut < endOf(whole); cut += 1) {
      for (const isShort of [true, false]) {
        const disk = createFaultVfs(options);
        const image = whole.slice(0, isShort ? cut : whole.byteLength).fill(0, cut);
        await replace(disk, path, image);
        const store = await openOn(disk);
        assertEntries(store.initial(), entriesOf(1, 2));
        await store.append({ entries: [entryAt(3, 2)], sync: true });
        const reopened = await openOn(disk.restart(options));
        assertEntries(reopened.initial(), [...entriesOf(1, 2), entryAt(3, 2)]);
      }
    }
  });

  it("loses no valid record when its end is repaired, in any segment (etcd-io/etcd 3e9a033cd)", async () => {
    const disk = await written(150);
    const names = (await disk.list("/raft")).filter((name) => name.endsWith(".wal"));
    const last = segmentAt(names.length);
    const bytes = await read(disk, last);
    await replace(disk, last, bytes.fill(0xaa, endOf(bytes) + 50, endOf(bytes) + 90));
    const reports: RecoveryReport[] = [];
    const onRecovery = (report: RecoveryReport) => reports.push(report);
    for (let open = 0; open < 2; open += 1) {
      const store = await openOn(disk, { onRecovery });
      assertEntries(store.initial(), entriesOf(1, 150));
      await store.close();
    }
    expect(names.length).toBeGreaterThan(2);
    expect(reports.map(({ torn }) => torn?.file)).toEqual([last, undefined]);
  });

  it("keeps the size of its last segment when the segment size changes (etcd-io/etcd 5be39d2c8)", async () => {
    const disk = await written(3);
    const before = await read(disk, segmentAt(1));
    const store = await openOn(disk, { segmentBytes: 65_536 });
    expect(await read(disk, segmentAt(1))).toEqual(before);
    await store.append({ entries: [entryAt(4)], sync: true });
    expect(await read(disk, segmentAt(1))).toHaveLength(before.byteLength);
  });
});

describe("an invalid log", () => {
  it("is refused for an entry that leaves a gap (etcd-io/etcd 19038, oss-fuzz 44433)", async () => {
    const disk = await written(3);
    await forge(disk, segmentAt(1), bodyOf(entryAt(9)));
    await expect(openOn(disk)).rejects.toMatchObject({
      code: "corrupt",
      message: expect.stringContaining("entry 9 follows entry 3") as unknown,
    });
  });

  it("is refused for an entry longer than its record (etcd-io/etcd 14127)", async () => {
    const disk = await written(3);
    const body = bodyOf(entryAt(4));
    await forge(disk, segmentAt(1), {
      byteLength: body.byteLength,
      write: (target, offset) => {
        const end = body.write(target, offset);
        target.fill(0xff, offset + 18, offset + 22);
        return end;
      },
    });
    await expect(openOn(disk)).rejects.toMatchObject({ code: "corrupt", file: segmentAt(1) });
  });

  it("is refused for a record longer than its file (etcd-io/etcd 14127)", async () => {
    const disk = await written(3);
    const bytes = await read(disk, segmentAt(1));
    // The length of the second record, behind the segment's header and the record that it begins
    // with.
    await replace(disk, segmentAt(1), bytes.fill(0xff, 96, 100));
    await expect(openOn(disk)).rejects.toMatchObject({ code: "corrupt", offset: 96 });
  });
});
