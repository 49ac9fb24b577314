import { randomBytes } from "node:crypto";
import { mkdir, realpath, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { Task } from "@waggle/swarm-state";
import { expect, test } from "vitest";
import { RECORDS_FOLDER } from "../../src/disks/known-disks.ts";
import type { EngineClient } from "../../src/docker/engine/client.ts";
import { COUNT_WAIT_MS, DISK_SPACE_TIMEOUT_MS } from "../../src/limits.ts";
import { createDiskMeter } from "../../src/space/disk-meter.ts";
import { EngineFolders } from "../../src/space/engine-folders.ts";
import { readDiskSpace } from "../../src/system/disk-space.ts";
import { DiskUsageScanner } from "../../src/space/usage-scanner.ts";
import { type Mount, parseMounts } from "../../src/system/mount-table.ts";
import { createManualClock } from "../support/clock.ts";
import { testFolder } from "../support/folder.ts";

const diskSpace = { totalBytes: 9, freeBytes: 1, totalInodes: 0, freeInodes: 0 };
const never = () => new Promise<never>(() => undefined);

function mount(directory: string, more: Partial<Mount> = {}): Mount {
  return {
    id: directory,
    parentId: "/",
    device: directory,
    root: "/",
    directory,
    type: "ext4",
    options: [],
    ...more,
  };
}

/**
 * A meter with an invented table of mounts, and a task that mounts these paths. Remote disks hang,
 * and a type such as `EIO` fails.
 */
function setup(top: string, table: Mount[], paths: string[]) {
  const clock = createManualClock();
  const asked: string[] = [];
  const mounts = paths.map((source) => ({
    type: source.startsWith("/") ? "bind" : "volume",
    source,
    readOnly: source.endsWith("read"),
  }));
  const meter = createDiskMeter({
    directories: { docker: top, process: top },
    ownUses: () => Promise.resolve([]),
    engineSocket: () => undefined,
    tasks: () => [{ spec: { container: { image: "postgres", mounts } } } as unknown as Task],
    node: { hostname: "h1", os: "linux", architecture: "x86_64" },
    clock,
    machine: {
      mounts: () => Promise.resolve([mount("/"), ...table]),
      readDiskSpace: (path, type) => {
        asked.push(path);
        if (type?.startsWith("E")) {
          return Promise.reject(Object.assign(new Error(type), { code: type }));
        }
        return type === "nfs4" ? never() : Promise.resolve({ ...diskSpace, freeBytesForRoot: 1 });
      },
    },
  });
  return { meter, clock, asked };
}

test("finds each disk to which a task may write once, also behind a link or below the path", async () => {
  const top = await realpath(await testFolder());
  await symlink("/linked/db", join(top, "link"));
  const table = [
    ...["/linked", "/data/wal", "/read", "/unused"].map((path) => mount(path)),
    mount("/again", { device: "/linked", root: "/part" }),
    mount("/data/cd", { options: ["ro"], isReadOnly: true }),
  ];
  const { meter } = setup(top, table, ["/again", join(top, "link"), "/data", "/read"]);
  expect((await meter.disks()).map(({ mountPoint }) => mountPoint)).toEqual([
    "/",
    "/linked",
    "/data/wal",
  ]);
});

/** A mount with the options of the mount and of its file system, as the kernel lists them. */
function listed(directory: string, own: string, shared: string, type = "ext4"): readonly Mount[] {
  return parseMounts(
    `${directory} / ${directory} / ${directory} ${own},relatime - ${type} /dev/sdb ${shared}`,
  );
}

async function readOnlyDisks({ meter }: ReturnType<typeof setup>) {
  return (await meter.disks()).filter((disk) => disk.isReadOnly).map((disk) => disk.mountPoint);
}

test.each([
  ["ro", "ro"],
  ["ro", "rw"],
  ["rw", "ro"],
  ["rw", "rw,errors=remount-ro,emergency_ro"],
])(
  "a mount with %s of a file system with %s is read-only, unless tasks only read it",
  async (own, shared) => {
    const table = ["/state", "/data", "/read"].flatMap((path) => listed(path, own, shared));
    expect(await setup("/state", table, ["/data/db", "/read"]).meter.disks()).toEqual([
      { mountPoint: "/state", room: diskSpace, isReadOnly: true },
      { mountPoint: "/data", room: diskSpace, isReadOnly: true },
    ]);
  },
);

test("a mount below a task's path is a problem if it has turned read-only, and not if it always was", async () => {
  const table = [
    ...listed("/data/wal", "rw", "rw,errors=remount-ro"),
    ...listed("/data/failed", "rw", "ro"),
    ...listed("/data/snapshot", "ro", "rw"),
    ...listed("/data/image", "rw", "ro", "squashfs"),
  ];
  const node = setup("/state", table, ["/data"]);
  expect(await readOnlyDisks(node)).toEqual(["/data/failed"]);
  table.splice(0, 1, ...listed("/data/wal", "ro", "ro"));
  await node.meter.disks();
  expect(await readOnlyDisks(node)).toEqual(["/data/wal", "/data/failed"]);
});

test("a writable mount of a folder on itself counts, and not the read-only one under it", async () => {
  const inner = mount("/data/db", { parentId: "/data", device: "/data", root: "/db" });
  const table = [...listed("/data", "ro", "rw"), inner];
  expect(await readOnlyDisks(setup("/state", table, ["/data/db"]))).toEqual([]);
});

test("the read-only disk of a volume is a problem if a task writes to the volume", async () => {
  const top = await testFolder();
  await mkdir(join(top, RECORDS_FOLDER));
  const places = { db: { mountPoint: "/db" }, read: { mountPoint: "/read" } };
  await writeFile(join(top, RECORDS_FOLDER, "disks.json"), JSON.stringify({ places }));
  const table = ["/db", "/read"].flatMap((path) => listed(path, "ro", "ro"));
  expect(await readOnlyDisks(setup(top, table, ["db", "read"]))).toEqual(["/db"]);
});

test("a disk that reports an error stays in the list, unlike one that this process cannot see", async () => {
  const table = [mount("/broken", { type: "EIO" }), mount("/hidden", { type: "EACCES" })];
  const { meter } = setup("/state", table, ["/broken", "/hidden"]);
  expect(await meter.disks()).toEqual([
    { mountPoint: "/", room: diskSpace },
    { mountPoint: "/broken" },
  ]);
});

test("a disk that hangs gets one question, and hides no other", async () => {
  const { meter, clock, asked } = setup(
    await testFolder(),
    [mount("/nas", { type: "nfs4" })],
    ["/nas"],
  );
  for (const questions of [2, 3]) {
    const disks = meter.disks();
    await expect.poll(() => asked).toHaveLength(questions);
    await clock.advance(DISK_SPACE_TIMEOUT_MS);
    expect(await disks).toEqual([{ mountPoint: "/", room: diskSpace }, { mountPoint: "/nas" }]);
  }
});

test.runIf(process.platform === "linux")("a child process reads the same figures", async () => {
  expect((await readDiskSpace("/dev", "nfs4")).totalBytes).toBe(
    (await readDiskSpace("/dev", "tmpfs")).totalBytes,
  );
  await expect(readDiskSpace("/no/such/folder", "nfs4")).rejects.toThrow("no disk statistics");
});

test("finds the store of containerd by a container, and remembers it", async () => {
  const engine = {
    call: () => Promise.resolve({ DockerRootDir: "/docker" }),
  } as unknown as EngineClient;
  const options = ["upperdir=/store/io.containerd.snapshotter.v1.overlayfs/snapshots/4/fs"];
  const mounts = [
    mount("/docker/rootfs/overlayfs/a", { options }),
    mount("/docker/volumes/db/_data"),
  ];
  const folders = new EngineFolders(createManualClock());
  await folders.refresh(engine, mounts);
  await folders.refresh(engine, []);
  expect(folders.all(mounts, new Set()).map(({ path }) => path)).toEqual([
    "/docker",
    "/store",
    "/docker/volumes",
    "/docker/volumes/db/_data",
  ]);
});

test("adds up folders, visits no remote one, and answers although a list hangs or fails", async () => {
  const top = await testFolder();
  for (const name of ["a", "b"]) {
    await mkdir(join(top, name));
    await writeFile(join(top, name, "log"), randomBytes(1e6));
  }
  const clock = createManualClock();
  const counter = new DiskUsageScanner(clock, {
    mounts: () => Promise.resolve([mount("/"), mount("/nas", { type: "nfs4" })]),
  });
  const logs = ["a", "b", "gone"].map((name) => ({ kind: "logs", path: join(top, name) }));
  const { uses, warnings } = await counter.count([
    () => Promise.resolve([...logs, { kind: "path", path: "/nas" }]),
    () => Promise.reject(new Error("no Engine")),
  ]);
  expect(uses.map(({ bytes }) => bytes && Math.round(bytes / 1e6))).toEqual([undefined, 2]);
  expect(warnings).toEqual(["some sizes are missing: no Engine"]);

  const late = counter.count([never]);
  await clock.advance(COUNT_WAIT_MS);
  expect(await late).toEqual({ uses, warnings: [expect.stringContaining("still counting")] });
});
