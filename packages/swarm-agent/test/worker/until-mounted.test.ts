import { expect, test } from "vitest";
import type { Executor } from "../../src/index.ts";
import { ISOLATED_AFTER_MS, STEP_SILENCE_MS_MAX } from "../../src/limits.ts";
import { RESTART_RETRY_MS } from "../../src/worker/restarter.ts";
import { MISSING_DISK_CHECK_MS } from "../../src/worker/until-mounted.ts";
import { setup, untilState } from "../support/agent.ts";
import { createScriptedController, type ScriptedController } from "../support/controllers.ts";
import { testTask } from "../support/tasks.ts";

const task = testTask();
const MISSING = "the disk at /mnt/data is not mounted";

async function nodeWithDisk(disk: { isMounted: boolean }, directory?: string) {
  const controllers: ScriptedController[] = [];
  const executor: Executor = {
    name: "process",
    supports: () => true,
    controller: () => {
      const controller = createScriptedController();
      controllers.push(controller);
      return Promise.resolve(controller);
    },
    reset: () => Promise.resolve(),
    missingDiskOf: () => Promise.resolve(disk.isMounted ? undefined : MISSING),
  };
  const node = await setup({
    executors: [executor],
    resumeTasks: "all",
    ...(directory && { directory }),
  });
  const status = () => node.agent.taskStatuses()[0]?.status;
  const calls = () => controllers.flatMap((controller) => controller.calls);
  return { ...node, session: await node.session(0), controllers, status, calls };
}

test("a task is not prepared without its disk, waits beyond the deadline of a step, and then starts", async () => {
  const disk = { isMounted: false };
  const { agent, calls, clock, session, status } = await nodeWithDisk(disk);
  session.accept([task]);
  await expect.poll(status).toMatchObject({ reason: "waits-for-disk" });
  await clock.advance(STEP_SILENCE_MS_MAX + 10_000);
  expect(status()).toMatchObject({ state: "preparing", message: MISSING });
  expect(calls()).toEqual([]);
  disk.isMounted = true;
  await clock.advance(MISSING_DISK_CHECK_MS);
  await untilState(agent, task.id, "running");
});

test("a prepared task does not start after its disk has gone", async () => {
  const disk = { isMounted: true };
  const { agent, session, status } = await nodeWithDisk(disk);
  session.accept([{ ...task, desiredState: "ready" }]);
  await untilState(agent, task.id, "ready");
  disk.isMounted = false;
  session.send({ type: "assignments", mode: "complete", tasks: [{ ...task, version: 2 }] });
  await expect.poll(status).toMatchObject({ state: "ready", reason: "waits-for-disk" });
});

test("a node without managers restarts a task only when its disk is back", async () => {
  const disk = { isMounted: true };
  const first = await nodeWithDisk(disk);
  first.session.accept([task]);
  await untilState(first.agent, task.id, "running");
  await first.agent.stop({ tasks: "leave-running" });

  disk.isMounted = false;
  const { agent, calls, clock, controllers, status } = await nodeWithDisk(disk, first.directory);
  controllers[0]!.exit(1);
  await untilState(agent, task.id, "failed");
  await clock.advance(2 * ISOLATED_AFTER_MS);
  await expect.poll(status).toMatchObject({ state: "failed", message: MISSING });
  expect(calls()).not.toContain("prepare");
  disk.isMounted = true;
  await clock.advance(RESTART_RETRY_MS);
  await untilState(agent, task.id, "running");
});
