import { expect, onTestFinished, test, vi } from "vitest";
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { mkdir, readdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { silentLogger } from "../../src/events.ts";
import type { Controller } from "../../src/executor.ts";
import { openProcessController } from "../../src/process/controller.ts";
import type { ProcessTable } from "../../src/process/identity.ts";
import { createControlGroups } from "../../src/process/groups/control-groups.ts";
import { createProcessLimits } from "../../src/process/groups/process-limits.ts";
import { SHIM_SCRIPT } from "../../src/process/launch.ts";
import { NO_MOUNTS } from "../../src/process/mounts/process-mounts.ts";
import { createProcessNetwork } from "../../src/process/network/process-network.ts";
import { createTaskFiles } from "../../src/process/task-files.ts";
import { createManualClock } from "../support/clock.ts";
import { testFolder } from "../support/folder.ts";
import { never } from "../support/processes.ts";
import { testTask } from "../support/tasks.ts";

/** A controller of a process that only exists in the table. */
async function setup(
  table: Partial<ProcessTable>,
  texts: Record<string, string>,
  { clock = createManualClock(), folder = "" } = {},
): Promise<Controller> {
  folder ||= join(await testFolder(), "task");
  await mkdir(folder);
  for (const [name, text] of Object.entries(texts)) await writeFile(join(folder, name), text);
  const whole: ProcessTable = {
    isAlive: () => Promise.resolve(false),
    parseIdentity: (line) => ({ pid: Number(line), startedAt: "1" }),
    bootId: () => Promise.resolve("boot"),
    ...table,
  };
  const task = testTask();
  const files = createTaskFiles(folder, whole);
  return openProcessController({
    logger: silentLogger,
    task,
    files,
    clock,
    limits: createProcessLimits({ task, files, groups: createControlGroups(), clock }),
    mounts: NO_MOUNTS,
    network: createProcessNetwork({ task, networks: undefined, resolverFile: "", path: "" }),
    plan: () => Promise.reject(new Error("not to be started")),
    check: () => Promise.resolve(),
    stopSignal: 15,
    stopGracePeriodMs: 10,
  });
}

const launched = { launch: "boot\n", shim: "1000000001\n", pid: "1000000002\n" };

test("a step is retried if the state of the process is unknown", async () => {
  let broken = false;
  const controller = await setup(
    {
      isAlive: () =>
        broken ? Promise.reject(new Error("too many open files")) : Promise.resolve(true),
    },
    launched,
  );
  broken = true;
  await expect(controller.wait({ signal: never })).rejects.toMatchObject({ code: "temporary" });
  await controller.release();
});

test("an exit code counts once its line is complete", async () => {
  const incomplete = await setup({}, { ...launched, exit: "12" });
  await expect(incomplete.wait({ signal: never })).rejects.toMatchObject({ code: "exit-unknown" });
  const complete = await setup({}, { ...launched, exit: "12\n" });
  expect(await complete.wait({ signal: never })).toEqual({ exitCode: 12 });
  expect(complete.status()).toMatchObject({ pid: 1_000_000_002, exitCode: 12 });
});

test("a task that this executor killed has the exit code of SIGKILL", async () => {
  const controller = await setup({}, { ...launched, killed: "\n" });
  expect(await controller.wait({ signal: never })).toEqual({ exitCode: 137 });
});

test("a task still runs if only its shell was killed", async () => {
  const controller = await setup(
    { isAlive: ({ pid }) => Promise.resolve(pid === 1_000_000_002) },
    launched,
  );
  const abort = new AbortController();
  const waiting = controller.wait({ signal: abort.signal });
  abort.abort();
  await expect(waiting).rejects.toThrow("aborted");
  expect(controller.status()).toMatchObject({ pid: 1_000_000_002, exitCode: undefined });
  await controller.release();
});

/**
 * The shell runs, but the pid of its command is written only after the controller has missed it
 * twice.
 */
async function setupLatePid(folder: string): Promise<Controller> {
  let looks = 0;
  const isAlive = async (): Promise<boolean> => {
    if (++looks === 3) await writeFile(join(folder, "pid"), launched.pid);
    return true;
  };
  const texts = { launch: launched.launch, shim: launched.shim };
  const controller = await setup({ isAlive }, texts, { folder });
  onTestFinished(() => controller.release());
  return controller;
}

test("start waits for the pid of a command that another agent has just launched", async () => {
  const controller = await setupLatePid(join(await testFolder(), "task"));
  await controller.start({ signal: never });
  expect(controller.status()).toMatchObject({ pid: 1_000_000_002 });
});

test("a command that was just launched gets its stop signal", async () => {
  const folder = join(await testFolder(), "task");
  const controller = await setupLatePid(folder);
  const kill = vi.spyOn(process, "kill").mockImplementation(() => {
    writeFileSync(join(folder, "exit"), "143\n");
    return true;
  });
  onTestFinished(() => kill.mockRestore());
  await controller.shutdown({ signal: never });
  expect(kill.mock.calls).toEqual([[1_000_000_002, 15]]);
});

test.each(["shutdown", "terminate"] as const)(
  "after %s, a shell that starts too late does not run the command",
  async (step) => {
    const clock = createManualClock();
    const folder = join(await testFolder(), "task");
    const controller = await setup({}, { launch: "boot\n" }, { clock, folder });
    const stopping = controller[step]({ signal: never }).then(() => true);
    await expect
      .poll(
        async () => {
          await clock.advance(5_000);
          return Promise.race([stopping, Promise.resolve(false)]);
        },
        { interval: 1 },
      )
      .toBe(true);
    const late = spawnSync("/bin/sh", [
      "-c",
      SHIM_SCRIPT,
      "waggle-task",
      folder,
      "15",
      "/bin/true",
    ]);
    expect(late.status).toBe(125);
    expect(await readdir(folder)).not.toContain("pid");
    expect(await readFile(join(folder, "exit"), "utf8")).toBe("125\n");
    await controller.release();
  },
);
