import { readdirSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { encodeWireRecords, decodeWireRecords } from "../../../src/docker/copies/records.ts";
import {
  receiveStore,
  recordsOfStore,
  type StoreRecord,
} from "../../../src/docker/copies/store-transfer.ts";
import { openCopies } from "../../support/copies.ts";
import { FaultyDisk } from "../../support/disk-faults.ts";
import { findUnsynced } from "../../support/sync-order.ts";

type Edit = (record: StoreRecord) => StoreRecord | Promise<StoreRecord>;

/** A store with three points. `transfer` lets a test change each record on its way. */
async function openStore() {
  const copies = await openCopies();
  const states: string[] = [];
  for (const name of ["one", "two", "three"]) {
    copies.sh(`echo ${name} >> a/log; : > b/${name}; truncate -s 2M b/sparse`);
    await copies.copy({ keepMs: 3_600_000, name });
    states.push(copies.describe());
  }
  const moved = join(copies.root, "moved");
  async function* edited(edit: Edit): AsyncGenerator<StoreRecord> {
    for await (const record of recordsOfStore(copies.store, () => undefined)) {
      yield await edit(record);
    }
  }
  const transfer = (edit: Edit = (record) => record) =>
    receiveStore(moved, decodeWireRecords(encodeWireRecords(edited(edit))), () => undefined);
  const leftovers = () => readdirSync(copies.root).filter((name) => name.startsWith("moved"));
  return { ...copies, states, moved, transfer, leftovers };
}

describe("the transfer of a store", { tags: ["root"] }, () => {
  test("keeps the header and the data of each point", async () => {
    const { transfer, moved, points, restored, inspect, states } = await openStore();
    await transfer();
    const original = (await inspect())!;
    const summary = { ...original.summary, isPartial: undefined, sameAs: undefined };
    expect(await points(moved)).toEqual(await points());
    expect(await inspect(moved)).toEqual({ ...original, summary });
    for (const [at, { id }] of (await points()).entries()) {
      expect(await restored(id, moved)).toBe(states[at]);
    }
  });

  test("syncs its files before they count, and their name before it answers", async () => {
    const { transfer, root } = await openStore();
    const disk = new FaultyDisk(root);
    await disk.run(transfer);
    const commit = /^rename moved-arriving moved$/;
    const rules = [
      { synced: /moved-arriving\//, before: commit },
      { synced: commit, before: /^end/ },
    ];
    expect(disk.trace).toContainEqual(expect.stringMatching(commit));
    expect(findUnsynced([...disk.trace, "end"], rules)).toEqual([]);
  });

  test("creates nothing from records that are wrong, or do not fit on the disk", async () => {
    const { transfer, leftovers } = await openStore();
    const faults: [StoreRecord["type"], object, string][] = [
      ["blocks", { data: Buffer.from("other") }, "differs from the original"],
      ["count", { type: "busy" }, "incomplete"],
      ["name", { path: "data/../../moved-out" }, "has no file"],
      ["size", { bytes: 1e18 }, "disk is full"],
    ];
    for (const [type, change, message] of faults) {
      const edit: Edit = (record) => (record.type === type ? { ...record, ...change } : record);
      await expect(transfer(edit)).rejects.toThrow(message);
      expect(leftovers()).toEqual([]);
    }
  });

  test("fails if a copy arrives meanwhile, or if the points cannot be listed", async () => {
    const { transfer, leftovers, copy, sh } = await openStore();
    const copyMeanwhile: Edit = async (record) => {
      if (record.type === "size") await copy({ keepMs: 3_600_000 });
      return record;
    };
    await expect(transfer(copyMeanwhile)).rejects.toThrow("changed while it was sent");
    sh("rm -r store/points; ln -s points store/points");
    await expect(transfer()).rejects.toThrow("ELOOP");
    expect(leftovers()).toEqual([]);
  });
});
