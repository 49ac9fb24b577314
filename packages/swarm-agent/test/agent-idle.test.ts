// The part of an idle minute that the node's simulation replaces: the real executors, and the real
// files.
import { createHook } from "node:async_hooks";
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import type { ClientRequest } from "node:http";
import { expect, onTestFinished, test } from "vitest";
import { createProcessExecutor } from "../src/process/index.ts";
import { createDiskMeter } from "../src/space/disk-meter.ts";
import { readDiskSpace } from "../src/system/disk-space.ts";
import { nodeRecordFiles } from "../src/system/record-files.ts";
import { setup, untilState } from "./support/agent.ts";
import { createManualClock, type ManualClock, settle } from "./support/clock.ts";
import { LOCAL_IMAGE, setupDocker } from "./support/docker.ts";
import { testFolder } from "./support/folder.ts";
import { testExecutor } from "./support/processes.ts";
import { id, testTask } from "./support/tasks.ts";

/** Counts the calls that go through the thread pool, and the programs that start. */
function watchSystem() {
  const counts = { files: 0, programs: 0 };
  const pending = new Set<number | ClientRequest>();
  const hook = createHook({
    init: (asyncId, type) => {
      if (type === "PROCESSWRAP") counts.programs += 1;
      if (!/^(FSREQ|FILEHANDLECLOSEREQ)/.test(type)) return;
      counts.files += 1;
      pending.add(asyncId);
    },
    after: (asyncId) => void pending.delete(asyncId),
  }).enable();
  const onRequest = (message: unknown): void => {
    const { request } = message as { request: ClientRequest };
    pending.add(request.once("close", () => pending.delete(request)));
  };
  subscribe("http.client.request.start", onRequest);
  onTestFinished(() => {
    hook.disable();
    unsubscribe("http.client.request.start", onRequest);
  });
  /** Virtual time must not pass while a real call is under way. */
  const quiet = async (): Promise<void> => {
    do await settle();
    while (pending.size > 0);
  };
  return { counts, quiet };
}

/**
 * Counts the timers that wake the process, which those of checks do not: the node runs them
 * together.
 */
function watchTimers(manual: ManualClock) {
  const counts = { timers: 0, checks: 0 };
  const counted = (kind: keyof typeof counts) => (delayMs: number, run: () => void) =>
    manual.setTimer(delayMs, () => {
      counts[delayMs % 5_000 === 0 ? kind : "timers"] += 1;
      run();
    });
  const clock = { ...manual, setTimer: counted("timers"), setCheckTimer: counted("checks") };
  return { clock, counts };
}

test.runIf(process.platform === "linux")(
  "an agent with a process and a container does little in an idle minute",
  async () => {
    const { clock, counts: woken } = watchTimers(createManualClock(Date.now()));
    const { engine, executor, container } = await setupDocker({ clock });
    // This executor ends the process after the test, which takes real time.
    const { directory } = await testExecutor();
    const executors = [createProcessExecutor({ directory, clock }), executor];
    const { agent, session } = await setup({ clock, executors, recordFiles: nodeRecordFiles });
    const tasks = [
      testTask({ id: id("a") }, { command: ["sleep", "600"], args: [] }),
      testTask({ id: id("b") }, { image: LOCAL_IMAGE }),
    ];
    const manager = await session(0);
    manager.accept(tasks);
    for (const task of tasks) await untilState(agent, task.id, "running");
    engine.routes.set(`GET /containers/${container().name}/stats`, (_, answer) => answer.end("{}"));
    const { counts: called, quiet } = watchSystem();
    const passMinute = async () => {
      for (let second = 0; second < 60; second += 1) {
        const reports = manager.received.filter((message) => message.type === "status");
        const sequence = reports.at(-1)?.sequence ?? 0;
        manager.send({ type: "status-acknowledged", sequence, heartbeat: true });
        await clock.advance(1_000);
        await quiet();
      }
      return { ...woken, ...called, engine: engine.calls.length };
    };
    const [before, after] = [await passMinute(), await passMinute()];
    const budget = { timers: 34, checks: 55, files: 90, programs: 0, engine: 47 };
    for (const kind of Object.keys(budget) as (keyof typeof budget)[]) {
      expect.soft(after[kind] - before[kind], kind).toBeLessThanOrEqual(budget[kind]);
    }
    expect(agent.taskStatuses().map(({ status }) => status.state)).toEqual(["running", "running"]);
  },
);

test("a check of the free space takes three calls, however deep the folder is", async () => {
  const folder = await testFolder();
  const root = { id: "1", parentId: "0", device: "8:1", root: "/", directory: "/" };
  const meter = createDiskMeter({
    directories: { docker: folder, process: folder },
    ownUses: () => Promise.resolve([]),
    engineSocket: () => undefined,
    tasks: () => [],
    node: { hostname: "a", os: "linux", architecture: "x86_64" },
    clock: createManualClock(),
    machine: {
      mounts: () => Promise.resolve([{ ...root, type: "ext4", options: [] }]),
      readDiskSpace,
    },
  });
  const { counts } = watchSystem();
  expect(await meter.disks()).toHaveLength(1);
  expect(counts).toEqual({ files: 3, programs: 0 });
});
