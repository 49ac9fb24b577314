// What a swarm must not notice. Real nodes cannot show this, because a stall of the machine is another fault.
import { expect, test } from "vitest";
import type { Host } from "./host.ts";
import { type Scenario, startScenario } from "./scenario.ts";

/** Of the simulated managers. */
const ELECTION_TIMEOUT_MS = 1_000;

const raftOf = (run: Scenario, host: Host) => run.swarm.cluster.member(host.identity!.raftId!).node;

/** Transfers leadership first, as a node does that gets SIGTERM. */
async function stop(run: Scenario): Promise<void> {
  await raftOf(run, run.host(1)).transferLeadership();
  await run.host(1).stop();
}

/** A manager that leaves the swarm also demotes itself. */
async function demote(run: Scenario): Promise<void> {
  const { id, version, spec } = run.node(1);
  await run.control.updateNode({ id, version, spec: { ...spec, role: "worker" } });
  while (run.host(1).manager !== undefined) await run.swarm.cluster.sleep(10);
}

test.each([
  ["stopped", stop],
  ["demoted", demote],
])("while the leader is %s, no write fails or waits for an election", async (_, go) => {
  const run = await startScenario(3, 0);
  const { cluster } = run.swarm;
  const { term } = cluster.leader!.node.status().core;
  const roles = new Set<string>();
  for (const number of [2, 3]) {
    raftOf(run, run.host(number)).subscribe((event) => {
      if (event.type === "role") roles.add(event.role);
    });
  }
  const { control } = run.host(2).manager!;
  const leader = { isGone: false };
  const writeUntilGone = async (): Promise<void> => {
    for (let count = 0; !leader.isGone || count < 5; count += 1) {
      const startedAtMs = cluster.nowMs;
      const { version, spec } = await control.getCluster();
      const rotate = { workerToken: false, managerToken: false };
      const labels = { count: String(count) };
      await control.updateCluster({ version, spec: { ...spec, labels }, rotate });
      expect(cluster.nowMs - startedAtMs).toBeLessThan(ELECTION_TIMEOUT_MS / 2);
    }
  };
  await run.settle(Promise.all([writeUntilGone(), go(run).then(() => (leader.isGone = true))]));
  await run.advance(5_000);
  expect(cluster.leader!.node.status().core.term).toBe(term + 1);
  // A manager that starts an election after a timeout sends pre-votes first.
  expect(roles).toContain("candidate");
  expect(roles).not.toContain("pre-candidate");
});

test("a manager that reconnects does not disturb the leader", async () => {
  const run = await startScenario(3, 0);
  const coreOf = (number: number) => raftOf(run, run.host(number)).status().core;
  const { term } = coreOf(1);
  run.cutOff(2);
  await run.advance(10 * ELECTION_TIMEOUT_MS);
  expect(coreOf(2)).toMatchObject({ role: "pre-candidate", term });
  await run.heal();
  expect([coreOf(1), coreOf(2)]).toMatchObject([
    { role: "leader", term },
    { role: "follower", term },
  ]);
});

test("a worker that is frozen for 2 s is never down, and no task moves", async () => {
  const run = await startScenario(3, 2);
  const before = await run.serve({ mode: { type: "replicated", replicas: 10 } });
  run.cutOff(5);
  run.host(5).freeze(2_000);
  await run.advance(2_000);
  await run.heal();
  expect(run.everDown.size).toBe(0);
  expect(run.processes()).toEqual(before);
});
