import { randomUUID } from "node:crypto";
import { access, mkdir, readFile, rmdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { defaultTaskSpec } from "@waggle/swarm-state";
import type { ResourceAmounts } from "@waggle/swarm-state";
import { createSystemClock } from "../../src/clock.ts";
import { silentLogger } from "../../src/events.ts";
import type { Controller } from "../../src/index.ts";
import { openProcessController } from "../../src/process/controller.ts";
import { createControlGroups } from "../../src/process/groups/control-groups.ts";
import { findHierarchies } from "../../src/process/groups/hierarchies.ts";
import { createProcessLimits } from "../../src/process/groups/process-limits.ts";
import { createProcessTable } from "../../src/process/identity.ts";
import { NO_MOUNTS } from "../../src/process/mounts/process-mounts.ts";
import { createProcessNetwork } from "../../src/process/network/process-network.ts";
import { createTaskFiles } from "../../src/process/task-files.ts";
import { testFolder } from "../support/folder.ts";
import { logTexts, never } from "../support/processes.ts";
import { testTask } from "../support/tasks.ts";

/**
 * Text in the format of `/proc/self/cgroup` that places the node into the group `path` of each
 * tree.
 */
async function groupsAt(path: string): Promise<string> {
  const file = join(await testFolder(), "cgroup");
  const own = await readFile("/proc/self/cgroup", "utf8").catch(() => "");
  await writeFile(file, own.replaceAll(/:\/.*$/gm, `:${path}`));
  return file;
}

/** Starts a shell in groups of its own, which are deleted with the test. */
async function start(script: string, limits: Partial<ResourceAmounts>): Promise<Controller> {
  const name = `waggle-test-${randomUUID()}`;
  const tops = await findHierarchies({ ownGroups: await groupsAt("/") });
  const parents = tops.map(({ parent }) => join(parent, name));
  for (const parent of parents) await mkdir(parent);
  onTestFinished(async () => {
    for (const parent of parents) await rmdir(parent);
  });
  const task = testTask({
    spec: {
      ...defaultTaskSpec({ image: "process", command: ["sh", "-c", script] }),
      limits: { memoryBytes: 0, nanoCpus: 0, ...limits },
    },
  });
  const clock = createSystemClock();
  const table = createProcessTable();
  const files = createTaskFiles(join(await testFolder(), task.id), table);
  const groups = createControlGroups({ ownGroups: await groupsAt(`/${name}`) });
  const controller = await openProcessController({
    logger: silentLogger,
    task,
    files,
    clock,
    limits: createProcessLimits({ task, files, groups, clock }),
    mounts: NO_MOUNTS,
    network: createProcessNetwork({ task, networks: undefined, resolverFile: "", path: "" }),
    plan: ({ spec }) =>
      Promise.resolve({
        argv: ["/bin/sh", ...spec.container.command.slice(1)],
        environment: { PATH: "/usr/bin:/bin" },
        cwd: "/",
        enter: [],
        keepsOutput: true,
      }),
    check: () => Promise.resolve(),
    stopSignal: 15,
    stopGracePeriodMs: 1_000,
  });
  onTestFinished(() => controller.remove());
  await controller.prepare({ signal: never });
  await controller.start({ signal: never });
  return controller;
}

describe("the limits of a process", { tags: ["hosts"] }, () => {
  test("a process that needs more memory is killed, and the reason is known", async () => {
    const controller = await start('echo begin; x=$(head -c 64000000 /dev/zero | tr "\\0" x)', {
      memoryBytes: 16 * 1024 * 1024,
    });
    const exit = await controller.wait({ signal: never });
    expect(exit).toMatchObject({ reason: "out of memory (limit 16 MiB)" });
    expect(exit.exitCode).not.toBe(0);
    expect(await logTexts(controller)).toContain("stdout begin");
  });

  test("a process cannot start more processes than its limit", async () => {
    const controller = await start("for i in 1 2 3 4 5; do sleep 5 & done; wait", { pids: 3 });
    const exit = await controller.wait({ signal: never });
    expect(exit.exitCode).not.toBe(0);
    expect((await logTexts(controller)).join()).toMatch(/fork/i);
  });

  test("the processor time is limited, and what a process leaves behind is killed", async () => {
    const controller = await start("cat /proc/self/cgroup; setsid sleep 1000 & sleep 1000", {
      nanoCpus: 50_000_000,
    });
    const tops = await findHierarchies({ ownGroups: await groupsAt("/") });
    const top = tops.find(({ resources }) => resources.includes("cpu"))!;
    const options = { stdout: true, stderr: true, follow: true, signal: never };
    let group = "";
    for await (const { text } of controller.logs(options)) {
      const path = /:(\/waggle-test.*)$/.exec(Buffer.from(text).toString())?.[1];
      if (path === undefined) continue;
      group = join(top.parent, path);
      break;
    }
    const file = top.version === 2 ? "cpu.max" : "cpu.cfs_quota_us";
    expect(await readFile(join(group, file), "utf8")).toMatch(/^5000\b/);
    await controller.shutdown({ signal: never });
    await expect(access(group)).rejects.toMatchObject({ code: "ENOENT" });
  });
});
