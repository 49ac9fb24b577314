// Nodes without a session, which gossip still sees.
import { expect, test } from "vitest";
import { replicas, startScenario } from "./scenario.ts";

test.each([
  ["replicated", replicas(3)],
  ["global", { mode: { type: "global" } } as const],
])("a node that is `unknown` for a while keeps the task of a %s service", async (_, mode) => {
  const run = await startScenario(1, 2);
  const before = await run.serve(mode);
  run.swarm.network.cut(run.host(3), run.host(1));
  await run.timeUntil(() => run.node(3).status.state !== "ready");
  expect(run.node(3).status.state).toBe("unknown");
  expect(await run.explain(3)).toContain("node-suspected");
  run.swarm.network.heal();
  await run.timeUntil(() => run.node(3).status.state === "ready");
  await run.advance(60_000);
  expect([run.processes(), run.tasks().length]).toEqual([before, 3]);
});

test("no task moves while workers return one by one to managers that have all restarted", async () => {
  const run = await startScenario(3, 14);
  const before = await run.serve(replicas(17));
  const { hosts, network } = run.swarm;
  const [managers, waiting] = [hosts.slice(0, 3), hosts.slice(3)];
  for (const manager of managers) manager.crash("process");
  const started = Promise.all(managers.map((manager) => manager.start()));
  while (waiting.shift() !== undefined) {
    network.heal();
    for (const worker of waiting) for (const manager of managers) network.cut(worker, manager);
    await run.advance(10_000);
  }
  await started;
  await run.converge();
  expect([run.processes(), run.tasks().length]).toEqual([before, 17]);
});
