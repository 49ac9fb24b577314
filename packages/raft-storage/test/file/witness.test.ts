import { cp, readdir, rename, rm, truncate, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { logIndex, nodeId, term } from "@waggle/raft-core";
import { describe, expect, it } from "vitest";
import { openFileStore, type Vfs } from "../../src/file/index.ts";
import { chunksOf, entriesOf, entryAt, assertEntries, metadataAt } from "../../src/testing/case.ts";
import { createFaultVfs } from "../../src/testing/index.ts";
import { randomOf } from "../../src/testing/seeded.ts";
import { withDirectory } from "../directory.ts";
import { read, replace, segmentAt } from "../regressions/disk-image.ts";

const LOST = { code: "log-lost" };
const VOTE = { term: term(2), vote: nodeId(3), commit: logIndex(0) };

function placeIn(parent: string) {
  const [directory, witnessFile] = [join(parent, "raft"), join(parent, "witness")];
  return { directory, witnessFile, segmentBytes: 4_096, idleMarkMs: 0 };
}

async function append(parent: string, first: number, last: number): Promise<void> {
  const store = await openFileStore(placeIn(parent));
  for (const entry of entriesOf(first, last)) await store.append({ entries: [entry], sync: true });
  await store.close();
}

async function newestSegment(directory: string): Promise<string> {
  return join(directory, (await readdir(directory)).sort().at(-1)!);
}

const losses: Record<string, (directory: string) => Promise<void>> = {
  "was deleted": (directory) => rm(directory, { recursive: true }),
  "was emptied": async (directory) => {
    for (const name of await readdir(directory)) await rm(join(directory, name));
  },
  "lacks its newest segment": async (directory) => rm(await newestSegment(directory)),
  "has a truncated last segment": async (directory) =>
    truncate(await newestSegment(directory), 120),
  "is an older copy": async (directory) => {
    await rm(directory, { recursive: true });
    await cp(`${directory}-old`, directory, { recursive: true });
  },
};

describe("a store with a witness", () => {
  it.each(Object.keys(losses))("refuses a log that %s, until the complete one is back", (loss) =>
    withDirectory(async (parent) => {
      const place = placeIn(parent);
      const { directory } = place;
      await append(parent, 1, 100);
      await cp(directory, `${directory}-old`, { recursive: true });
      await append(parent, 101, 101);
      await cp(directory, `${directory}-complete`, { recursive: true });
      await losses[loss]!(directory);
      const names = await readdir(parent, { recursive: true });
      await expect(openFileStore(place)).rejects.toMatchObject(LOST);
      await expect(openFileStore(place)).rejects.toMatchObject(LOST);
      expect(await readdir(parent, { recursive: true })).toEqual(names);

      await rm(directory, { recursive: true, force: true });
      await rename(`${directory}-complete`, directory);
      const store = await openFileStore(place);
      assertEntries(store.initial(), entriesOf(1, 101));
      await store.close();
    }),
  );

  it("opens a log that was written without a witness, or whose witness is invalid", () =>
    withDirectory(async (parent) => {
      const { witnessFile, ...without } = placeIn(parent);
      await append(parent, 1, 3);
      const store = await openFileStore(without);
      await store.append({ entries: entriesOf(4, 200), sync: true });
      await store.close();
      await append(parent, 201, 201);
      await writeFile(witnessFile, Buffer.alloc(20, 1));
      await append(parent, 202, 202);
    }));

  it("notices a lost vote after a power loss, and a lost entry after a kill", async () => {
    for (const lost of ["vote", "entry"]) {
      const options = { random: randomOf(1) };
      const disk = createFaultVfs(options);
      const store = await openFileStore({ ...placeIn("/"), vfs: disk });
      const before = await read(disk, segmentAt(1));
      const batch = lost === "vote" ? { hardState: VOTE, entries: [] } : { entries: [entryAt(1)] };
      await store.append({ ...batch, sync: true });
      if (lost === "entry") await new Promise((resolve) => setImmediate(resolve));
      const vfs = lost === "vote" ? disk.reboot(options) : disk.restart(options);
      await replace(vfs, segmentAt(1), before);
      await expect(openFileStore({ ...placeIn("/"), vfs })).rejects.toMatchObject(LOST);
    }
  });

  it("does not report a lost log after a power loss at any step", async () => {
    const work = async (vfs: Vfs): Promise<void> => {
      const store = await openFileStore({ ...placeIn("/"), vfs });
      await store.append({ hardState: VOTE, entries: entriesOf(1, 60), sync: true });
      await store.append({ entries: entriesOf(61, 62), sync: false });
      await store.append({ entries: entriesOf(63, 200), sync: true });
      await store.saveSnapshot(metadataAt(100), chunksOf(1, [9]), { truncateLog: false });
      await store.compact(logIndex(100));
      await store.saveSnapshot(metadataAt(300), chunksOf(1, [9]), { truncateLog: true });
      await store.close();
    };
    const whole = createFaultVfs({ random: randomOf(1) });
    await work(whole);
    for (let step = 1; step <= whole.operationCount; step += 1) {
      const options = { random: randomOf(step), names: "any" } as const;
      const disk = createFaultVfs({
        ...options,
        fault: (_, __, at) => (at === step ? "crash" : undefined),
      });
      await work(disk).catch(() => undefined);
      const store = await openFileStore({ ...placeIn("/"), vfs: disk.reboot(options) });
      await store.close();
    }
  });
});

it("does not create a log that must exist", () =>
  withDirectory(async (parent) => {
    const directory = join(parent, "raft");
    await expect(openFileStore({ directory, mustExist: true })).rejects.toMatchObject(LOST);
    expect(await readdir(parent)).toEqual([]);
    await (await openFileStore({ directory })).close();
    await (await openFileStore({ directory, mustExist: true })).close();
  }));
