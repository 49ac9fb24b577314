import { mkdir, readFile, readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import type { AgentMessage, NodeCondition } from "@waggle/swarm-state";
import { LEFTOVERS_INTERVAL_MS } from "../src/agent.ts";
import type { Executor, RecordFiles } from "../src/index.ts";
import { checkDisk } from "../src/system/check-disk.ts";
import { DISK_CHECK_INTERVAL_MS, DISK_TIMEOUT_MS } from "../src/limits.ts";
import { nodeRecordFiles } from "../src/system/record-files.ts";
import { DiskWatch } from "../src/worker/disk-watch.ts";
import { setup, untilState } from "./support/agent.ts";
import { createManualClock, settle } from "./support/clock.ts";
import { createScriptedController } from "./support/controllers.ts";
import { testFolder } from "./support/folder.ts";
import { id, testTask } from "./support/tasks.ts";

function lastConditions(messages: readonly AgentMessage[]): readonly NodeCondition[] {
  const described = messages.flatMap((message) => ("description" in message ? [message] : []));
  return described.at(-1)!.description.conditions ?? [];
}

/** An executor that has these tasks, with or without a record. */
function holding(held: Set<string>): Executor {
  return {
    name: "process",
    supports: () => true,
    controller: () => Promise.resolve(createScriptedController()),
    heldTaskIds: () => Promise.resolve([...held]),
    discard: (taskId) => Promise.resolve(void held.delete(taskId)),
  };
}

test("on a full disk, the agent has a condition, reports and stops tasks, and writes their records later", async () => {
  let isFull = false;
  const recordFiles: RecordFiles = {
    ...nodeRecordFiles,
    replace: (path, text) =>
      isFull ? Promise.reject(new Error("ENOSPC")) : nodeRecordFiles.replace(path, text),
    problemOf: () => Promise.resolve(isFull ? "is full" : undefined),
  };
  const { agent, clock, directory, session } = await setup({ recordFiles });
  const manager = await session(0);
  const task = testTask();
  isFull = true;
  manager.accept([task]);
  await untilState(agent, task.id, "running");
  expect(lastConditions(manager.received)).toEqual([
    { kind: "disk", message: `the disk of ${directory} is full` },
  ]);
  const tasks = [{ ...task, version: 2, desiredState: "shutdown" as const }];
  manager.send({ type: "assignments", mode: "incremental", tasks, removedTaskIds: [] });
  await untilState(agent, task.id, "shutdown");

  isFull = false;
  await clock.advance(DISK_CHECK_INTERVAL_MS);
  expect(lastConditions(manager.received)).toEqual([]);
  const read = (name: string) => () => readFile(join(directory, "tasks", task.id, name), "utf8");
  await expect.poll(read("status.json")).toContain('"state":"shutdown"');
  await expect.poll(read("task.json")).toContain('"desiredState":"shutdown"');
});

test("a disk that hangs is a condition, and does not block statuses forever", async () => {
  const hang = (): Promise<never> => new Promise(() => undefined);
  const recordFiles = { ...nodeRecordFiles, replace: hang, problemOf: hang };
  const { agent, clock, session } = await setup({ recordFiles });
  const manager = await session(0);
  manager.accept([testTask()]);
  await untilState(agent, id("task1"), "ready");
  await clock.advance(2 * DISK_TIMEOUT_MS);
  expect(agent.taskStatuses()[0]?.status.state).toBe("running");
  expect(lastConditions(manager.received)[0]?.message).toContain("did not answer within 15 s");
});

function watchDisk(problemOf: NonNullable<RecordFiles["problemOf"]>, lagMs = 0) {
  const clock = createManualClock();
  const watch = new DiskWatch({
    directory: "agent",
    files: { ...nodeRecordFiles, problemOf },
    clock: { ...clock, setTimer: (ms, run) => clock.setTimer(ms + lagMs, run) },
    logger: { info: vi.fn(), warn: vi.fn() },
    onChange: vi.fn(),
    onWritable: vi.fn(),
  });
  watch.watch(new AbortController().signal);
  return { clock, watch };
}

test("a node that waits for the CPU does not blame its disk", async () => {
  const { clock, watch } = watchDisk(() => new Promise(() => undefined), 3_000);
  await clock.advance(2 * DISK_TIMEOUT_MS);
  expect(watch.conditions()).toEqual([]);
});

test("a healthy disk is written every 30 s, and at once after a failed write", async () => {
  let writes = 0;
  const { clock, watch } = watchDisk((_folder, _hadProblem, isBrief) => {
    if (isBrief !== true) writes += 1;
    return Promise.resolve(undefined);
  });
  await clock.advance(40_000);
  expect(writes).toBe(2);
  watch.checkNow();
  await settle();
  expect(writes).toBe(3);
});

test("the check of a real folder writes to it, and leaves nothing", async () => {
  const folder = await testFolder();
  const check = (): Promise<string | undefined> => nodeRecordFiles.problemOf!(folder, false);
  await mkdir(join(folder, "disk-check"));
  expect(await check()).toContain("cannot be written (EISDIR)");
  await rm(join(folder, "disk-check"), { recursive: true });
  expect(await check()).toBeUndefined();
  expect(await readdir(folder)).toEqual([]);
});

test.each([
  ["ENOSPC", "is full: free some space"],
  ["EROFS", "is read-only: repair it, and mount it for writing"],
  ["EMFILE", undefined],
])("%s: the disk %s", async (code, problem) => {
  const fail = (): Promise<void> => Promise.reject(Object.assign(new Error(code), { code }));
  expect(await checkDisk(await testFolder(), fail, false)).toBe(problem);
});

test("leftovers are searched for repeatedly, and one that stays does not block the others", async () => {
  const held = new Set<string>();
  const executor: Executor = {
    ...holding(held),
    discard: (taskId) => {
      if (taskId === id("stuck")) return Promise.reject(new Error("EROFS"));
      held.delete(taskId);
      return Promise.resolve();
    },
  };
  const { agent, clock, session } = await setup({ executors: [executor] });
  (await session(0)).accept([testTask()]);
  await untilState(agent, id("task1"), "running");
  held.add(id("stuck")).add(id("late")).add(id("task1"));
  await clock.advance(LEFTOVERS_INTERVAL_MS);
  await expect.poll(() => [...held]).toEqual([id("stuck"), id("task1")]);
});

test.each([
  ["stop", []],
  ["keep", [id("unrecorded")]],
] as const)(
  "a node that was removed while it was away treats a task without a record as the others: %s",
  async (tasksWhenRemoved, left) => {
    const held = new Set([id("unrecorded")]);
    const { session } = await setup({ executors: [holding(held)], tasksWhenRemoved });
    const manager = await session(0);
    expect(held.size).toBe(1);
    manager.send({ type: "refused", fatal: true, reason: "node not found" });
    await settle();
    expect([...held]).toEqual(left);
  },
);

test("an agent that stops its tasks also ends one without a record, before any assignment", async () => {
  const held = new Set([id("unrecorded")]);
  const { agent } = await setup({ executors: [holding(held)] });
  await agent.stop({ tasks: "stop" });
  expect([...held]).toEqual([]);
});

test("a removed node records that a failed task is not wanted, so no later agent restarts it", async () => {
  const { agent, directory, session } = await setup();
  const manager = await session(0);
  const task = testTask();
  manager.accept([{ ...task, status: { ...task.status, state: "failed" } }]);
  await untilState(agent, task.id, "failed");
  manager.send({ type: "refused", fatal: true, reason: "node not found" });
  await expect
    .poll(() => readFile(join(directory, "tasks", task.id, "task.json"), "utf8"))
    .toContain('"desiredState":"shutdown"');
});

test("a check of the disk that throws does not end the watch", async () => {
  const problemOf = vi.fn<NonNullable<RecordFiles["problemOf"]>>();
  problemOf.mockRejectedValueOnce(new Error("broken")).mockResolvedValue("is full");
  const { clock, watch } = watchDisk(problemOf);
  await clock.advance(40_000);
  expect(watch.conditions()[0]?.message).toContain("is full");
});
