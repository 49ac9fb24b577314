import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import fs from "node:fs";
import { mkdir, readFile, rmdir, writeFile } from "node:fs/promises";
import { syncBuiltinESMExports } from "node:module";
import { join } from "node:path";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { watchExit } from "../../src/docker/processes/exit-watch.ts";
import { readMounts } from "../../src/system/mount-table.ts";

const root = readMounts().find(({ type }) => type === "cgroup2")?.directory;

/** Watches a process in a control group, as the Engine would start it. It ends with its input. */
async function watchProcess({ isInit = true } = {}) {
  const containerId = `waggle-test-${randomUUID()}`;
  const group = join(root!, containerId);
  await mkdir(group);
  const child = spawn("unshare", [...(isInit ? ["--pid"] : []), "--fork", "cat"]);
  const closed = once(child, "close");
  onTestFinished(async () => {
    child.stdin.end();
    await closed;
    await vi.waitFor(() => rmdir(group));
  });
  child.stdin.write("\n");
  await once(child.stdout, "data");
  const pid = Number(await readFile(`/proc/${child.pid}/task/${child.pid}/children`, "utf8"));
  await writeFile(join(group, "cgroup.procs"), String(pid));
  const polled = new Set<number>();
  const poll = { watch: () => (polled.add(pid), () => void polled.delete(pid)) };
  const onExit = vi.fn();
  onTestFinished(watchExit({ containerId, pid }, poll, onExit));
  return { child, group, onExit, pid, polled };
}

describe.skipIf(root === undefined)("with control groups of version 2", { tags: ["hosts"] }, () => {
  test("an exit is noticed without polling, and a pause is no exit", async () => {
    const { child, group, onExit, polled } = await watchProcess();
    await expect.poll(() => polled.size).toBe(0);
    for (const value of ["1", "0"]) {
      await writeFile(join(group, "cgroup.freeze"), value);
      const events = () => readFile(join(group, "cgroup.events"), "utf8");
      await expect.poll(events).toContain(`frozen ${value}`);
    }
    expect(onExit).not.toHaveBeenCalled();
    child.stdin.end();
    await expect.poll(() => onExit).toHaveBeenCalledOnce();
    expect(polled.size).toBe(0);
  });

  test("a process that leaves its group is polled", async () => {
    const { onExit, pid, polled } = await watchProcess();
    await expect.poll(() => polled.size).toBe(0);
    await writeFile(join(root!, "cgroup.procs"), String(pid));
    await expect.poll(() => polled.size).toBe(1);
    expect(onExit).not.toHaveBeenCalled();
  });

  test("only the first process of a pid namespace gets a watch, and polling covers its failure", async () => {
    const watch = vi.spyOn(fs, "watch").mockImplementation(() => {
      throw Object.assign(new Error("no more watches"), { code: "ENOSPC" });
    });
    syncBuiltinESMExports();
    onTestFinished(() => {
      watch.mockRestore();
      syncBuiltinESMExports();
    });
    const other = await watchProcess({ isInit: false });
    const init = await watchProcess();
    await expect.poll(() => watch.mock.calls).toHaveLength(1);
    expect(watch.mock.calls[0]![0]).toBe(join(init.group, "cgroup.events"));
    expect([other.polled.size, init.polled.size]).toEqual([1, 1]);
  });
});
