// What a swarm must not notice. Real nodes cannot show this, because a stall of the machine is
// another fault.
import { expect, test } from "vitest";
import { type Scenario, startScenario } from "../simulation/scenario.ts";
import { beginShortage } from "../simulation/shortage.ts";

const ELECTION_TIMEOUT_MS = 500;

/** A manager that leaves the swarm also demotes itself. */
async function demote(run: Scenario): Promise<void> {
  const { id, version, spec } = run.node(1);
  await run.control.updateNode({ id, version, spec: { ...spec, role: "worker" } });
  while (run.host(1).manager !== undefined) await run.swarm.sleep(10);
}

test.each([
  ["stopped", (run: Scenario) => run.host(1).stop()],
  ["demoted", demote],
])("while the leader is %s, no write fails or waits for an election", async (_, go) => {
  const run = await startScenario(3, 0);
  const { swarm } = run;
  const { term } = swarm.leader!.manager!.raftStatus();
  const earlier = swarm.trace.length;
  const { control } = run.host(2).manager!;
  const leader = { isGone: false };
  const writeUntilGone = async (): Promise<void> => {
    for (let count = 0; !leader.isGone || count < 5; count += 1) {
      const startedAtMs = swarm.nowMs;
      const { version, spec } = await control.getCluster();
      const rotate = { workerToken: false, managerToken: false };
      const labels = { count: String(count) };
      await control.updateCluster({ version, spec: { ...spec, labels }, rotate });
      expect(swarm.nowMs - startedAtMs).toBeLessThan(ELECTION_TIMEOUT_MS / 2);
    }
  };
  await run.settle(Promise.all([writeUntilGone(), go(run).then(() => (leader.isGone = true))]));
  await run.advance(5_000);
  expect(swarm.leader!.manager!.raftStatus().term).toBe(term + 1);
  // A manager that starts an election after a timeout sends pre-votes first.
  const logged = swarm.trace
    .slice(earlier)
    .filter((line) => !line.includes("host-1:"))
    .join();
  expect(logged).toContain('"candidate"');
  expect(logged).not.toContain("pre-candidate");
});

test("a manager that reconnects does not disturb the leader", async () => {
  const run = await startScenario(3, 0);
  const coreOf = (number: number) => run.host(number).manager!.raftStatus();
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

test.each([
  ["three workers", [7, 8, 9]],
  ["a follower and a worker", [2, 9]],
  ["the leader and two workers", [1, 8, 9]],
])("%s that suddenly answer 4 to 8 s late keep their tasks", async (_, numbers) => {
  const run = await startScenario(3, 6);
  const before = await run.serve({ mode: { type: "replicated", replicas: 9 } });
  const slow = numbers.map((number) => run.host(number));
  const end = beginShortage(run.swarm, slow, 4_000);
  await run.advance(30_000);
  end();
  await run.heal();
  expect(run.processes()).toEqual(before);
});

test.each([2_000, 10_000])(
  "a worker that is frozen for %i ms is never down, and no task moves",
  async (ms) => {
    const run = await startScenario(3, 2);
    const before = await run.serve({ mode: { type: "replicated", replicas: 10 } });
    run.host(5).freeze(ms);
    await run.advance(ms);
    await run.heal();
    expect(run.everDown.size).toBe(0);
    expect(run.processes()).toEqual(before);
  },
);

test("workers that get less and less CPU are never down, and no task moves", async () => {
  const run = await startScenario(1, 4);
  const before = await run.serve({ mode: { type: "replicated", replicas: 5 } });
  const { hosts, network } = run.swarm;
  for (const lagMs of [250, 500, 1_000, 2_000, 3_000, 3_000, 3_000]) {
    for (const worker of hosts.slice(-2)) {
      worker.starve(lagMs);
      // Packets wait for the CPU too.
      for (const other of hosts) network.slow(other, worker, [lagMs, 2 * lagMs]);
    }
    await run.advance(10_000);
  }
  for (const host of hosts) host.starve(0);
  await run.heal();
  expect(run.everDown.size).toBe(0);
  expect(run.processes()).toEqual(before);
});

// The seed decides which manager leads, and which the workers reach first.
test.each([1, 2, 3, 4])(
  "a restarted manager stays ready if the leader hears late that it had left (seed %d)",
  async (seed) => {
    const run = await startScenario(2, 2, seed);
    await run.advance(3_000);
    await run.settle(run.host(2).stop());
    // Only the workers remember that host 2 left. They declare host 1 dead, and contact it later.
    run.host(1).crash("power");
    await run.advance(12_000);
    run.cutOff(1, 2);
    await run.start(1, 2);
    await run.advance(2_000);
    await run.heal();
    expect(run.everDown).not.toContain(run.host(2).nodeId);
  },
);
