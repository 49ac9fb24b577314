import { cp, rm } from "node:fs/promises";
import { join } from "node:path";
import { type LocalNode, startSwarm, type TestSwarm, waitUntil } from "@waggle/local-swarm/testing";
import { afterAll, beforeAll, expect, test } from "vitest";
import { isRunning } from "../processes.ts";

let swarm: TestSwarm;
let manager: LocalNode;
let constraint: string[];

beforeAll(async () => {
  swarm = await startSwarm({ managers: 1, workers: 1 });
  manager = swarm.managers[0]!;
  constraint = [`node.id==${await swarm.nodeIdOf(swarm.workers[0]!)}`];
});

afterAll(() => swarm.stop());

/** Creates a service on the worker. Returns its id and the process of its task. */
async function startOnWorker(name: string) {
  const id = await swarm.createService(name, 1, { constraint });
  const [task] = await swarm.running(id, 1);
  return { id, pid: task!.Status.ContainerStatus!.PID };
}

test("a lost manager is restored from a copy of its data directory", async () => {
  const backup = join(swarm.directory, "backup");
  const early = await startOnWorker("early");
  await manager.stop();
  await cp(manager.dataDirectory, backup, {
    recursive: true,
    filter: (path) => !path.endsWith(".sock"),
  });
  await manager.start();
  const late = await startOnWorker("late");

  await swarm.kill(manager);
  await rm(manager.dataDirectory, { recursive: true });
  await cp(backup, manager.dataDirectory, { recursive: true });
  await manager.start();

  // The restored state does not have the later service.
  await waitUntil("the task of the later service to end", () => !isRunning(late.pid) || undefined);
  const services = await manager.client.services.list();
  expect(services.map(({ ID: id }) => id)).toEqual([early.id]);
  const [task] = await swarm.running(early.id, 1);
  expect(task!.Status.ContainerStatus!.PID).toBe(early.pid);
  expect(isRunning(early.pid)).toBe(true);
  await startOnWorker("after");
});
