import type { TaskStatus } from "@waggle/swarm-state";
import { describe, expect, test } from "vitest";
import type { StackSpec } from "../../../src/index.ts";
import { refused } from "../../support/control.ts";
import { FORCE, job, restart, service, stack, StagedStack } from "./staged-stack.ts";

const ACCEPT = { accept: ["job-may-run"] };
const SOON = { timeoutMs: 50_000 };
const SCRIPT = { task: restart("none"), labels: { "waggle.compose": "true" } };
const ADVICE = /may still be running on node b.* check .*--accept job-may-run/;

const KINDS: [string, string, (version: string) => StackSpec["services"][number]][] = [
  ["a job", "once", (version) => job("once", version)],
  [
    "a step before a service",
    "api-pre-start-1",
    (version) => service("api", "1", { preStart: [service("step", version)] }),
  ],
  ["a service without restarts", "once", (version) => service("once", version, SCRIPT)],
];

async function loseB({ swarm }: StagedStack): Promise<void> {
  await swarm.disconnect("b");
  swarm.suspect("b", ["a"], "a");
  await swarm.pass(5_000);
}

async function offer({ swarm }: StagedStack, availability: "pause" | "active"): Promise<void> {
  for (const name of ["a", "c"]) await swarm.updateNode(name, { availability });
}

describe.for(KINDS)("%s", ([, name, make]) => {
  const spec = stack([service("db"), make("long")]);
  const runs = ({ created }: StagedStack) => created.filter((it) => it.startsWith(`${name}:`));

  /** Revision 2 has started it on node `b`, which reports this. */
  async function begun(report: Partial<TaskStatus> = { state: "starting" }) {
    const run = await StagedStack.start();
    const { swarm } = run;
    await run.deploy(stack([service("db")]));
    await offer(run, "pause");
    const usual = swarm.behaviour;
    const node = { report };
    const isOnB = ({ nodeId }: { nodeId: string }) => nodeId === swarm.node("b").id;
    swarm.behaviour = (task) =>
      task.service.name === name && isOnB(task) ? node.report : usual(task);
    await run.submit(spec, SOON);
    await run.pass(2_000);
    await offer(run, "active");
    return { run, node };
  }

  test.for(["ready", "starting"] as const)(
    "is lost in the state %s, and runs again only when a user accepts that",
    async (state) => {
      const { run } = await begun({ state });
      await loseB(run);
      expect((await run.statuses()).join()).toMatch(ADVICE);
      run.changeLeader();
      expect((await run.submit(spec, { timeoutMs: 5_000 })).number).toBe(2);
      expect(await run.finish()).toEqual(["1 deployed", "2 failed", "3 deployed as 1"]);
      expect((await run.failure())?.message).toMatch(ADVICE);
      expect((await run.swarm.explain("service", name)).replaceAll("\n", " ")).toMatch(ADVICE);
      for (const more of [{}, FORCE]) expect(await refused(run.submit(spec, more))).toMatch(ADVICE);
      expect(runs(run)).toHaveLength(1);
      run.endsLongJobs = true;
      expect((await run.deploy(spec, ACCEPT)).at(-1)).toBe("4 deployed");
      expect(runs(run)).toHaveLength(2);
      expect((await run.swarm.api.planStack({ name: "shop", spec })).hazards).toEqual([]);
    },
  );

  test("runs again at once if the user accepts that while the deployment waits", async () => {
    const { run } = await begun();
    await loseB(run);
    run.endsLongJobs = true;
    expect(await run.deploy(spec, ACCEPT)).toEqual(["1 deployed", "2 replaced", "3 deployed"]);
  });

  test("has its result when its node returns", async () => {
    const { run, node } = await begun();
    await loseB(run);
    await run.pass(33_000);
    await run.swarm.connect("b");
    run.swarm.stops = false;
    node.report = { state: "complete" };
    expect(await run.finish()).toEqual(["1 deployed", "2 deployed"]);
    expect(runs(run)).toHaveLength(1);
  });

  test("fails the deployment when its node is removed, and may still run there", async () => {
    const { run } = await begun();
    await loseB(run);
    await run.swarm.api.removeNode({ id: run.swarm.node("b").id, force: true });
    await run.pass(2_000);
    expect((await run.failure())?.message).toMatch(/may still be running .* which was removed/);
    await run.finish();
    expect(await refused(run.submit(spec))).toContain("--accept job-may-run");
    expect(runs(run)).toHaveLength(1);
  });

  test("that a drain has stopped runs again with the next deployment", async () => {
    const { run, node } = await begun({ state: "running" });
    await run.swarm.updateNode("b", { availability: "drain" });
    expect((await run.finish()).at(-1)).toBe("3 deployed as 1");
    expect((await run.failure())?.message).toContain("interrupted: node b was drained");
    expect(runs(run)).toHaveLength(1);
    [node.report, run.endsLongJobs] = [{ state: "complete" }, true];
    expect((await run.deploy(spec)).at(-1)).toBe("4 deployed");
  });

  test("starts elsewhere if its node was lost before it could start", async () => {
    const run = await StagedStack.start();
    await offer(run, "pause");
    run.swarm.prepares = false;
    run.swarm.preparation = () => ({ state: "preparing" });
    await run.submit(stack([make("1")]));
    await run.pass(2_000);
    await loseB(run);
    await offer(run, "active");
    run.swarm.prepares = true;
    run.swarm.preparation = () => ({ state: "ready" });
    expect(await run.finish()).toEqual(["1 deployed"]);
    expect(runs(run)).toHaveLength(2);
  });
});

test("a deployment that waits for an earlier job does not repeat it when its node is lost", async () => {
  const run = await StagedStack.start();
  await offer(run, "pause");
  await run.deploy(stack([job("once", "long")]), { timeoutMs: 5_000 });
  await offer(run, "active");
  await run.submit(stack([job("once", "2")]), SOON);
  await loseB(run);
  expect(await run.finish()).toEqual(["1 failed", "2 failed"]);
  expect((await run.failure())?.message).toMatch(ADVICE);
  expect(run.created).toEqual(["once:long"]);
});

test.for([
  ["a script that has completed", true, ["once:1", "once:crash"]],
  ["a worker", false, ["once:1", "once:crash", "once:1"]],
] as const)("a rollback of %s, without restarts", async ([, completes, created]) => {
  const run = await StagedStack.start();
  const usual = run.swarm.behaviour;
  run.swarm.behaviour = (task) =>
    completes && task.specVersion === run.swarm.tasks("once")[0]?.specVersion
      ? { state: "complete" }
      : usual(task);
  await run.deploy(stack([service("once", "1", SCRIPT)]));
  expect((await run.deploy(stack([service("once", "crash", SCRIPT)]))).at(-1)).toBe(
    "3 deployed as 1",
  );
  expect(run.created).toEqual(created);
});
