import { expect, it } from "vitest";
import { openFileStore } from "../../src/file/index.ts";
import { createFaultVfs, type FaultVfs, type VfsFault } from "../../src/testing/index.ts";

const open = (vfs: FaultVfs) =>
  openFileStore({ directory: "/raft", vfs, segmentBytes: 16_384, idleMarkMs: 0 });

it.each([0, 0.99])("has the old or the new metadata after each power cut (%d)", async (chance) => {
  const disk = { random: () => chance, names: "any" } as const;
  for (let step = 1, isConfirmed = false; !isConfirmed; step += 1) {
    let crashAt = Infinity;
    const vfs = createFaultVfs({
      ...disk,
      fault: (_operation, _path, count) => (count === crashAt ? "crash" : undefined),
    });
    const store = await open(vfs);
    await store.writeMetadata!(Uint8Array.of(1));
    crashAt = vfs.operationCount + step;
    isConfirmed = await store.writeMetadata!(Uint8Array.of(2)).then(
      () => true,
      () => false,
    );
    const found = await (await open(vfs.reboot(disk))).readMetadata!();
    expect(isConfirmed ? ["2"] : ["1", "2"]).toContain(found?.join());
  }
});

it("keeps the metadata on a full disk, refuses too much, and reports damage", async () => {
  let fault: VfsFault | undefined;
  const vfs = createFaultVfs({
    random: () => 0.5,
    fault: (operation) => (operation === "write" ? fault : undefined),
  });
  const store = await open(vfs);
  await store.writeMetadata!(Uint8Array.of(1));
  fault = "ENOSPC";
  await expect(store.writeMetadata!(Uint8Array.of(2))).rejects.toMatchObject({ code: "disk-full" });
  fault = undefined;
  await expect(store.writeMetadata!(new Uint8Array(2 ** 21))).rejects.toMatchObject({
    code: "too-large",
  });
  expect(await store.readMetadata!()).toEqual(Uint8Array.of(1));
  vfs.corrupt("/raft/METADATA", 0);
  await expect(store.readMetadata!()).rejects.toMatchObject({
    code: "corrupt",
    file: "/raft/METADATA",
  });
  await store.close();
});
