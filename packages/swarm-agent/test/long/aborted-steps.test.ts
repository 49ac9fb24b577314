import { readdir } from "node:fs/promises";
import { describe, expect, test } from "vitest";
import type { Controller, Executor } from "../../src/executor.ts";
import { abortEverywhere } from "../support/abort-everywhere.ts";
import { AS_DOCKER_CP, archiveOf, run } from "../support/access.ts";
import { LOCAL_IMAGE, front, networksOf, setupDocker } from "../support/docker.ts";
import { reply } from "../support/fake-engine.ts";
import { fileReference, withFiles } from "../support/files.ts";
import { collectAll, testFolder } from "../support/folder.ts";
import { isAlive, never, startTask, testExecutor } from "../support/processes.ts";
import { id, testTask } from "../support/tasks.ts";

const STEPS = ["prepare", "start", "wait", "shutdown"] as const;
type Step = (typeof STEPS)[number];

const goOn = { signal: never };

/** Takes the steps before `step`. */
async function reach(controller: Controller, step: Step): Promise<void> {
  if (step !== "prepare") await controller.prepare(goOn);
  if (step === "wait" || step === "shutdown") await controller.start(goOn);
}

async function expectRemoved(controller: Controller, executor: Executor): Promise<void> {
  await controller.shutdown(goOn);
  await controller.remove();
  expect(await executor.heldTaskIds!()).toEqual([]);
}

// Each test starts a process or container for each of its awaits.
const timeout = 300_000;

describe(
  "an abort at any await leaves no unhandled error, and the task can be removed",
  { timeout },
  () => {
    // Only Linux has a folder in memory for each user.
    const secrets = process.platform === "linux" ? [fileReference("key")] : [];

    test.each(STEPS)("%s of a process", async (step) => {
      const executor = await testExecutor();
      const command = step === "wait" ? ["true"] : ["sleep", "1000"];
      // With root, a secret takes a shell that builds a mount namespace.
      const task = testTask({}, { command, ...(step === "start" && { secrets }) });
      const runs = await abortEverywhere(async () => {
        const controller = await executor.controller(task, withFiles({ key: "a" }));
        await reach(controller, step);
        return {
          step: (signal) => controller[step]({ signal }),
          after: async () => {
            await expectRemoved(controller, executor);
            const pid = controller.status()?.pid;
            if (pid !== undefined) expect(isAlive(pid)).toBe(false);
          },
        };
      });
      expect(runs).toBeGreaterThan(0);
    });

    test.each(STEPS)("%s of a container", async (step) => {
      const { engine, executor } = await setupDocker({ networks: networksOf(front) });
      engine.routes.set("POST /images/create", (_, response) => reply(response, 200, {}));
      const addresses = [{ networkId: front.networkId, address: front.address }];
      const image = step === "prepare" ? "web:1" : LOCAL_IMAGE;
      const runs = await abortEverywhere(async () => {
        const controller = await executor.controller(
          testTask({ id: id("a"), addresses }, { image }),
        );
        await reach(controller, step);
        if (step === "wait") engine.containers.exit(engine.containers.all[0]!, 0);
        return {
          step: (signal) => controller[step]({ signal }),
          after: async () => {
            await expectRemoved(controller, executor);
            expect(engine.containers.networks.size).toBe(0);
          },
        };
      });
      expect(runs).toBeGreaterThan(5);
    });

    test.each(["exec", "read", "write"] as const)("%s in a process", async (kind) => {
      const controller = await startTask(await testExecutor(), { command: ["sleep", "1000"] });
      const folder = await testFolder();
      const step = async (signal: AbortSignal): Promise<unknown> => {
        const access = await controller.access!({ signal });
        if (kind === "exec") return run(access, "true");
        if (kind === "read") return collectAll(access.readArchive(folder));
        return access.writeArchive(folder, archiveOf([{ name: "a", text: "b" }]), AS_DOCKER_CP);
      };
      const after = (): Promise<void> => Promise.resolve();
      expect(await abortEverywhere(() => Promise.resolve({ step, after }))).toBeGreaterThan(1);
      expect(await readdir(folder)).toEqual(kind === "write" ? ["a"] : []);
    });
  },
);
