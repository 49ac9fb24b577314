import type { TaskJson } from "@waggle/client";
import { type LocalNode, startSwarm, type TestSwarm, waitUntil } from "@waggle/local-swarm/testing";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { isRunning } from "../processes.ts";

const REPLICAS = 6;

let swarm: TestSwarm;
let service: string;

beforeAll(async () => {
  swarm = await startSwarm({ managers: 3, workers: 2 });
  service = await swarm.createService("sleepers", REPLICAS);
  await swarm.running(service, REPLICAS);
});

afterAll(() => swarm.stop());

/**
 * The process of each task. If it is the same before and after a fault, no task was restarted or
 * moved.
 */
function processes(tasks: readonly TaskJson[]): Record<string, number | undefined> {
  return Object.fromEntries(tasks.map((task) => [task.ID, task.Status.ContainerStatus?.PID]));
}

async function stateOf(node: LocalNode): Promise<string | undefined> {
  const id = await swarm.nodeIdOf(node);
  return (await swarm.listNodes()).find((candidate) => candidate.ID === id)?.Status.State;
}

async function untilState(node: LocalNode, state: string): Promise<void> {
  await waitUntil(
    `${node.name} to be ${state}`,
    async () => ((await stateOf(node)) === state ? true : undefined),
    { describe: async () => String(await stateOf(node)) },
  );
}

describe("a swarm under faults", () => {
  test("kill -9 of the leader: another manager leads, writes continue, no task restarts", async () => {
    const before = processes(await swarm.running(service, REPLICAS));
    const leader = await swarm.leader();
    await swarm.kill(leader);
    const next = await waitUntil("another leader", async () => {
      const now = await swarm.leader();
      return now === leader ? undefined : now;
    });
    for (const manager of swarm.managers.filter((candidate) => candidate.pid !== undefined)) {
      const info = await manager.client.info();
      expect(info.Swarm.ControlAvailable).toBe(true);
    }
    await swarm.updateService(service, (spec) => ({ ...spec, Labels: { after: "failover" } }));
    expect((await swarm.service(service)).Spec.Labels).toEqual({ after: "failover" });
    // Tasks on the killed manager's node are replaced later. All others stay the same.
    const lost = await swarm.nodeIdOf(leader);
    const elsewhere = (await swarm.tasks(service)).filter(
      (task) => task.NodeID !== lost && task.ID in before,
    );
    for (const task of elsewhere) {
      expect(task.DesiredState).toBe("running");
      expect(task.Status.ContainerStatus?.PID).toBe(before[task.ID]);
      expect(isRunning(before[task.ID])).toBe(true);
    }
    expect(next.pid).toBeDefined();
    await leader.start();
    await untilState(leader, "ready");
    await swarm.running(service, REPLICAS);
  });

  test("a killed manager returns and catches up", async () => {
    const leader = await swarm.leader();
    const follower = swarm.managers.find((manager) => manager !== leader)!;
    await swarm.kill(follower);
    for (let round = 1; round <= 5; round += 1) {
      await swarm.updateService(service, (spec) => ({ ...spec, Labels: { round: String(round) } }));
    }
    await follower.start();
    await waitUntil("the returned manager to know the newest write", async () => {
      const found = await follower.client.services.inspect(service);
      return JSON.stringify(found).includes('"round":"5"') ? true : undefined;
    });
    await untilState(follower, "ready");
    await swarm.running(service, REPLICAS);
  });

  test("kill -9 of a worker: its tasks are replaced on other nodes, all others stay", async () => {
    const worker = swarm.workers[0]!;
    const workerId = await swarm.nodeIdOf(worker);
    const before = await swarm.running(service, REPLICAS);
    const elsewhere = processes(before.filter((task) => task.NodeID !== workerId));
    expect(before.some((task) => task.NodeID === workerId)).toBe(true);
    await swarm.kill(worker);
    await untilState(worker, "down");
    const after = await swarm.runningOutside([workerId], service, REPLICAS);
    expect(processes(after)).toMatchObject(elsewhere);

    // When the node returns, it stops the processes whose tasks were replaced.
    const orphans = before
      .filter((task) => task.NodeID === workerId)
      .map((task) => task.Status.ContainerStatus?.PID);
    await worker.start();
    await untilState(worker, "ready");
    await waitUntil("the replaced processes to be gone", () =>
      orphans.some(isRunning) ? undefined : true,
    );
    await swarm.running(service, REPLICAS);
  });

  test("kill -9 and restart of a worker's agent: its processes continue", async () => {
    await swarm.updateService(service, (spec) => ({
      ...spec,
      Mode: { Replicated: { Replicas: REPLICAS + 4 } },
    }));
    const before = await swarm.running(service, REPLICAS + 4);
    const worker = swarm.workers[0]!;
    const workerId = await swarm.nodeIdOf(worker);
    const own = before.filter((task) => task.NodeID === workerId);
    expect(own.length).toBeGreaterThan(0);
    // The other nodes are frozen during the restart, because it can take longer on this machine
    // than the time after which they consider the worker failed.
    const others = swarm.nodes.filter((node) => node !== worker && node.pid !== undefined);
    for (const node of others) swarm.freeze(node);
    await swarm.kill(worker);
    await worker.start();
    for (const node of others) swarm.thaw(node);
    await untilState(worker, "ready");
    await waitUntil("the session of the restarted agent", async () => {
      const info = await worker.client.info();
      return info.Swarm.LocalNodeState === "active" ? true : undefined;
    });
    const after = await swarm.running(service, REPLICAS + 4);
    expect(processes(after)).toEqual(processes(before));
    for (const task of own) expect(isRunning(task.Status.ContainerStatus?.PID)).toBe(true);
  });

  test("all managers are killed at once and restarted: no data is lost, tasks continue", async () => {
    const before = await swarm.running(service, REPLICAS + 4);
    await Promise.all(swarm.managers.map((manager) => swarm.kill(manager)));
    for (const task of before) expect(isRunning(task.Status.ContainerStatus?.PID)).toBe(true);
    await Promise.all(swarm.managers.map((manager) => manager.start()));
    await swarm.leader();
    expect((await swarm.service(service)).Spec.Labels).toEqual({ round: "5" });
    for (const node of swarm.nodes) await untilState(node, "ready");
    const after = await swarm.running(service, REPLICAS + 4);
    expect(processes(after)).toEqual(processes(before));
  });
});
