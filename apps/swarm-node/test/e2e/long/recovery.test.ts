import { rmSync, watch } from "node:fs";
import { join } from "node:path";
import type { TaskJson } from "@waggle/client";
import {
  isWorkingManager,
  type LocalNode,
  startCommand,
  startSwarm,
  type TestSwarm,
  waitUntil,
} from "@waggle/local-swarm/testing";
import { afterAll, beforeAll, expect, test } from "vitest";
import { isRunning } from "../processes.ts";

/** The request of `docker swarm init --force-new-cluster`. */
const FORCE_NEW_CLUSTER = {
  ListenAddr: "0.0.0.0:2377",
  AdvertiseAddr: "",
  DataPathAddr: "",
  DataPathPort: 0,
  ForceNewCluster: true,
  Spec: {
    Labels: null,
    Orchestration: {},
    Raft: {},
    Dispatcher: {},
    CAConfig: {},
    TaskDefaults: {},
  },
  AutoLockManagers: false,
  Availability: "active",
  DefaultAddrPool: null,
  SubnetSize: 24,
};
const DRY_RUN = { DryRun: true };
const REPLICAS = 4;

let swarm: TestSwarm;
let worker: LocalNode;
let survivor: LocalNode;
let lost: readonly LocalNode[];
/** A service whose only task runs on the worker, and one on all nodes. */
let pinned: string;
let spread: string;
let before: TaskJson;

beforeAll(async () => {
  swarm = await startSwarm({ managers: 3, workers: 1 });
  worker = swarm.workers[0]!;
  // Not the leader, because it may not know yet that its last entries are committed.
  const leader = await swarm.leader();
  survivor = swarm.managers.find((manager) => manager !== leader)!;
  lost = swarm.managers.filter((manager) => manager !== survivor);
  const constraint = [`node.id==${await swarm.nodeIdOf(worker)}`];
  pinned = await swarm.createService("pinned", 1, { constraint });
  spread = await swarm.createService("spread", REPLICAS);
  await leader.client.secrets.create({ Name: "key", Data: "a2V5" });
  [before] = (await swarm.running(pinned, 1)) as [TaskJson];
  await swarm.running(spread, REPLICAS);
});

afterAll(() => swarm.stop());

function pidOf(task: TaskJson): number {
  return task.Status.ContainerStatus!.PID;
}

async function leaderless(): Promise<void> {
  await waitUntil("the survivor to be without a leader", async () =>
    isWorkingManager(await survivor.client.info()) ? undefined : true,
  );
}

test("a recovery is refused if it is not necessary or not possible", async () => {
  const newcomer = await swarm.startNode("newcomer");
  const refusals: readonly (readonly [LocalNode, RegExp])[] = [
    [survivor, /majority of this swarm's managers works.*Nothing changed/],
    [worker, /is a worker.*Nothing changed/],
    [newcomer, /not part of a swarm.*Nothing changed/],
  ];
  for (const [node, reason] of refusals) {
    await expect(
      node.client.request("POST", "/swarm/init", { body: FORCE_NEW_CLUSTER }),
    ).rejects.toThrow(reason);
    await expect(node.client.swarm.recover(DRY_RUN)).rejects.toThrow(reason);
  }
  await newcomer.stop();
});

test("without a quorum, errors explain the recovery, and a dry run shows its effect", async () => {
  for (const node of lost) await swarm.kill(node);
  await leaderless();
  const { Swarm: info } = await survivor.client.info();
  expect(info.Error).toContain("docker swarm init --force-new-cluster");
  const calls = [
    survivor.client.services.list(),
    survivor.client.secrets.create({ Name: "new", Data: "" }),
    survivor.client.swarm.leave(),
  ];
  await Promise.all(
    calls.map((call) => expect(call).rejects.toThrow(/docker swarm init --force-new-cluster/)),
  );

  const plan = await survivor.client.swarm.recover(DRY_RUN);
  expect(plan).toMatchObject({
    NodeID: await swarm.nodeIdOf(survivor),
    Nodes: 2,
    Services: 2,
    Backup: "",
  });
  expect(plan.RemovedManagers.map(({ Hostname: name }) => name).sort()).toEqual(
    lost.map(({ name }) => name).sort(),
  );
  expect((await survivor.client.info()).Swarm).toMatchObject({
    ControlAvailable: true,
    Error: expect.stringContaining("does not have a leader") as string,
  });
});

test("a node that is killed during the recovery can be recovered again", async () => {
  // The recovery writes this file after the new log. Opening a pipe blocks, so it cannot end before the node is killed.
  const pipe = join(survivor.dataDirectory, "raft", "identity.json.new");
  expect(await startCommand("mkfifo", [pipe]).result).toMatchObject({ code: 0 });
  const exited = survivor.exited();
  const watcher = watch(survivor.dataDirectory, (_, name) => {
    if (name?.startsWith("raft-") === true) survivor.signal("SIGKILL");
  });
  await expect(
    survivor.client.request("POST", "/swarm/init", { body: FORCE_NEW_CLUSTER }),
  ).rejects.toThrow();
  await exited;
  watcher.close();
  rmSync(pipe);
  await survivor.start();
  await survivor.client.request("POST", "/swarm/init", { body: FORCE_NEW_CLUSTER });
});

test("the remaining manager keeps all services, and no task on a running worker restarts", async () => {
  const ids = [await swarm.nodeIdOf(survivor), await swarm.nodeIdOf(worker)];
  expect((await swarm.listNodes()).map(({ ID: id }) => id).sort()).toEqual(ids.sort());
  const lostIds = await Promise.all(lost.map((node) => swarm.nodeIdOf(node)));
  const moved = await swarm.runningOutside(lostIds, spread, REPLICAS);
  expect(moved.filter(({ NodeID: id = "" }) => !ids.includes(id))).toEqual([]);
  await waitUntil("the worker to be ready", async () =>
    (await swarm.listNodes()).every((node) => node.Status.State === "ready") ? true : undefined,
  );
  const [task] = await swarm.running(pinned, 1);
  expect(task).toMatchObject({ ID: before.ID });
  expect(pidOf(task!)).toBe(pidOf(before));
  expect(isRunning(pidOf(before))).toBe(true);
  expect(JSON.stringify(await survivor.client.secrets.list())).toContain('"Name":"key"');
  const added = await swarm.createService("added", 1);
  await swarm.running(added, 1);
  expect((await survivor.client.info()).Swarm).toMatchObject({
    Managers: 1,
    Error: "",
  });
});

test("lost managers that return together do not continue the old swarm, and can join again", async () => {
  await Promise.all(lost.map((node) => node.start()));
  for (const node of lost) {
    await waitUntil(
      `${node.name} to be told what to do`,
      async () => {
        const { Swarm: info } = await node.client.info();
        return !info.ControlAvailable && info.Error.includes("join again") ? true : undefined;
      },
      {
        describe: async () => JSON.stringify((await node.client.info()).Swarm),
      },
    );
  }
  expect(await swarm.listNodes()).toHaveLength(2);
  const { JoinTokens: tokens } = await survivor.client.swarm.inspect();
  const { Swarm: info } = await survivor.client.info();
  const RemoteAddrs = (info.RemoteManagers ?? []).map((peer) => peer.Addr);
  expect(RemoteAddrs).toHaveLength(1);
  for (const node of lost) {
    await node.client.swarm.leave({ force: true });
    await node.client.swarm.join({ RemoteAddrs, JoinToken: tokens.Manager });
  }
  await waitUntil(
    "three managers",
    async () => {
      const nodes = await swarm.listNodes();
      const managers = nodes.filter((node) => node.ManagerStatus?.Reachability === "reachable");
      return nodes.length === 4 && managers.length === 3 ? true : undefined;
    },
    { describe: async () => JSON.stringify(await swarm.listNodes()) },
  );
  expect(pidOf((await swarm.running(pinned, 1))[0]!)).toBe(pidOf(before));
});
