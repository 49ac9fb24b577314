// Managers that join, leave, are demoted or are cut off, as the Engine API shows them.
import { describe, expect, test } from "vitest";
import { replicas, type Scenario, startScenario } from "../simulation/scenario.ts";

const INACTIVE = { LocalNodeState: "inactive", NodeID: "" };
const WORKER = { LocalNodeState: "active", ControlAvailable: false };

const leave = (run: Scenario, host: number, force: boolean) =>
  run.call(host, ({ swarm }) => swarm.leave({ force }));
const demote = (run: Scenario, host: number) =>
  run.call(1, ({ nodes }) => nodes.update(`host-${host}`, (spec) => ({ ...spec, Role: "worker" })));

/** Waits until each of these hosts lists exactly them as reachable voters, with one leader. */
async function untilManagers(run: Scenario, ...hosts: number[]): Promise<void> {
  const wanted = hosts.map((host) => `host-${host} reachable`).join();
  for (const host of hosts) {
    await run.timeUntil(async () => {
      const nodes = await run.call(host, (client) => client.nodes.list());
      const voters = nodes.flatMap(({ Description, ManagerStatus: status }) =>
        status
          ? [`${Description.Hostname} ${status.Learner ? "learner" : status.Reachability}`]
          : [],
      );
      const leaders = nodes.filter(({ ManagerStatus }) => ManagerStatus?.Leader === true);
      return voters.sort().join() === wanted && leaders.length === 1;
    });
    expect((await run.info(host)).Raft).toMatchObject({ Voters: hosts.length, Learners: 0 });
  }
}

describe("a manager that joins", () => {
  test("as the second is needed for a quorum", async () => {
    const run = await startScenario(2, 0);
    await untilManagers(run, 1, 2);
    await run.write(2, 1);
    run.kill(2);
    await expect(run.write(1)).rejects.toThrow(/leader/);
    await run.start(2);
    await untilManagers(run, 1, 2);
    await run.write(1, 2);
  });

  test("can do so through a follower", async () => {
    const run = await startScenario(2, 0);
    await run.settle(run.swarm.join(run.swarm.addHost(), "manager", run.host(2)));
    await untilManagers(run, 1, 2, 3);
    await run.write(3, 1, 2);
  });

  test("at the same time as another is a learner first", async () => {
    const run = await startScenario(1, 0);
    const joiners = [run.swarm.addHost(), run.swarm.addHost()];
    await run.settle(Promise.all(joiners.map((host) => run.swarm.join(host, "manager"))));
    await untilManagers(run, 1, 2, 3);
    const sent = run
      .logOf(1)
      .match(/sending the log to a new manager.*/g)
      ?.join();
    for (const { member } of joiners) expect(sent).toContain(member!.identity.manager!.raftId);
  });
});

test("a manager whose missing entries were compacted catches up with a snapshot, and votes", async () => {
  const run = await startScenario(3, 0);
  const Raft = { SnapshotInterval: 30, LogEntriesForSlowFollowers: 5 };
  await run.call(1, ({ swarm }) => swarm.update((spec) => ({ ...spec, Raft })));
  run.kill(3);
  // The leader keeps the log for a manager that it heard a moment ago.
  await run.timeUntil(async () => {
    const { ManagerStatus } = await run.call(1, ({ nodes }) => nodes.inspect("host-3"));
    return ManagerStatus?.Reachability === "unreachable";
  });
  for (let round = 0; round < 80; round += 1) await run.write(1);
  await run.start(3);
  await untilManagers(run, 1, 2, 3);
  expect(run.logOf(3)).toContain("state restored from");
  run.kill(2);
  await run.write(3, 3);
});

test("a manager elects and follows a leader whose promotion it missed", async () => {
  const run = await startScenario(3, 1);
  run.kill(3);
  await run.changeNode(4, { role: "manager" });
  await run.timeUntil(async () => (await run.info(4)).Raft?.Voters === 4);
  await demote(run, 2);
  await run.timeUntil(async () => (await run.info(4)).Raft?.Voters === 3);
  run.kill(1, 2);
  await run.start(3);
  await run.timeUntil(() => run.swarm.leader?.number === 4);
  await run.write(3, 4);
});

test("a leader that is stopped transfers leadership first, and returns as a voter", async () => {
  const run = await startScenario(3, 0);
  await run.settle(run.host(1).stop());
  expect(run.logOf(1)).toContain("leadership transferred");
  await run.write(2, 3);
  await run.start(1);
  await untilManagers(run, 1, 2, 3);
});

describe("a manager that leaves with force", () => {
  test("is a worker for the others, which continue, and its node can be removed", async () => {
    const run = await startScenario(3, 1);
    await run.serve(replicas(6));
    const kept = run.host(4).tasks.running();
    expect(kept).not.toEqual([]);
    await leave(run, 1, true);
    expect(await run.info(1)).toMatchObject(INACTIVE);
    for (const host of [2, 3]) {
      const { Spec } = await run.call(host, ({ nodes }) => nodes.inspect("host-1"));
      expect([Spec.Role, (await run.info(host)).Raft?.Voters]).toEqual(["worker", 2]);
    }
    await untilManagers(run, 2, 3);
    await run.write(2, 3);
    await run.timeUntil(() => run.processes().length === 6);
    await run.call(2, ({ nodes }) => nodes.remove("host-1"));
    expect(await run.call(2, ({ nodes }) => nodes.list())).toHaveLength(3);
    await run.converge();
    expect(run.host(4).tasks.running()).toEqual(expect.arrayContaining([...kept]));
  });

  test("lets the other of two continue alone", async () => {
    const run = await startScenario(2, 0);
    await run.serve(replicas(4));
    await leave(run, 1, true);
    await untilManagers(run, 2);
    await run.write(2, 2);
    await run.timeUntil(() => run.host(2).tasks.running().length === 4);
  });

  test("needs no quorum, and can create a new swarm", async () => {
    const run = await startScenario(2, 0);
    run.kill(2);
    await expect(leave(run, 1, false)).rejects.toThrow(/--force/);
    await leave(run, 1, true);
    expect(await run.info(1)).toMatchObject(INACTIVE);
    await run.call(1, ({ swarm }) => swarm.init());
    expect(await run.call(1, ({ nodes }) => nodes.list())).toHaveLength(1);
  });
});

test.each([
  ["follower", 3, [1, 2]],
  ["leader", 1, [2, 3]],
])("a demoted %s continues as a worker, also after a restart", async (_, host, others) => {
  const run = await startScenario(3, 0);
  await demote(run, host);
  await run.converge();
  await untilManagers(run, ...others);
  await expect(run.call(host, ({ nodes }) => nodes.list())).rejects.toThrow(/not a swarm manager/);
  await run.untilServing(2, 3);
  await run.restart(host);
  expect(await run.info(host)).toMatchObject(WORKER);
  await run.untilServing(2, 3);
});

describe("a manager that is cut off", () => {
  test("is replaced as the leader, refuses requests, and later follows the new one", async () => {
    const run = await startScenario(3, 0);
    run.cutOff(1);
    await run.timeUntil(() => (run.swarm.leader?.number ?? 1) !== 1);
    await run.write(2, 3);
    await expect(run.call(1, ({ swarm }) => swarm.inspect())).rejects.toThrow(/leader/);
    run.swarm.network.heal();
    await untilManagers(run, 1, 2, 3);
    await run.write(2, 1);
    expect(await run.info(1)).toMatchObject({ Error: "", Raft: { Role: "follower" } });
  });

  test("and demoted becomes a worker when it reconnects", async () => {
    const run = await startScenario(3, 0);
    run.cutOff(3);
    await demote(run, 3);
    await untilManagers(run, 1, 2);
    await run.timeUntil(async () => (await run.info(3)).Raft?.Role === "pre-candidate");
    expect((await run.info(3)).Raft).toMatchObject({ Voters: 3, PreVote: true, CheckQuorum: true });
    run.swarm.network.heal();
    await run.timeUntil(async () => (await run.info(3)).Raft === undefined);
    expect(await run.info(3)).toMatchObject(WORKER);
  });
});
