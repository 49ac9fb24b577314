// Tasks that end while their node can reach no manager. Managers come first among the hosts, and
// run no tasks.
import { defaultTaskSpec, type RestartPolicy, type ServiceSpec } from "@waggle/swarm-state";
import { describe, expect, test } from "vitest";
import { replicas, type Scenario, startScenario } from "../simulation/scenario.ts";

const ALONE_MS = 13_000;
const DATA = { type: "volume", source: "data", target: "/data", readOnly: false } as const;

async function serve(
  run: Scenario,
  spec: Partial<ServiceSpec>,
  { restart = {}, mounts }: { restart?: Partial<RestartPolicy>; mounts?: (typeof DATA)[] } = {},
): Promise<string[]> {
  for (const { number, manager } of run.swarm.hosts) {
    if (manager !== undefined) await run.changeNode(number, { labels: { tasks: "no" } });
  }
  const plain = defaultTaskSpec({ image: "nginx", ...(mounts && { mounts }) });
  const placement = { ...plain.placement, constraints: ["node.labels.tasks!=no"] };
  const task = { ...plain, placement, restart: { ...plain.restart, ...restart } };
  return run.serve({ task, ...spec });
}

const hostOf = (process: string) => Number.parseInt(process);
const idOf = (process: string) => process.split(":")[1]!;
const kill = (run: Scenario, process: string) =>
  run.host(hostOf(process)).tasks.kill(idOf(process));
const messageOf = (run: Scenario, process: string) =>
  run
    .host(hostOf(process))
    .member!.agent.tasks()
    .find(({ id }) => id === idOf(process))!.status.message;

async function settleDown(run: Scenario): Promise<void> {
  run.swarm.network.heal();
  // Nodes reconnect, and the leader gives them 15 s.
  await run.advance(25_000);
  await run.converge();
}

async function reboot(run: Scenario, number: number): Promise<void> {
  run.host(number).crash("power");
  await run.start(number);
  await run.advance(ALONE_MS + 2_000);
}

describe("a task that crashes", () => {
  test.each([
    ["all managers", [1, 2, 3], 20_000],
    ["all managers, just before", [1, 2, 3], 0],
    ["the quorum", [2, 3], 20_000],
    ["the quorum, just before", [2, 3], 1_000],
  ])("is restarted after the loss of %s, and adopted later", async (_, lost, beforeMs) => {
    const run = await startScenario(3, 3);
    const before = await serve(run, replicas(3));
    for (const number of lost) run.host(number).crash("power");
    await run.advance(beforeMs);
    for (const process of before) kill(run, process);
    await run.advance(ALONE_MS);
    expect(run.processes()).toEqual(before);
    await run.start(...lost);
    await settleDown(run);
    expect(run.processes()).toEqual(before);
    expect(run.tasks().map(({ status }) => status.localRestarts)).toMatchObject(
      before.map(() => ({ count: 1, error: "task: non-zero exit (137)" })),
    );
    expect(await run.explain()).toContain("restarted-by-node");
  });

  test("waits for its delay, and is left to the managers if they return meanwhile", async () => {
    const run = await startScenario(1, 1);
    const [process] = await serve(run, replicas(1), { restart: { delayMs: 60_000 } });
    run.kill(1);
    kill(run, process!);
    await run.advance(40_000);
    expect(run.processes()).toEqual([]);
    await run.start(1);
    await run.converge();
    expect(run.tasks().map(({ status }) => status.state)).toEqual(
      expect.arrayContaining(["failed", "running"]),
    );
    expect(run.processes()).toHaveLength(1);
    expect(run.processes()).not.toEqual([process]);
  });

  test("uses up the attempts of its policy, over a restart of the node, and managers add none", async () => {
    const run = await startScenario(1, 1);
    const before = await serve(run, replicas(2), { restart: { maxAttempts: 2 } });
    run.kill(1);
    const running: number[] = [];
    for (let crash = 0; crash < 3; crash++) {
      kill(run, before[0]!);
      await run.restart(2);
      await run.advance(ALONE_MS + 2_000);
      running.push(run.processes().length);
    }
    await run.start(1);
    await run.advance(60_000);
    expect([...running, run.processes().length]).toEqual([2, 2, 1, 1]);
    expect(await run.explain()).toContain("not-restarted");
  });

  test("too often within the window of its policy stays down", async () => {
    const run = await startScenario(1, 1);
    const restart = { maxAttempts: 3, windowMs: 120_000 };
    const [process] = await serve(run, replicas(1), { restart });
    run.kill(1);
    const running: number[] = [];
    for (let crash = 0; crash < 4; crash++) {
      kill(run, process!);
      await run.advance(ALONE_MS);
      running.push(run.processes().length);
    }
    expect(running).toEqual([1, 1, 1, 0]);
  });

  test("is reported by a node that restarted after it", async () => {
    const run = await startScenario(1, 1);
    const before = await serve(run, replicas(1));
    run.kill(1);
    kill(run, before[0]!);
    await run.advance(ALONE_MS);
    await run.restart(2);
    await run.start(1);
    await settleDown(run);
    expect(run.processes()).toEqual(before);
    expect(run.tasks()[0]!.status.localRestarts?.count).toBe(1);
  });

  test("on a node that is cut off stays down if it is the only replica", async () => {
    const run = await startScenario(1, 2);
    const [process] = await serve(run, replicas(1));
    run.cutOff(hostOf(process!));
    kill(run, process!);
    await run.advance(60_000);
    expect(run.processes()).toHaveLength(1);
    expect(run.processes()).not.toEqual([process]);
    expect(messageOf(run, process!)).toMatch(/it is the only replica/);
    await settleDown(run);
  });

  test("on a node that was removed stays down", async () => {
    const run = await startScenario(1, 1);
    await serve(run, replicas(2));
    await run.call(1, ({ nodes }) => nodes.remove("host-2", { force: true }));
    await run.advance(5_000);
    run.kill(1);
    await run.restart(2);
    await run.advance(60_000);
    expect(run.processes()).toEqual([]);
  });
});

describe("after a reboot", () => {
  test("tasks wait and say why, until the operator allows them", async () => {
    const run = await startScenario(1, 1);
    const before = await serve(run, replicas(2));
    run.host(1).crash("power");
    await reboot(run, 2);
    await run.restart(2);
    await run.advance(60_000);
    expect(run.processes()).toEqual([]);
    expect(messageOf(run, before[0]!)).toMatch(/--resume-tasks safe/);
    run.host(2).resumeTasks = "safe";
    await run.restart(2);
    await run.advance(ALONE_MS + 2_000);
    expect(run.processes().sort()).toEqual(before.sort());
    await run.start(1);
    await settleDown(run);
    expect(run.processes().sort()).toEqual(before);
  });

  test("a single replica that was replaced gets no second instance", async () => {
    const run = await startScenario(1, 2);
    const [process] = await serve(run, replicas(1));
    const host = run.host(hostOf(process!));
    host.resumeTasks = "safe";
    host.crash("power");
    await run.advance(60_000);
    const replacement = run.processes();
    run.host(1).crash("power");
    await run.start(host.number);
    await run.advance(120_000);
    expect([replacement.length, run.processes()]).toEqual([1, replacement]);
    await run.start(1);
    await settleDown(run);
    expect(run.processes()).toEqual(replacement);
  });

  test.each(["preparing", "starting"])("a single replica that was %s waits too", async (state) => {
    const run = await startScenario(1, 1);
    const host = run.host(2);
    host.resumeTasks = "safe";
    await serve(run, replicas(0));
    const Mode = { Replicated: { Replicas: 1 } };
    await run.call(1, ({ services }) => services.update("app", (spec) => ({ ...spec, Mode })));
    await run.timeUntil(() => host.member!.agent.tasks()[0]?.status.state === state, 1);
    host.tasks.stopEngine("freeze", 2_000);
    await run.advance(1_000);
    run.host(1).crash("power");
    await reboot(run, 2);
    expect(run.processes()).toEqual([]);
    await run.start(1);
    await run.converge();
  });

  test.each([
    ["safe", 0],
    ["all", 2],
  ] as const)("with `%s`, %i of two tasks with a local volume return", async (which, count) => {
    const run = await startScenario(1, 1);
    run.host(2).resumeTasks = which;
    await serve(run, replicas(2), { mounts: [DATA] });
    run.host(1).crash("power");
    await reboot(run, 2);
    expect(run.processes()).toHaveLength(count);
  });

  test("replicas that were replaced are stopped when the managers return", async () => {
    const run = await startScenario(1, 2);
    await serve(run, replicas(2));
    run.host(2).resumeTasks = "safe";
    run.host(2).crash("power");
    await run.advance(60_000);
    const replacements = run.processes();
    run.host(1).crash("power");
    await run.start(2);
    await run.advance(ALONE_MS + 6_000);
    expect(run.processes()).toHaveLength(3);
    await run.start(1);
    await settleDown(run);
    expect(run.processes()).toEqual(replacements);
  });

  test("jobs wait for the managers", async () => {
    const run = await startScenario(1, 1);
    run.host(2).resumeTasks = "all";
    const mode = { type: "replicated-job", maxConcurrent: 1, totalCompletions: 1_000 } as const;
    await serve(run, { mode }, { restart: { condition: "on-failure" } });
    await run.timeUntil(() => run.processes().length === 1, 10);
    run.host(1).crash("power");
    await reboot(run, 2);
    await run.advance(20_000);
    expect(
      run
        .host(2)
        .member!.agent.tasks()
        .filter(({ status }) => status.localRestarts),
    ).toEqual([]);
  });
});
