import type { TaskJson } from "@waggle/client";
import { type LocalNode, startSwarm, type TestSwarm, waitUntil } from "@waggle/local-swarm/testing";
import { afterAll, beforeAll, expect, test } from "vitest";
import { isRunning } from "./processes.ts";

const REPLICAS = 6;

let swarm: TestSwarm;
let manager: LocalNode;
let service: string;

beforeAll(async () => {
  swarm = await startSwarm({ managers: 0, workers: 0 });
  manager = await swarm.startNode("manager");
});

afterAll(() => swarm.stop());

async function joinWorker(name: string): Promise<LocalNode> {
  const worker = await swarm.startNode(name);
  const { JoinTokens: tokens } = await manager.client.swarm.inspect();
  const { Swarm: info } = await manager.client.info();
  const remotes = (info.RemoteManagers ?? []).map((peer) => peer.Addr);
  await worker.client.swarm.join({ RemoteAddrs: remotes, JoinToken: tokens.Worker });
  return worker;
}

/** A node gets tasks only once it has a session, which it opens after `join` has returned. */
async function untilReady(nodeId: string): Promise<void> {
  await waitUntil("the node to be ready", async () => {
    const { Status: status } = await manager.client.nodes.inspect(nodeId);
    return status.State === "ready" ? true : undefined;
  });
}

/** Waits until all tasks run and at least one runs on the node. Returns the processes there. */
async function processesOn(nodeId: string): Promise<readonly number[]> {
  return waitUntil("tasks on the node", async () => {
    const there = (await swarm.running(service, REPLICAS)).filter((task) => task.NodeID === nodeId);
    const pids = there.map(pidOf);
    return pids.length > 0 && pids.every((pid) => isRunning(pid)) ? pids : undefined;
  });
}

function pidOf({ Status: status }: TaskJson): number {
  return status.ContainerStatus?.PID ?? 0;
}

async function untilGone(pids: readonly number[]): Promise<void> {
  await waitUntil(
    "the processes to end",
    () => (pids.some((pid) => isRunning(pid)) ? undefined : true),
    { describe: () => Promise.resolve(pids.filter(isRunning).join(", ")) },
  );
}

test("a node has its host name from the moment at which `init` or `join` returns", async () => {
  await manager.client.swarm.init({ Spec: {} });
  const first = await manager.client.nodes.inspect("manager");
  expect(first.ID).toBe(await swarm.nodeIdOf(manager));
  const worker = await joinWorker("early");
  const joined = await manager.client.nodes.inspect("early");
  expect(joined.ID).toBe(await swarm.nodeIdOf(worker));
  expect(joined.Description.Hostname).toBe("early");
});

test("a node that is removed by force stops its tasks, while others run their replacements", async () => {
  const node = await joinWorker("removed");
  service = await swarm.createService("sleepers", REPLICAS);
  const nodeId = await swarm.nodeIdOf(node);
  await untilReady(nodeId);
  await swarm.updateService(service, (spec) => ({
    ...spec,
    TaskTemplate: { ...spec.TaskTemplate, ForceUpdate: 1 },
    UpdateConfig: { Parallelism: 0 },
  }));
  const pids = await processesOn(nodeId);
  await manager.client.nodes.remove(nodeId, { force: true });
  await untilGone(pids);
  await swarm.running(service, REPLICAS);
  await expect
    .poll(async () => (await node.client.info()).Swarm.Error)
    .toMatch(/removed from the swarm\. Its tasks were stopped/);
});

test("a node that was unreachable when it was removed stops its tasks when it returns", async () => {
  const node = await joinWorker("absent");
  const nodeId = await swarm.nodeIdOf(node);
  await untilReady(nodeId);
  await manager.client.nodes.update("early", (spec) => ({ ...spec, Availability: "drain" }));
  const pids = await processesOn(nodeId);
  swarm.freeze(node);
  await manager.client.nodes.remove(nodeId, { force: true });
  await swarm.running(service, REPLICAS);
  expect(pids.every(isRunning)).toBe(true);
  swarm.thaw(node);
  await untilGone(pids);
});
