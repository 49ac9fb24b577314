import { readFile } from "node:fs/promises";
import type { NodeJson, TaskJson } from "@waggle/client";
import { type LocalNode, startSwarm, type TestSwarm, waitUntil } from "@waggle/local-swarm/testing";
import { afterAll, beforeAll, expect, test } from "vitest";

const REPLICAS = 6;
/** One more replica per node. So each of the nodes with the fewest tasks gets at least one. */
const GROWN = REPLICAS + 4;

let swarm: TestSwarm;
let service: string;
let first: LocalNode;
let second: LocalNode;
let third: LocalNode;
let worker: LocalNode;

beforeAll(async () => {
  swarm = await startSwarm({ managers: 0, workers: 0 });
  [first, second, third, worker] = await Promise.all([
    swarm.startNode("first"),
    swarm.startNode("second"),
    swarm.startNode("third"),
    swarm.startNode("worker"),
  ]);
  await first.client.swarm.init({ Spec: {} });
  await join(worker, "Worker");
  // A new node is ready a moment after it joined. Before that, all tasks would go to the other node and stay there.
  await untilReady(first, worker);
  service = await swarm.createService("sleepers", REPLICAS);
  await swarm.running(service, REPLICAS);
});

afterAll(() => swarm.stop());

async function join(node: LocalNode, role: "Manager" | "Worker"): Promise<string> {
  const api = await swarm.api();
  const { JoinTokens: tokens } = await api.swarm.inspect();
  const { Swarm: info } = await api.info();
  const remotes = (info.RemoteManagers ?? []).map((peer) => peer.Addr);
  const body = { RemoteAddrs: remotes, JoinToken: tokens[role] };
  await node.client.swarm.join(body);
  return swarm.nodeIdOf(node);
}

function nodesAsSeenBy(node: LocalNode): Promise<NodeJson[]> {
  return node.client.nodes.list();
}

async function nodeById(id: string): Promise<NodeJson | undefined> {
  return (await swarm.listNodes()).find((node) => node.ID === id);
}

async function changeNode(id: string, change: Partial<NodeJson["Spec"]>): Promise<void> {
  const api = await swarm.api();
  await api.nodes.update(id, (spec) => ({ ...spec, ...change }));
}

/** Writes through one node and reads through others. */
async function expectWritable(through: LocalNode, ...readers: LocalNode[]): Promise<void> {
  const mark = String(performance.now());
  await through.client.services.update(service, (spec) => ({ ...spec, Labels: { mark } }));
  for (const reader of readers) {
    const seen = await reader.client.services.inspect(service);
    expect(seen.Spec.Labels).toEqual({ mark });
  }
}

async function untilManagers(seenBy: LocalNode, ids: readonly string[]): Promise<void> {
  const managers = async (): Promise<NodeJson[]> =>
    (await nodesAsSeenBy(seenBy)).filter((node) => node.ManagerStatus !== undefined);
  await waitUntil(
    `${ids.length} reachable managers, one of them leading`,
    async () => {
      const found = await managers();
      const sound =
        found.length === ids.length &&
        found.every((node) => ids.includes(node.ID)) &&
        found.every((node) => node.ManagerStatus?.Reachability === "reachable") &&
        found.filter((node) => node.ManagerStatus?.Leader === true).length === 1;
      return sound ? true : undefined;
    },
    {
      describe: async () => JSON.stringify((await managers()).map((node) => node.ManagerStatus)),
    },
  );
}

async function untilReady(...nodes: LocalNode[]): Promise<void> {
  for (const node of nodes) {
    const id = await swarm.nodeIdOf(node);
    await waitUntil(
      `${node.name} to be ready`,
      async () => ((await nodeById(id))?.Status.State === "ready" ? true : undefined),
      { describe: async () => JSON.stringify(await nodeById(id)) },
    );
  }
}

async function followerOf(...managers: LocalNode[]): Promise<LocalNode> {
  const leader = await swarm.leader();
  return managers.find((manager) => manager !== leader)!;
}

/** Returns the process of each slot on the given node. */
function processesOn(tasks: readonly TaskJson[], nodeId: string): (number | undefined)[] {
  return tasks
    .filter((task) => task.NodeID === nodeId)
    .map((task) => task.Status.ContainerStatus?.PID);
}

test("a second manager joins; then both are needed for a quorum", async () => {
  const ids = [await swarm.nodeIdOf(first), await join(second, "Manager")];
  await untilManagers(first, ids);
  await untilManagers(second, ids);
  await expectWritable(second, first);
  await expectWritable(first, second);

  await swarm.kill(second);
  await expect(expectWritable(first)).rejects.toThrow();
  await second.start();
  await waitUntil("writes to go on", async () => {
    await expectWritable(first, second);
    return true;
  });
  await untilManagers(second, ids);
});

test("a third manager joins, also through a follower", async () => {
  const ids = [await swarm.nodeIdOf(first), await swarm.nodeIdOf(second)];
  ids.push(await join(third, "Manager"));
  for (const node of [first, second, third]) await untilManagers(node, ids);
  await expectWritable(third, first, second);
});

test("a manager whose missing entries were compacted catches up with a snapshot", async () => {
  const api = await swarm.api();
  const raft = { SnapshotInterval: 30, LogEntriesForSlowFollowers: 5 };
  await api.swarm.update((spec) => ({ ...spec, Raft: raft }));
  const behind = await followerOf(first, second, third);
  const behindId = await swarm.nodeIdOf(behind);
  await swarm.kill(behind);
  // The leader keeps the log for a manager that it heard a moment ago.
  await expect
    .poll(async () => (await nodeById(behindId))?.ManagerStatus?.Reachability)
    .toBe("unreachable");
  for (let round = 0; round < 80; round += 1) await expectWritable(await swarm.leader());
  await behind.start();
  await waitUntil("the manager that was down to know what was written meanwhile", async () => {
    await expectWritable(behind, behind);
    return true;
  });
  expect(await readFile(behind.logFile, "utf8")).toContain("state restored from");
  // It also counts in the quorum: with it, two of three managers are enough.
  const other = [first, second, third].find((node) => node !== behind)!;
  await swarm.kill(other);
  await waitUntil("writes to go on without the other", async () => {
    await expectWritable(behind, behind);
    return true;
  });
  await other.start();
  // Its node may still count as ready. But the leader can leave properly only when it reaches this manager again.
  const ids = await Promise.all([first, second, third].map((node) => swarm.nodeIdOf(node)));
  for (const node of [first, second, third]) await untilManagers(node, ids);
  await untilReady(first, second, third, worker);
  await swarm.running(service, REPLICAS);
});

test("the leader leaves with --force: the others continue, and its node can be removed", async () => {
  const leader = await swarm.leader();
  const id = await swarm.nodeIdOf(leader);
  const workerId = await swarm.nodeIdOf(worker);
  const before = processesOn(await swarm.running(service, REPLICAS), workerId);
  expect(before).not.toEqual([]);
  await leader.client.swarm.leave({ force: true });
  const others = [first, second, third].filter((node) => node !== leader);
  // The Raft group has removed it by now. Its node loses the manager status with a later write.
  for (const node of others) {
    expect((await node.client.nodes.inspect(id)).Spec.Role).toBe("worker");
    expect((await node.client.info()).Swarm.Raft?.Voters).toBe(2);
  }
  const otherIds = await Promise.all(others.map((node) => swarm.nodeIdOf(node)));
  for (const node of others) await untilManagers(node, otherIds);
  await expectWritable(others[0]!, others[1]!);
  const after = await swarm.runningOutside([id], service, REPLICAS);
  expect(processesOn(after, workerId)).toEqual(expect.arrayContaining(before));
  await waitUntil("the node that left to be removed", async () => {
    await (await swarm.api()).nodes.remove(id);
    return true;
  });
  expect(await nodeById(id)).toBeUndefined();
  const info = await leader.client.info();
  expect(info.Swarm).toMatchObject({ LocalNodeState: "inactive", NodeID: "" });
});

test("one of two managers leaves: the other continues alone", async () => {
  const managers = [first, second, third].filter((node) => node.pid !== undefined);
  const states = await Promise.all(managers.map(async (node) => (await node.client.info()).Swarm));
  const active = managers.filter((_, at) => states[at]!.ControlAvailable);
  expect(active).toHaveLength(2);
  const leader = await swarm.leader();
  const left = active.find((node) => node !== leader)!;
  await leader.client.swarm.leave({ force: true });
  await untilManagers(left, [await swarm.nodeIdOf(left)]);
  await expectWritable(left, left);
  await swarm.running(service, REPLICAS);
});

test("a demoted manager continues as a worker", async () => {
  const [alone] = await managersNow();
  const others = [first, second, third].filter((node) => node !== alone);
  for (const node of others) await join(node, "Manager");
  await untilReady(first, second, third);
  for (const pick of ["a follower", "the leader"]) {
    const leader = await swarm.leader();
    const managers = await managersNow();
    const demoted = pick === "the leader" ? leader : managers.find((node) => node !== leader)!;
    const id = await swarm.nodeIdOf(demoted);
    await changeNode(id, { Role: "worker" });
    await waitUntil(
      `${pick} to be a worker`,
      async () => {
        const info = await demoted.client.info();
        const node = await nodeById(id);
        return !info.Swarm.ControlAvailable && node?.ManagerStatus === undefined ? true : undefined;
      },
      { describe: async () => JSON.stringify(await nodeById(id)) },
    );
    await expect(nodesAsSeenBy(demoted)).rejects.toThrow(/not a swarm manager/);
    await untilReady(demoted);
    const there = await swarm.createService(pick.replace(" ", "-"), 1, {
      constraint: [`node.id==${id}`],
    });
    const [task] = await swarm.running(there, 1);
    expect(task!.NodeID).toBe(id);
    await (await swarm.api()).services.remove(there);
  }
  expect(await managersNow()).toHaveLength(1);
  // It is still a manager after a restart.
  const [manager] = await managersNow();
  const restarted = [first, second, third].find((node) => node !== manager)!;
  await swarm.kill(restarted);
  await restarted.start();
  const { Swarm: info } = await restarted.client.info();
  expect(info).toMatchObject({ LocalNodeState: "active", ControlAvailable: false });
  await untilReady(first, second, third, worker);
});

async function managersNow(): Promise<LocalNode[]> {
  const found: LocalNode[] = [];
  for (const node of [first, second, third]) {
    if ((await node.client.info()).Swarm.ControlAvailable) found.push(node);
  }
  return found;
}

test("drain moves the tasks of a node, and active allows new ones", async () => {
  const id = await swarm.nodeIdOf(worker);
  const elsewhere = (await swarm.running(service, REPLICAS)).filter((task) => task.NodeID !== id);
  const before = (await swarm.tasks(service)).map((task) => [task.NodeID, task.Status]);
  expect(elsewhere.length, `no task is on ${id}: ${JSON.stringify(before)}`).toBeLessThan(REPLICAS);
  await changeNode(id, { Availability: "drain" });
  const moved = await swarm.runningOutside([id], service, REPLICAS);
  for (const task of elsewhere)
    expect(moved.find(({ ID: same }) => same === task.ID)?.Status).toEqual(task.Status);
  await changeNode(id, { Availability: "active" });
  await swarm.updateService(service, (spec) => ({
    ...spec,
    Mode: { Replicated: { Replicas: GROWN } },
  }));
  const grown = await swarm.running(service, GROWN);
  const history = (await swarm.tasks(service)).map((task) => [task.NodeID, task.Status]);
  const seen = JSON.stringify({ elsewhere, node: await nodeById(id), history }, undefined, 1);
  expect(
    grown.map((task) => task.NodeID),
    `nothing was placed on ${id}: ${seen}`,
  ).toContain(id);
});

test("a worker leaves: its tasks run on other nodes, and node rm removes it", async () => {
  const id = await swarm.nodeIdOf(worker);
  await worker.client.swarm.leave();
  const after = await swarm.runningOutside([id], service, GROWN);
  expect(after).toHaveLength(GROWN);
  expect((await nodeById(id))?.Status.State).toBe("down");
  await (await swarm.api()).nodes.remove(id);
  expect(await nodeById(id)).toBeUndefined();
});

test("a manager without a quorum can leave with --force", async () => {
  const [alone] = await managersNow();
  await join(worker, "Manager");
  await untilManagers(alone!, await Promise.all([alone!, worker].map((n) => swarm.nodeIdOf(n))));
  await swarm.kill(worker);
  await expect(alone!.client.swarm.leave()).rejects.toThrow(/--force/);
  await alone!.client.swarm.leave({ force: true });
  const { Swarm: info } = await alone!.client.info();
  expect(info).toMatchObject({ LocalNodeState: "inactive", NodeID: "" });
  await alone!.client.swarm.init({ Spec: {} });
  await waitUntil("the new swarm to have one node", async () =>
    (await nodesAsSeenBy(alone!)).length === 1 ? true : undefined,
  );
});
