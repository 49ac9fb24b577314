import { expect, it } from "vitest";
import { recover } from "../../../src/file/recovery.ts";
import { padded } from "../../../src/file/segment/format.ts";
import { entriesOf, assertEntries } from "../../../src/testing/case.ts";
import { createFaultVfs } from "../../../src/testing/index.ts";
import { randomOf } from "../../../src/testing/seeded.ts";
import { endOf, openOn, read, replace, segmentAt } from "../../regressions/disk-image.ts";
import { methodsOf } from "../../vfs.ts";

it("reports no damage when the writer repeatedly overtakes the reader", async () => {
  const disk = createFaultVfs({ random: randomOf(1) });
  const path = segmentAt(1);
  const store = await openOn(disk);
  const ends: number[] = [];
  for (const entry of entriesOf(1, 9)) {
    await store.append({ entries: [entry], sync: true });
    ends.push(padded(endOf(await read(disk, path))));
  }
  await store.close();
  const whole = await read(disk, path);
  // The reader passes the place of a record before it is written, and finds later ones behind it.
  const overtaken = (at: number) => whole.slice().fill(0, ends[at], ends[at + 1]);
  // The first read is that of the header.
  const images = [whole, overtaken(1), overtaken(3), overtaken(5)];
  const vfs = methodsOf(disk);
  const open: typeof vfs.open = async (name, mode) => {
    await replace(disk, path, images.shift() ?? whole);
    return vfs.open(name, mode);
  };
  const { state } = await recover({ vfs: { ...vfs, open }, directory: "/raft" });
  assertEntries(state, entriesOf(1, 9));
  expect(images).toEqual([]);
});
