import { readFileSync } from "node:fs";
import {
  isWorkingManager,
  type LocalNode,
  startSwarm,
  type TestSwarm,
  waitUntil,
} from "@waggle/local-swarm/testing";
import { afterAll, beforeAll, expect, test } from "vitest";

let swarm: TestSwarm;
let service: string;

beforeAll(async () => {
  swarm = await startSwarm({ managers: 3, workers: 0 });
  service = await swarm.createService("idle", 0);
});

afterAll(() => swarm.stop());

function logOf(node: LocalNode): string {
  return readFileSync(node.logFile, "utf8");
}

async function raftOf(manager: LocalNode) {
  return (await manager.client.info()).Swarm.Raft;
}

async function isManager(node: LocalNode): Promise<boolean> {
  return node.pid !== undefined && (await raftOf(node)) !== undefined;
}

async function untilVoters(manager: LocalNode, count: number): Promise<void> {
  await waitUntil(
    `${count} voters and no learner`,
    async () => {
      const raft = await raftOf(manager);
      return raft?.Voters === count && raft.Learners === 0 ? true : undefined;
    },
    { describe: async () => JSON.stringify(await raftOf(manager)) },
  );
}

async function write(manager: LocalNode, mark: string): Promise<void> {
  await manager.client.services.update(service, (spec) => ({ ...spec, Labels: { mark } }));
}

/** Lets the leader go away, then writes through the next one. simulation/hiccups.test.ts has the timing of this. */
async function writeAfter(going: (leader: LocalNode) => Promise<unknown>): Promise<LocalNode> {
  const leader = await swarm.leader();
  await going(leader);
  await waitUntil("a write through the next leader", async () => {
    const next = await swarm.leader();
    if (next === leader) return undefined;
    await write(next, leader.name);
    return true;
  });
  return leader;
}

test("a leader that is stopped transfers leadership first", async () => {
  const stopped = await writeAfter(async (leader) => {
    const exited = leader.exited();
    leader.signal("SIGTERM");
    await exited;
  });
  expect(logOf(stopped)).toContain("leadership transferred");
  await stopped.start();
  await untilVoters(stopped, 3);
  await waitUntil(
    "the restarted manager to know the leader",
    async () => isWorkingManager(await stopped.client.info()) || undefined,
  );
});

test("a leader that is demoted becomes a worker, and another manager leads", async () => {
  const demoted = await writeAfter(async (leader) => {
    const id = await swarm.nodeIdOf(leader);
    // Refused until the restarted manager is connected.
    await waitUntil("the demotion to be accepted", async () => {
      await leader.client.nodes.update(id, (spec) => ({ ...spec, Role: "worker" }));
      return true;
    });
    await waitUntil("the leader to be a worker", async () =>
      (await isManager(leader)) ? undefined : true,
    );
  });
  expect(await isManager(demoted)).toBe(false);
  await untilVoters(await swarm.leader(), 2);
});

test("after a leader has left, the last manager leads alone", async () => {
  await writeAfter((leader) => leader.client.swarm.leave({ force: true }));
  await untilVoters(await swarm.leader(), 1);
});

test("two managers can join at the same time, each as a learner first", async () => {
  const leader = await swarm.leader();
  const { JoinTokens: tokens } = await leader.client.swarm.inspect();
  const { Swarm: info } = await leader.client.info();
  const body = {
    RemoteAddrs: info.RemoteManagers!.map((peer) => peer.Addr),
    JoinToken: tokens.Manager,
  };
  const joiners = await Promise.all(["fourth", "fifth"].map((name) => swarm.startNode(name)));
  await Promise.all(joiners.map((node) => node.client.swarm.join(body)));
  await untilVoters(leader, 3);
  const managers = (await swarm.listNodes()).filter((node) => node.ManagerStatus !== undefined);
  expect(managers.map((node) => node.ManagerStatus?.Learner)).toEqual([
    undefined,
    undefined,
    undefined,
  ]);
  // The current leader became leader when the last of the others had gone.
  expect(logOf(leader).match(/sending the log to a new manager/g)?.length).toBeGreaterThanOrEqual(
    joiners.length,
  );
});
