import { Readable } from "node:stream";
import { runInNewContext } from "node:vm";
import { describe, expect, it } from "vitest";
import type { RaftStore } from "../../src/index.ts";
import { createMemoryStore } from "../../src/memory/index.ts";
import { chunksOf, entriesOf, metadataAt, assertRejects } from "../../src/testing/case.ts";
import { createFaultVfs } from "../../src/testing/index.ts";
import { randomOf } from "../../src/testing/seeded.ts";
import { openOn } from "./disk-image.ts";

const stores: [string, () => Promise<RaftStore>][] = [
  ["file", () => openOn(createFaultVfs({ random: randomOf(1) }))],
  ["memory", () => Promise.resolve(createMemoryStore())],
];

const wrongChunks: [string, unknown][] = [
  ["a string", "12"],
  ["a number", 12],
  ["an object", { total: 12 }],
  ["an ArrayBuffer", new ArrayBuffer(2)],
  ["a Uint16Array", new Uint16Array([1_000])],
];

async function describeSnapshot(store: RaftStore) {
  const reader = await store.openSnapshot();
  await reader?.close();
  return { index: reader?.metadata.index, byteLength: reader?.byteLength };
}

describe.each(stores)("the %s store", (_name, open) => {
  it.each(wrongChunks)("refuses %s as a chunk, and keeps its snapshot", async (_what, chunk) => {
    const store = await open();
    await store.append({ entries: entriesOf(1, 9), sync: true });
    await store.saveSnapshot(metadataAt(2), chunksOf(5, [3]), { truncateLog: false });
    for (const truncateLog of [false, true]) {
      const chunks = Readable.from([new Uint8Array(1), chunk]);
      await assertRejects(
        "snapshot-source",
        store.saveSnapshot(metadataAt(9), chunks, { truncateLog }),
      );
    }
    const stage = await store.stageSnapshot(metadataAt(9), "leader");
    await assertRejects("invalid-argument", stage.write(chunk as Uint8Array));
    expect(await describeSnapshot(store)).toEqual({ index: 2, byteLength: 3 });
    await store.append({ entries: entriesOf(10, 10), sync: true });
    await store.close();
  });

  it("accepts Buffers, and the bytes of another realm", async () => {
    const store = await open();
    const chunks = Readable.from([Buffer.from("12"), runInNewContext("new Uint8Array(3)")]);
    await store.saveSnapshot(metadataAt(9), chunks, { truncateLog: true });
    expect(await describeSnapshot(store)).toEqual({ index: 9, byteLength: 5 });
    await store.close();
  });
});
