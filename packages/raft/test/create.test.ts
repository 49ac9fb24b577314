import type { RaftStore } from "@waggle/raft-storage";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { openFileStore } from "@waggle/raft-storage/file";
import { createFaultVfs } from "@waggle/raft-storage/testing";
import { expect, it } from "vitest";
import { Cluster } from "./cluster.ts";
import { randomOf } from "./random.ts";
import { text } from "./register.ts";

setFlagsFromString("--expose-gc");
const collectGarbage = runInNewContext("gc") as () => void;

/** The last entry that was read at open: its index, and whether its bytes are still in memory. */
function lastRead(store: RaftStore): { readonly index: number; readonly isHeld: () => boolean } {
  const { index, data } = store.initial().entries.at(-1)!;
  const bytes = new WeakRef(data.buffer);
  const isHeld = (): boolean => {
    collectGarbage();
    return bytes.deref() !== undefined;
  };
  return { index, isHeld };
}

async function write(cluster: Cluster): Promise<void> {
  const { node } = await cluster.elect();
  for (let at = 0; at < 10; at += 1) await cluster.finish(node.propose(text(`line ${at}`)));
}

it("releases the log that it read at its start after a compaction", async () => {
  const vfs = createFaultVfs({ random: randomOf(1) });
  const open = () => openFileStore({ directory: "/raft", segmentBytes: 65_536, vfs });
  {
    await using first = await Cluster.start([1], { storage: await open() });
    await write(first);
  }
  const storage = await open();
  const { index, isHeld } = lastRead(storage);
  expect(isHeld()).toBe(true);
  await using second = new Cluster();
  const snapshots = { intervalEntries: 5, trailingEntries: 0 };
  const { node } = await second.add(1, { storage, snapshots });
  await write(second);
  await second.until(() => node.status().core.firstIndex > index);
  await expect.poll(isHeld).toBe(false);
});
