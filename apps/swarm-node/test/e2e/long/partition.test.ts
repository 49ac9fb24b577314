// @module-tag hosts
import {
  isWorkingManager,
  type LocalNode,
  startSwarm,
  type TestSwarm,
  waitUntil,
} from "@waggle/local-swarm/testing";
import { afterAll, beforeAll, expect, test } from "vitest";
import { isRunning } from "../processes.ts";

let swarm: TestSwarm;

beforeAll(async () => {
  swarm = await startSwarm({ managers: 3, workers: 2, lab: true });
});

afterAll(() => swarm.stop());

async function raftOf(manager: LocalNode) {
  return (await manager.client.info()).Swarm.Raft!;
}

test("a disconnected leader is replaced, refuses requests, and later follows the new one", async () => {
  const service = await swarm.createService("kept", 0);
  const old = await swarm.leader();
  const oldId = await swarm.nodeIdOf(old);
  const majority = swarm.managers.find((manager) => manager !== old)!;
  swarm.cut(old);
  await waitUntil("the majority to choose another leader", async () => {
    const nodes = await majority.client.nodes.list();
    const leader = nodes.find((node) => node.ManagerStatus?.Leader === true)?.ID;
    return leader === undefined || leader === oldId ? undefined : leader;
  });
  await expect(old.client.services.inspect(service)).rejects.toThrow();

  swarm.heal(old);
  await waitUntil("the healed manager to answer with the swarm's state again", async () => {
    await old.client.services.inspect(service);
    const info = await old.client.info();
    return isWorkingManager(info) ? true : undefined;
  });
});

test("a disconnected manager sends pre-votes, and follows again when it reconnects", async () => {
  const leader = await swarm.leader();
  const other = swarm.managers.find((manager) => manager !== leader)!;
  expect(await raftOf(other)).toMatchObject({ Voters: 3, PreVote: true, CheckQuorum: true });
  // From WAGGLE_ELECTION_TIMEOUT.
  expect(await raftOf(other)).toMatchObject({ ElectionTimeoutMs: 1_500 });
  swarm.cut(other);
  await waitUntil(
    "the manager that is cut off to look for a leader",
    async () => ((await raftOf(other)).Role === "pre-candidate" ? true : undefined),
    { describe: async () => JSON.stringify(await raftOf(other)) },
  );
  swarm.heal(other);
  await waitUntil("the healed manager to follow again", async () => {
    await other.client.nodes.list();
    return (await raftOf(other)).Role === "follower" ? true : undefined;
  });
});

test("the tasks of a disconnected worker are replaced, and stopped when it reconnects", async () => {
  // A worker counts as down for a moment if its manager was disconnected for long.
  await expect
    .poll(async () => (await swarm.listNodes()).map((node) => node.Status.State))
    .toEqual(swarm.nodes.map(() => "ready"));
  const replicas = 4;
  const service = await swarm.createService("moving", replicas, {
    constraint: ["node.role==worker"],
  });
  const before = await swarm.running(service, replicas);
  const worker = swarm.workers[0]!;
  const workerId = await swarm.nodeIdOf(worker);
  const lost = before.filter((task) => task.NodeID === workerId);
  expect(lost).toHaveLength(2);

  swarm.cut(worker);
  await swarm.runningOutside([workerId], service, replicas);
  for (const task of lost) expect(isRunning(task.Status.ContainerStatus?.PID)).toBe(true);

  swarm.heal(worker);
  await waitUntil("the healed worker to end what was replaced", () =>
    lost.some((task) => isRunning(task.Status.ContainerStatus?.PID)) ? undefined : true,
  );
  await swarm.running(service, replicas);
});

test("a manager that is demoted while disconnected becomes a worker when it reconnects", async () => {
  const leader = await swarm.leader();
  const other = swarm.managers.find((manager) => manager !== leader)!;
  const id = await swarm.nodeIdOf(other);
  swarm.cut(other);
  await leader.client.nodes.update(id, (spec) => ({ ...spec, Role: "worker" }));
  await waitUntil(
    "the group to go on without it",
    async () => ((await raftOf(leader)).Voters === 2 ? true : undefined),
    { describe: async () => JSON.stringify(await raftOf(leader)) },
  );
  expect(await raftOf(other)).toMatchObject({ Voters: 3 });

  swarm.heal(other);
  const infoOf = async () => (await other.client.info()).Swarm;
  await waitUntil(
    "the demoted manager to be a worker",
    async () => ((await infoOf()).Raft === undefined ? true : undefined),
    { describe: async () => JSON.stringify(await infoOf()) },
  );
  expect(await infoOf()).toMatchObject({ LocalNodeState: "active", ControlAvailable: false });
});
