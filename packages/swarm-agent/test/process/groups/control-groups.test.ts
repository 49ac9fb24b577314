import { mkdir, readFile, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { createControlGroups, ranOutOfMemory } from "../../../src/process/groups/control-groups.ts";
import type { ControlGroups } from "../../../src/process/groups/control-groups.ts";
import { testFolder } from "../../support/folder.ts";

const unlimited = { memoryBytes: 0, nanoCpus: 0 };
const limits = { memoryBytes: 16 * 1024 * 1024, nanoCpus: 50_000_000, pids: 7 };

/** A tree of control groups as plain files. */
async function setup(
  version: 1 | 2,
  files: Readonly<Record<string, string>>,
): Promise<{ root: string; groups: ControlGroups; read: (path: string) => Promise<string> }> {
  const root = await testFolder();
  for (const [path, text] of Object.entries(files)) {
    await mkdir(dirname(join(root, path)), { recursive: true });
    await writeFile(join(root, path), text);
  }
  const mounts =
    version === 2
      ? `9 1 0:1 / ${root} rw - cgroup2 cgroup2 rw\n`
      : `8 1 0:1 / ${root}/memory rw shared:1 - cgroup cgroup rw,memory\n` +
        `9 1 0:2 /docker/x ${root}/cpu rw - cgroup cgroup rw,cpu,cpuacct\n`;
  const own =
    version === 2 ? "0::/system/node\n" : "4:memory:/system/node\n3:cpu,cpuacct:/docker/x/node\n";
  await writeFile(join(root, "mounts"), mounts);
  await writeFile(join(root, "own"), own);
  const groups = createControlGroups({
    mounts: join(root, "mounts"),
    ownGroups: join(root, "own"),
  });
  return { root, groups, read: (path) => readFile(join(root, path), "utf8") };
}

const all = { "cgroup.controllers": "cpu memory pids", "cgroup.subtree_control": "memory" };
const filesAt = (folder: string, procs: string): Record<string, string> =>
  Object.fromEntries(
    Object.entries({ ...all, "cgroup.procs": procs, "cgroup.type": "domain" }).map(
      ([name, text]) => [`${folder}${name}`, text],
    ),
  );

test("version 2: tasks get groups next to that of the node, which has processes", async () => {
  const { root, groups, read } = await setup(2, {
    ...filesAt("", "1\n"),
    ...filesAt("system/", ""),
    ...filesAt("system/node/", "5\n"),
  });
  expect(await groups.resources()).toEqual(["memory", "cpu", "pids"]);
  expect(await groups.groupsFor("task1", limits)).toEqual([join(root, "system/waggle/task1")]);
  await groups.create("task1", limits);
  expect(await read("system/cgroup.subtree_control")).toBe("+memory +cpu +pids");
  expect(await read("system/waggle/cgroup.subtree_control")).toBe("+memory +cpu +pids");
  expect(await read("system/waggle/task1/memory.max")).toBe("16777216");
  expect(await read("system/waggle/task1/cpu.max")).toBe("5000 100000");
  expect(await read("system/waggle/task1/pids.max")).toBe("7");
});

test("version 2: tasks get groups in the unit that systemd delegates, and its slice is not written", async () => {
  const unit = "system/waggle-tasks.service/";
  const { root, groups, read } = await setup(2, {
    ...filesAt("system/", ""),
    ...filesAt("system/node/", "5\n"),
    ...filesAt(unit, "6\n"),
  });
  expect(await groups.groupsFor("task1", limits)).toEqual([join(root, unit, "waggle/task1")]);
  await groups.create("task1", limits);
  expect(await read(`${unit}init/cgroup.procs`)).toBe("6");
  expect(await read(`${unit}cgroup.subtree_control`)).toBe("+memory +cpu +pids");
  expect(await read(`${unit}waggle/task1/memory.max`)).toBe("16777216");
  expect(await read("system/cgroup.subtree_control")).toBe("memory");
});

test("version 2: a node in a container, whose only group has processes, cannot limit tasks", async () => {
  const { groups } = await setup(2, filesAt("", "1\n"));
  expect(await groups.resources()).toEqual([]);
  expect(await groups.groupsFor("task1", unlimited)).toEqual([]);
  await expect(groups.groupsFor("task1", limits)).rejects.toMatchObject({
    code: "platform-unsupported",
    message: expect.stringContaining("cannot limit the memory of processes") as string,
  });
});

test("version 1: tasks get a group below that of the node in each tree", async () => {
  const { root, groups, read } = await setup(1, {
    "memory/system/node/cgroup.procs": "5\n",
    "cpu/node/cgroup.procs": "5\n",
  });
  expect(await groups.resources()).toEqual(["memory", "cpu"]);
  const both = { ...limits, pids: 0 };
  expect(await groups.groupsFor("task1", both)).toEqual([
    join(root, "memory/system/node/waggle/task1"),
    join(root, "cpu/node/waggle/task1"),
  ]);
  expect(await groups.groupsFor("task1", { ...unlimited, nanoCpus: 1 })).toEqual([
    join(root, "cpu/node/waggle/task1"),
  ]);
  await expect(groups.groupsFor("task1", limits)).rejects.toThrow("cannot limit the pids");
  await groups.create("task1", both);
  expect(await read("memory/system/node/waggle/task1/memory.limit_in_bytes")).toBe("16777216");
  expect(await read("cpu/node/waggle/task1/cpu.cfs_quota_us")).toBe("5000");
});

test("a task ran out of memory if the kernel ended one of its processes", async () => {
  const { root } = await setup(2, {
    "a/memory.events": "low 0\noom 3\noom_kill 0\n",
    "b/memory.events": "low 0\noom 3\noom_kill 1\n",
    "c/memory.oom_control": "oom_kill_disable 0\nunder_oom 0\noom_kill 2\n",
  });
  const at = (...names: string[]): string[] => names.map((name) => join(root, name));
  expect(await ranOutOfMemory(at("a", "gone"))).toBe(false);
  expect(await ranOutOfMemory(at("a", "b"))).toBe(true);
  expect(await ranOutOfMemory(at("c"))).toBe(true);
});
