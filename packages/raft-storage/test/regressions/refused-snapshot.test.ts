import { expect, it } from "vitest";
import {
  chunksOf,
  entriesOf,
  assertEntries,
  metadataAt,
  assertRejects,
} from "../../src/testing/case.ts";
import { createFaultVfs, type VfsFault, type VfsOperation } from "../../src/testing/index.ts";
import { randomOf } from "../../src/testing/seeded.ts";
import { openOn } from "./disk-image.ts";

it("the store opens after a crash when the disk was too full for a snapshot's record", async () => {
  for (let seed = 1; seed <= 20; seed += 1) {
    let isFull = false;
    const fault = (operation: VfsOperation, path: string): VfsFault | undefined =>
      isFull && operation === "write" && !path.includes("snapshot") ? "ENOSPC" : undefined;
    const disk = createFaultVfs({ random: randomOf(seed), fault });
    const store = await openOn(disk);
    await store.append({ entries: entriesOf(1, 9), sync: true });
    isFull = true;
    const saved = store.saveSnapshot(metadataAt(9), chunksOf(1, [10]), { truncateLog: false });
    await assertRejects("disk-full", saved);
    const next = await openOn(disk.restart({ random: randomOf(seed) }));
    assertEntries(next.initial(), entriesOf(1, 9));
    expect(next.initial().snapshot).toBeUndefined();
  }
});
