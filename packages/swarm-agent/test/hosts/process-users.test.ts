import { existsSync } from "node:fs";
import { chmod, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import type { ContainerSpec } from "@waggle/swarm-state";
import type { Executor } from "../../src/executor.ts";
import { resolveCommand } from "../../src/process/command.ts";
import { run } from "../support/access.ts";
import { fileReference, withFiles } from "../support/files.ts";
import { testFolder } from "../support/folder.ts";
import { logTexts, never, startTask, testExecutor } from "../support/processes.ts";
import { testTask } from "../support/tasks.ts";

const PATH = process.env["PATH"] ?? "";

/** A secret that only its owner may read. */
const KEY = { ...fileReference("key"), file: { name: "key", uid: "0", gid: "0", mode: 0o400 } };

async function outputOf(executor: Executor, script: string, spec: Partial<ContainerSpec> = {}) {
  const container = { ownUser: "web", command: ["sh", "-c", `exec 2>&1; ${script}`], ...spec };
  const controller = await startTask(executor, container, withFiles({ key: "hunter2\n" }));
  await controller.wait({ signal: never });
  const lines = await logTexts(controller);
  await controller.remove();
  return lines.map((line) => line.replace(/^stdout /, ""));
}

describe("the user of a service", { tags: ["hosts", "mount"] }, () => {
  test("has a name, its secrets, its output, and a home that lasts", async () => {
    const executor = await testExecutor();
    const script = `echo $(id -un; id -Gn; pwd) >>/dev/stdout; cat /run/secrets/key
      echo run >>"$HOME/runs"; wc -l <runs`;
    const who = "waggle-web waggle-web /home/waggle-web";
    expect(await outputOf(executor, script, { secrets: [KEY] })).toEqual([who, "hunter2", "1"]);
    const next = await testExecutor({ directory: executor.directory });
    expect(await outputOf(next, script, { secrets: [KEY] })).toEqual([who, "hunter2", "2"]);
  });

  test("has the capability for low ports, and those that the spec adds", async () => {
    const executor = await testExecutor();
    const capabilities = async (spec: Partial<ContainerSpec>) =>
      Number(`0x${(await outputOf(executor, "grep CapEff /proc/$$/status", spec))[0]!.slice(-16)}`);
    expect(await capabilities({})).toBe(0x400);
    expect(await capabilities({ capabilityDrop: ["ALL"] })).toBe(0);
    expect(await capabilities({ capabilityDrop: ["ALL"], capabilityAdd: ["CAP_KILL"] })).toBe(0x20);
  });

  test("owns a folder that the node creates for it", async () => {
    const source = join(await testFolder(), "data");
    const mount = { source, target: "/mnt", readOnly: false, bind: { createMountpoint: true } };
    const mounts = [{ type: "bind", ...mount } as const];
    const script = "touch /mnt/file && echo written";
    expect(await outputOf(await testExecutor(), script, { mounts })).toEqual(["written"]);
  });

  test("is refused on a node whose setpriv is BusyBox's, and mounts are not offered", async () => {
    const programs = await testFolder();
    await writeFile(join(programs, "busybox"), "", { mode: 0o755 });
    for (const name of ["setpriv", "mount"]) await symlink("busybox", join(programs, name));
    vi.stubEnv("PATH", `${programs}:${PATH}`);
    onTestFinished(() => void vi.unstubAllEnvs());
    const executor = await testExecutor();
    await expect(outputOf(executor, "id")).rejects.toThrow("needs Linux and util-linux");
    expect(executor.describe!()).not.toMatchObject({
      features: expect.arrayContaining(["process-mounts"]) as unknown,
    });
  });

  test.each(["with", "without"])("has nothing of another service, %s mounts", async (mode) => {
    if (mode === "without") {
      const programs = await testFolder();
      await chmod(programs, 0o755);
      for (const name of ["setpriv", "rm"]) {
        await symlink(await resolveCommand(name, "/", PATH), join(programs, name));
      }
      vi.stubEnv("PATH", programs);
      onTestFinished(() => void vi.unstubAllEnvs());
    }
    const shared = await testFolder();
    await chmod(shared, 0o1777);
    const executor = await testExecutor({ nodeEnvironment: { PATH } });
    const spec = { ownUser: "db", command: ["sleep", "1000"], secrets: [KEY] };
    const task = testTask({ id: "db".padEnd(25, "0") }, spec);
    const db = await executor.controller(task, withFiles({ key: "hunter2" }));
    onTestFinished(() => db.release());
    await db.prepare({ signal: never });
    await db.start({ signal: never });
    const access = await db.access!({ signal: never });
    const write = `echo rows | tee rows >${shared}/rows; cat "$WAGGLE_SECRETS_DIR/key" >/dev/null &&
      echo "$PWD/rows" "$WAGGLE_SECRETS_DIR/key"`;
    const [rows = "", key = ""] = (await run(access, write)).stdout.trim().split(" ");
    expect(key).toMatch(/key$/);
    expect((await run(access, "id -u", { user: "0:0" })).stdout).toBe("0\n");

    const pid = db.status()!.pid;
    const paths = [rows, key, `${shared}/rows`, `/proc/${pid}/environ`, `/proc/${pid}/root${key}`];
    const script = `for path in ${paths.join(" ")}; do cat $path 2>/dev/null; done
      ls ${executor.directory} 2>/dev/null; kill -0 ${pid} 2>/dev/null && echo signals; echo done`;
    expect(await outputOf(executor, script)).toEqual(["done"]);
    await db.terminate();
    expect(existsSync(rows)).toBe(false);
  });
});
