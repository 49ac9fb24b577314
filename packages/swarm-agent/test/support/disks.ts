import { mkdir, realpath, rm, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { KnownDisks } from "../../src/disks/known-disks.ts";
import type { DiskProbe } from "../../src/disks/locate.ts";
import { silentLogger } from "../../src/events.ts";
import type { Mount } from "../../src/system/mount-table.ts";
import { createManualClock } from "./clock.ts";
import { testFolder } from "./folder.ts";

type Disk = Partial<Pick<Mount, "type" | "device" | "root">> & { readonly birth?: string };

/**
 * A machine with real folders and an invented table of mounts. Paths are relative to a folder of
 * the test.
 */
export async function setupDisks() {
  const top = await realpath(await testFolder());
  const at = (path: string): string => join(top, path);
  const disks = new Map<string, Disk>([["/", { device: "8:1" }]]);
  const parentOf = (directory: string): string =>
    disks.has(dirname(directory)) ? dirname(directory) : parentOf(dirname(directory));
  const machine: DiskProbe = {
    mounts: () =>
      Promise.resolve(
        [...disks].map(([directory, { type = "ext4", device = "8:17", root = "/" }]) => {
          return {
            id: directory,
            parentId: parentOf(directory),
            directory,
            type,
            device,
            root,
            options: [],
          };
        }),
      ),
    readBirthTime: (folder) => Promise.resolve(disks.get(folder)?.birth ?? "first"),
  };
  const clock = createManualClock();
  /** Each call stands for a new start of the node. */
  const start = (): KnownDisks =>
    new KnownDisks({ directory: at("agent"), clock, logger: silentLogger, machine });
  const empty = async (path: string): Promise<void> => {
    await rm(at(path), { recursive: true, force: true });
    await mkdir(at(path), { recursive: true });
  };
  return {
    at,
    clock,
    start,
    empty,
    check: (path: string, mayBeEmpty?: boolean) =>
      start().findMissing([{ name: at(path), path: at(path), mayBeEmpty }]),
    mount: async (path: string, disk: Disk = {}): Promise<void> => {
      disks.set(at(path), disk);
      await empty(path);
    },
    unmount: async (path: string): Promise<void> => {
      disks.delete(at(path));
      await empty(path);
    },
    fill: async (path: string): Promise<void> => {
      await mkdir(at(path), { recursive: true });
      await writeFile(join(at(path), "rows"), "orders");
    },
  };
}
