// @module-tag root
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { realpath, writeFile } from "node:fs/promises";
import { basename, join } from "node:path";
import { Readable } from "node:stream";
import type { Task } from "@waggle/swarm-state";
import { stagingVolumeName, storeVolumeName } from "@waggle/swarm-state/internal";
import { expect, test, vi } from "vitest";
import { StoreVolumes } from "../../../src/docker/copies/store-volumes.ts";
import type { EngineClient } from "../../../src/docker/engine/client.ts";
import { EngineError } from "../../../src/docker/engine/errors.ts";
import { createVolume } from "../../../src/docker/engine/volumes.ts";
import { STORE_LABEL } from "../../../src/docker/labels.ts";
import { recordReleasedPin, requireCurrentPin } from "../../../src/docker/volumes/released-pins.ts";
import { EngineVolumes } from "../../../src/docker/volumes/engine-volumes.ts";
import { FolderVolumes } from "../../../src/docker/volumes/folder-volumes.ts";
import { VolumeLocks } from "../../../src/docker/volumes/locks.ts";
import { setAside } from "../../../src/docker/volumes/swap.ts";
import { syncFolder } from "../../../src/docker/volumes/sync-folder.ts";
import { packFolder } from "../../../src/docker/volumes/tar.ts";
import { systemCodeOf } from "../../../src/errors.ts";
import { failEachOperation, FaultyDisk } from "../../support/disk-faults.ts";
import { collectAll, testFolder } from "../../support/folder.ts";

const moveId = "move1";
const { signal } = new AbortController();
const END = /^end$/;

/**
 * An Engine without containers, whose volumes are folders in `root`. Like the real one, it syncs
 * none of them.
 */
async function setup() {
  const root = await realpath(await testFolder());
  const volumes = new Map<string, object>();
  function answer(method: string, path: string, body?: { Name: string; DriverOpts?: object }) {
    if (path === "/volumes") return { Volumes: [...volumes.values()] };
    if (!path.startsWith("/volumes/")) return [];
    const name = body?.Name ?? basename(path);
    if (body !== undefined && !volumes.has(name)) {
      const Mountpoint = join(root, name, "_data");
      for (const folder of [join(root, name), Mountpoint]) mkdirSync(folder, { recursive: true });
      volumes.set(name, { ...body, Driver: "local", Options: body.DriverOpts, Mountpoint });
    }
    if (!volumes.has(name)) throw new EngineError(404, "no such volume");
    if (method !== "DELETE") return volumes.get(name);
    rmSync(join(root, name), { recursive: true });
    return volumes.delete(name);
  }
  const engine = {
    call: (method: string, path: string, options?: { body?: { Name: string } }) =>
      Promise.resolve().then(() => answer(method, path, options?.body)),
    stream: () => Promise.resolve(Readable.from([])),
  } as unknown as EngineClient;
  const parts = { engine, logger: { debug: vi.fn(), info: vi.fn(), warn: vi.fn() } };
  const folders = new FolderVolumes(parts, "node1", new VolumeLocks());
  let attempt = 0;
  const stage = (labels = {}) =>
    folders.stage("db", { moveId, attempt: ++attempt, labels, signal }, async (folder) => {
      await writeFile(join(folder, "rows"), "new");
      return [];
    });
  const clear = () => {
    for (const name of volumes.keys()) answer("DELETE", `/volumes/${name}`);
  };
  const createOld = async () => {
    const volume = await createVolume(engine, "db", {});
    writeFileSync(join(volume.mountpoint, "rows"), "old");
    return volume;
  };
  const rowsIn = (name: string, folder = "") => {
    const path = join(root, name, "_data", folder, "rows");
    return existsSync(path) ? readFileSync(path, "utf8") : undefined;
  };
  const swap = () => folders.files(signal).swap(moveId, { replaces: true });
  const quietly = (work: () => Promise<unknown>) => new FaultyDisk(root).run(work);
  return { ...parts, root, folders, stage, swap, clear, createOld, rowsIn, quietly };
}

test("a stage is complete only when its data are on the disk", async () => {
  const { root, stage, clear, rowsIn } = await setup();
  const complete = /^rename \S+incoming \S+complete$/;
  await failEachOperation({
    root,
    reset: clear,
    work: () => stage(),
    rules: [
      { synced: /^write /, before: complete },
      { synced: complete, before: END },
    ],
    afterSuccess: () => expect(rowsIn(stagingVolumeName(moveId), "complete/new")).toBe("new"),
  });
});

test.for(["the same labels", "other labels", "no volume"])(
  "a swap that finds %s loses no data to a fault, and happens once",
  async (found) => {
    const { root, engine, stage, swap, clear, createOld, rowsIn, quietly } = await setup();
    const old = found === "no volume" ? undefined : "old";
    const arrival = /^rename \S+\/new db\/_data$/;
    await failEachOperation({
      root,
      reset: async () => {
        clear();
        if (old !== undefined) await createOld();
        await quietly(() => stage(found === "other labels" ? { a: "b" } : {}));
      },
      // A swap that was interrupted before it moved anything is first undone, and asks for another
      // attempt.
      work: () =>
        swap().catch((error: unknown) => {
          if (systemCodeOf(error) !== "unavailable") throw error;
          return swap();
        }),
      rules: [
        { synced: /^rename \S+complete \S+swapping$/, before: /^rename .*db\/_data/ },
        { synced: /^(write|rename) db\/waggle-move/, before: arrival },
        { synced: /^(rename |mkdir db$|leave \S+\/new$)/, before: END },
      ],
      afterSuccess: async () => {
        await setAside(engine, "db", { moveId, as: "aside" });
        expect([rowsIn("db"), rowsIn(stagingVolumeName(moveId), "swapping/old")]).toEqual([
          "new",
          old,
        ]);
      },
    });
  },
);

test("no fault lets a repeated move replace the data that it has brought, or set them aside", async () => {
  const { root, engine, stage, swap, clear, createOld, rowsIn, quietly } = await setup();
  await failEachOperation({
    root,
    reset: async () => {
      clear();
      await createOld();
      writeFileSync(join(root, "db/waggle-move"), moveId);
      await quietly(stage);
    },
    work: async () => {
      await setAside(engine, "db", { moveId, as: "aside" });
      await expect(swap()).rejects.toThrow("has brought volume db before");
    },
    rules: [],
    afterSuccess: () => expect(rowsIn("db")).toBe("old"),
  });
});

test("data that are set aside are durable before their volume is deleted", async () => {
  const { root, engine, clear, createOld, rowsIn } = await setup();
  await failEachOperation({
    root,
    reset: () => {
      clear();
      return createOld();
    },
    work: () => setAside(engine, "db", { moveId, as: "aside" }),
    rules: [{ synced: /^(rename|mkdir) /, before: /^remove db$/ }],
    afterSuccess: () => expect([rowsIn("db"), rowsIn("aside")]).toEqual([undefined, "old"]),
  });
});

test("a store from before 0.12.0 survives a fault while it gets a new volume", async () => {
  const { root, engine, clear, rowsIn } = await setup();
  const name = storeVolumeName("store1");
  await failEachOperation({
    root,
    reset: async () => {
      clear();
      const { mountpoint } = await createVolume(engine, name, { [STORE_LABEL]: "standby" });
      mkdirSync(join(mountpoint, "store-1"));
      writeFileSync(join(mountpoint, "store-1/rows"), "old");
    },
    work: () => new StoreVolumes(engine).protect("store1"),
    rules: [{ synced: /^rename /, before: /^remove / }],
    afterSuccess: () => expect(rowsIn(name, "store-1")).toBe("old"),
  });
});

test("the end of a pin is durable, and no task starts while its record is unreadable", async () => {
  const { root, createOld } = await setup();
  const volume = await createOld();
  const disk = new FaultyDisk(root);
  await disk.run(() => recordReleasedPin(volume, { sinceMs: 1, to: "node2" }));
  expect(disk.trace.filter((each) => !each.startsWith("read"))).toEqual([
    "write db/waggle-left",
    "fsync db/waggle-left",
    "fsync db",
  ]);
  const task = { pins: [{ name: "db", sinceMs: 1 }] } as unknown as Task;
  await expect(
    disk.run(
      () => requireCurrentPin(volume, task),
      () => true,
    ),
  ).rejects.toThrow("cannot tell whether volume db has moved");
});

test("a copy through the Engine fails if its sync does", async () => {
  const parts = await setup();
  const volumes = new EngineVolumes(parts, "node1", new VolumeLocks(), parts.folders);
  const archive = Readable.from(await collectAll(packFolder(parts.root, signal)));
  const write = () =>
    volumes
      .access(signal)
      .write("db", archive, { moveId, attempt: 1, labels: {}, replaces: false });
  await expect(
    new FaultyDisk(parts.root).run(write, (operation) => operation === "syncfs db/_data"),
  ).rejects.toThrow("sync: ");
});

test("a node that cannot see the folder of a volume syncs all file systems", async () => {
  const { root } = await setup();
  const disk = new FaultyDisk(root);
  await disk.run(() => syncFolder(join(root, "hidden")));
  expect(disk.trace).toContain("syncfs .");
});

test("a failed clean-up is logged", async () => {
  const { root, folders, logger, stage, quietly } = await setup();
  await quietly(stage);
  await new FaultyDisk(root).run(
    () => folders.recoverStagingVolumes(),
    () => true,
  );
  expect(JSON.stringify(logger.warn.mock.calls)).toMatch(/could not clean up.*EIO/);
});
