import { describe, expect, test } from "vitest";
import { replicas, type Scenario, startScenario } from "../simulation/scenario.ts";

const isDown = (run: Scenario, host: number) => () => run.node(host).status.state === "down";
const isReplaced = (run: Scenario, host: number) => () =>
  run.tasks().some(({ movedFrom }) => movedFrom?.nodeId === run.node(host).id);

describe("a leader in trouble", () => {
  test.each([1, 2, 9])("is cut off for 8 s, and marks none of %i workers down", async (workers) => {
    const run = await startScenario(1, workers);
    const before = await run.serve(replicas(2 * workers + 2));
    run.cutOff(1);
    await run.advance(8_000);
    await run.heal();
    expect(run.everDown.size).toBe(0);
    expect(run.processes()).toEqual(before);
  });

  test.each([8_000, 120_000])("is frozen for %i ms, and marks no node down", async (ms) => {
    const run = await startScenario(1, 2);
    const before = await run.serve(replicas(6));
    run.cutOff(1);
    await run.advance(1_500);
    run.host(1).freeze(ms);
    await run.advance(ms + 500);
    await run.heal();
    expect(run.everDown.size).toBe(0);
    expect(run.processes()).toEqual(before);
  });

  test("goes on planning after a suspend that passes the time of its next check", async () => {
    const run = await startScenario(1, 2);
    await run.serve(replicas(3));
    run.host(3).crash("power");
    await run.advance(60_000);
    run.swarm.suspend(25 * 3_600_000);
    const Mode = { Replicated: { Replicas: 4 } };
    await run.call(1, ({ services }) => services.update("app", (spec) => ({ ...spec, Mode })));
    expect(await run.timeUntil(() => run.processes().length === 4)).toBeLessThan(5_000);
  });

  test("answers a crash in 3 s again when the node has returned", async () => {
    const run = await startScenario(1, 2);
    await run.serve(replicas(3));
    run.cutOff(1);
    await run.advance(20_000);
    run.swarm.network.heal();
    await run.advance(12_000);
    run.host(2).crash("process");
    expect(await run.timeUntil(isReplaced(run, 2))).toBeLessThan(3_500);
  });

  test("does not wait for ever if the only worker has lost its power", async () => {
    const run = await startScenario(1, 1);
    await run.serve(replicas(2));
    run.cutOff(2);
    expect(await run.timeUntil(isReplaced(run, 2))).toBeLessThan(45_000);
  });
});

describe("one node that fails", () => {
  test.each([1, 2])("is answered in about 3 s if it is one of %i workers", async (workers) => {
    const run = await startScenario(1, workers);
    await run.serve(replicas(3));
    run.host(2).crash("process");
    expect(await run.timeUntil(isReplaced(run, 2))).toBeLessThan(3_500);
  });

  test.each([
    ["the leader", 1],
    ["a follower", 2],
    ["another follower", 3],
    ["a worker", 4],
  ])("is answered within 15 s if it falls silent: %s", async (_, host) => {
    const run = await startScenario(3, 2);
    await run.serve(replicas(5));
    run.cutOff(host);
    expect(await run.timeUntil(() => run.processes().length === 6)).toBeLessThan(15_000);
    await run.advance(30_000);
    expect(run.everDown.size).toBe(1);
  });

  test.each(["crash", "cut"])("gets the time that the swarm sets: %s", async (fault) => {
    const run = await startScenario(1, 2);
    await run.changeSwarm({ nodeDownMs: 20_000 });
    if (fault === "crash") run.host(2).crash("process");
    else run.cutOff(2);
    await run.advance(19_000);
    expect(run.everDown.size).toBe(0);
    expect(await run.timeUntil(isDown(run, 2))).toBeLessThan(11_000);
  });
});

describe("many nodes that fail at once", () => {
  test("are down at once, and keep their tasks if they return", async () => {
    const run = await startScenario(1, 5);
    const before = await run.serve(replicas(12));
    run.cutOff(4, 5, 6);
    await run.advance(25_000);
    expect(run.everDown.size).toBe(3);
    expect(await run.explain(4)).toContain("replacement-held");
    expect(await run.explain()).toContain("replacement-held");
    await run.heal();
    expect(run.processes()).toEqual(before);
    expect(run.tasks()).toHaveLength(12);
  });

  test("lose their tasks after a wait, one node after the other, also under a new leader", async () => {
    const run = await startScenario(3, 4);
    await run.serve(replicas(7));
    const failed = [4, 5, 6, 7];
    const replaced = () => failed.filter((host) => isReplaced(run, host)()).length;
    for (const host of failed) run.host(host).crash("power");
    await run.advance(30_000);
    expect(replaced()).toBe(0);
    await run.timeUntil(() => replaced() === 1);
    expect(await run.timeUntil(() => replaced() === 2)).toBeGreaterThan(9_000);
    await run.settle(run.swarm.leader!.stop());
    await run.advance(5_000);
    expect(replaced()).toBe(2);
    expect(await run.timeUntil(() => replaced() === 4)).toBeLessThan(45_000);
  });

  test("keep them for longer while they return one after the other", async () => {
    const run = await startScenario(1, 5);
    const before = await run.serve(replicas(6));
    for (const away of [[4, 5, 6], [5, 6], [6]]) {
      run.swarm.network.heal();
      run.cutOff(...away);
      await run.advance(20_000);
    }
    await run.heal();
    expect(run.processes()).toEqual(before);
  });

  test("lose them at once when the user drains them", async () => {
    const run = await startScenario(1, 2);
    await run.serve(replicas(3));
    for (const host of [2, 3]) run.host(host).crash("power");
    await run.advance(5_000);
    await run.changeNode(2, { availability: "drain" });
    await run.advance(1_000);
    expect([isReplaced(run, 2)(), isReplaced(run, 3)()]).toEqual([true, false]);
  });
});

describe("a node that returns", () => {
  /** Only host 4 can run the tasks. */
  async function pinned(change: Parameters<Scenario["serve"]>[0]) {
    const run = await startScenario(3, 1);
    await run.changeNode(4, { labels: { only: "here" } });
    const before = await run.serve(change, ["node.labels.only==here"]);
    run.cutOff(4);
    await run.advance(20_000);
    expect(run.everDown.size).toBe(1);
    return { run, before };
  }

  test.each([
    ["whose replacements are pending", replicas(3)],
    ["of a global service", { mode: { type: "global" } } as const],
  ])("keeps tasks %s", async (_, change) => {
    const { run, before } = await pinned(change);
    await run.heal();
    expect(run.processes()).toEqual(before);
    expect(run.tasks()).toHaveLength(before.length);
  });

  test("loses them if the service forbids that", async () => {
    const labels = { "waggle.keep-returned-tasks": "false" };
    const { run, before } = await pinned({ ...replicas(2), labels });
    await run.heal();
    expect(run.processes().filter((process) => before.includes(process))).toEqual([]);
  });

  test("gets new tasks for those that ended meanwhile", async () => {
    const { run } = await pinned(replicas(2));
    run.host(4).crash("power");
    await run.settle(run.host(4).start());
    await run.heal();
    expect(run.processes()).toHaveLength(2);
  });

  test("stops a task whose replacement runs", async () => {
    const run = await startScenario(3, 1);
    await run.serve(replicas(4));
    run.cutOff(4);
    await run.advance(20_000);
    expect(run.processes()).toHaveLength(5);
    await run.heal();
    expect(run.host(4).tasks.running()).toEqual([]);
  });
});

describe("an orderly stop", () => {
  test.each([
    ["a worker", 3, 4],
    ["a follower", 3, 2],
    ["the leader", 3, 1],
    ["the only manager", 1, 1],
    ["the only worker", 1, 2],
  ])("of %s for 50 s replaces no task", async (_, managers, host) => {
    const run = await startScenario(managers, 1);
    const before = await run.serve(replicas(8));
    await run.settle(run.host(host).stop());
    await run.advance(50_000);
    await run.settle(run.host(host).start());
    await run.heal();
    expect(run.everDown.size).toBe(0);
    expect(run.processes()).toEqual(before);
  });

  test("gets no new tasks, and ends after 60 s, also under a new leader", async () => {
    const run = await startScenario(3, 1);
    await run.settle(run.host(4).stop());
    await run.serve(replicas(4));
    expect(run.processes()).toHaveLength(4);
    expect(await run.explain(4)).toContain("node-restarting");
    run.swarm.leader!.crash("process");
    await run.advance(35_000);
    expect(run.node(4).status.state).toBe("disconnected");
    expect(await run.timeUntil(isDown(run, 4))).toBeLessThan(6_000);
  });

  test("gets the time that the swarm sets, and does not delay the answer to a later crash", async () => {
    const run = await startScenario(1, 2);
    await run.changeSwarm({ nodeRestartMs: 300_000 });
    await run.settle(run.host(2).stop());
    await run.advance(290_000);
    await run.settle(run.host(2).start());
    await run.advance(20_000);
    expect(run.everDown.size).toBe(0);
    run.host(2).crash("process");
    expect(await run.timeUntil(isDown(run, 2))).toBeLessThan(3_500);
  });

  test.each(["drain", "remove"])("does not delay the user's command: %s", async (command) => {
    const run = await startScenario(1, 1);
    await run.serve(replicas(2));
    await run.settle(run.host(2).stop());
    if (command === "drain") await run.changeNode(2, { availability: "drain" });
    else await run.settle(run.control.removeNode({ id: run.node(2).id, force: false }));
    await run.advance(2_000);
    expect(run.host(1).tasks.running()).toHaveLength(2);
  });

  test("is assumed for a node with the label, which announces nothing", async () => {
    const run = await startScenario(1, 2);
    const before = await run.serve(replicas(3));
    await run.changeNode(2, { labels: { "waggle.expect-restart": "true" } });
    run.host(2).crash("process");
    await run.advance(50_000);
    expect(run.node(2).status.state).toBe("disconnected");
    await run.settle(run.host(2).start());
    await run.heal();
    expect(run.processes()).toEqual(before);
    run.host(2).crash("process");
    expect(await run.timeUntil(isDown(run, 2))).toBeLessThan(65_000);
  });
});
