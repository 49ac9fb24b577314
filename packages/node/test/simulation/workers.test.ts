// Nodes that join, are drained, leave or are removed, and what becomes of their tasks.
import { decodeDispatcherMessage, encodeAgentMessage } from "@waggle/swarm-state";
import { parseAddress } from "@waggle/transport";
import { expect, test } from "vitest";
import { descriptionWith } from "../support/descriptions.ts";
import { frameReader } from "../support/memory-pair.ts";
import { replicas, type Scenario, startScenario } from "./scenario.ts";

const tasksOn = (run: Scenario, host: number) => run.host(host).tasks.running();
const remove = (run: Scenario, host: number, force: boolean) =>
  run.call(1, ({ nodes }) => nodes.remove(`host-${host}`, { force }));

test("a node has its host name from the moment at which `init` or `join` returns", async () => {
  const run = await startScenario(0, 0);
  const [manager, worker] = [run.swarm.addHost(), run.swarm.addHost()];
  await run.settle(run.swarm.init(manager));
  expect((await run.call(1, ({ nodes }) => nodes.inspect("host-1"))).ID).toBe(manager.nodeId);
  await run.settle(run.swarm.join(worker, "worker"));
  expect(await run.call(1, ({ nodes }) => nodes.inspect("host-2"))).toMatchObject({
    ID: worker.nodeId,
    Description: { Hostname: "host-2" },
  });
});

test.each([
  ["at once", false],
  ["when it is reachable again", true],
])("a node that is removed by force stops its tasks %s, and says so", async (_, isCutOff) => {
  const run = await startScenario(1, 1);
  await run.serve(replicas(6));
  if (isCutOff) run.cutOff(2);
  await remove(run, 2, true);
  await run.timeUntil(() => tasksOn(run, 1).length === 6);
  await run.advance(2_000);
  expect(tasksOn(run, 2)).toHaveLength(isCutOff ? 3 : 0);
  run.swarm.network.heal();
  await run.timeUntil(async () => {
    const { Error: problem } = await run.info(2);
    return problem.includes("removed from the swarm. Its tasks were stopped");
  });
  expect((await run.info(2)).ErrorReason).toBe("removed");
  expect(tasksOn(run, 2)).toHaveLength(0);
});

test("drain moves only the tasks of that node, and active allows new ones", async () => {
  const run = await startScenario(1, 1);
  await run.serve(replicas(4));
  const kept = tasksOn(run, 1);
  await run.changeNode(2, { availability: "drain" });
  await run.timeUntil(() => tasksOn(run, 2).length === 0);
  await run.converge();
  expect(tasksOn(run, 1)).toEqual(expect.arrayContaining([...kept]));
  await run.changeNode(2, { availability: "active" });
  const Mode = { Replicated: { Replicas: 6 } };
  await run.call(1, ({ services }) => services.update("app", (spec) => ({ ...spec, Mode })));
  await run.converge();
  expect(tasksOn(run, 2)).toHaveLength(2);
});

test("a worker that leaves is down, its tasks are replaced, and its node can be removed", async () => {
  const run = await startScenario(1, 1);
  await run.serve(replicas(4));
  await run.call(2, ({ swarm }) => swarm.leave());
  await run.timeUntil(() => tasksOn(run, 1).length === 4);
  expect((await run.call(1, ({ nodes }) => nodes.inspect("host-2"))).Status.State).toBe("down");
  await remove(run, 2, false);
  expect(await run.call(1, ({ nodes }) => nodes.list())).toHaveLength(1);
});

test("a worker that is stopped announces its restart, leaves gossip, and keeps its task", async () => {
  const run = await startScenario(1, 1);
  const before = await run.serve(replicas(2));
  await run.settle(run.host(2).stop());
  await run.timeUntil(async () => {
    const { Members } = await run.call(1, ({ swarm }) => swarm.gossip());
    return Members.Left === 1;
  });
  expect(run.node(2).status.state).toBe("disconnected");
  await run.start(2);
  await run.converge();
  expect([run.processes(), run.tasks().length]).toEqual([before, 2]);
});

test("a rebalance moves tasks back to a node that was drained, one at a time", async () => {
  const run = await startScenario(1, 1);
  await run.changeNode(2, { availability: "drain" });
  const before = await run.serve(replicas(4));
  await run.changeNode(2, { availability: "active" });
  const rebalance = async (dryRun: boolean) =>
    (await run.call(1, ({ services }) => services.rebalance(["app"], { dryRun }))).Moves;
  const move = {
    From: { Hostname: "host-1" },
    To: { Hostname: "host-2" },
    Reason: expect.stringMatching(/host-1 has \d tasks of the service/) as string,
  };
  expect(await rebalance(true)).toMatchObject([move, move]);
  await run.advance(2_000);
  expect(run.processes()).toEqual(before);
  await rebalance(false);
  await run.timeUntil(async () => {
    expect(run.processes().length).toBeGreaterThanOrEqual(3);
    const { UpdateStatus } = await run.call(1, ({ services }) => services.inspect("app"));
    return UpdateStatus?.State === "completed";
  });
  expect([tasksOn(run, 1).length, tasksOn(run, 2).length]).toEqual([2, 2]);
  expect(await rebalance(true)).toEqual([]);
});

test("the session of an old release is refused with the upgrade step, but not as a removal", async () => {
  const run = await startScenario(1, 1);
  const { network, identity } = run.host(2).member!;
  const manager = parseAddress(identity.managers[0]!.address);
  const connection = await run.settle(network.dial(manager, "session/1"));
  // The same process, so that the manager does not take it for a copy.
  const { address, runId } = run.node(2).description!;
  const description = { ...descriptionWith(undefined, []), address, runId };
  await run.settle(
    connection.send(encodeAgentMessage({ type: "hello", nodeId: identity.nodeId, description })),
  );
  expect(decodeDispatcherMessage((await run.settle(frameReader(connection)()))!)).toEqual({
    type: "refused",
    fatal: false,
    reason: expect.stringContaining("to 0.30.0 first") as string,
  });
});
