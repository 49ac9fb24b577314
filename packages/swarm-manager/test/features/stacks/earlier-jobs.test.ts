import { describe, expect, test } from "vitest";
import { LOST_TASK_WAIT_MS } from "../../../src/rules/limits.ts";
import { refused } from "../../support/control.ts";
import {
  after,
  FORCE,
  job,
  restart,
  ROLLED_BACK,
  service,
  shop,
  stack,
  StagedStack,
} from "./staged-stack.ts";

const REPLACED = ["1 deployed", "2 replaced", "3 deployed as 1"];

const onB = {
  task: {
    ...restart("none"),
    placement: { ...job("any").spec.task.placement, constraints: ["node.hostname==b"] },
  },
};

async function cutOffB({ swarm }: StagedStack): Promise<void> {
  await swarm.disconnect("b");
  swarm.suspect("b", ["a"], "a");
}

/** Revision 2 has changed `db`, and added a job that is running. */
async function migrating(migrate = job("migrate", "long")): Promise<StagedStack> {
  const run = await StagedStack.start();
  await run.deploy(stack([service("db")]));
  await run.submit(stack([service("db", "2"), migrate]));
  await run.pass(2_000);
  return run;
}

describe("a running job", () => {
  test("ends before the rollback after a failure, also under a new leader", async () => {
    const run = await StagedStack.start();
    await run.deploy(stack([service("db"), service("web")]));
    await run.submit(stack([service("db", "2"), service("web", "crash"), job("migrate", "long")]));
    for (let round = 0; round < 6; round++) await run.pass(10_000);
    run.changeLeader();
    await run.pass(10_000);
    expect(run.running()).toEqual(expect.arrayContaining(["db:2", "migrate:long"]));
    expect(await run.statuses()).toEqual([
      "db waiting: waits until the job migrate has ended",
      "web waiting: waits until the job migrate has ended",
      "migrate updating: is still running, and gets 10 min to end. --force stops it half way",
    ]);
    expect(await run.swarm.explain("service", "migrate")).toContain(
      "Revision 3 of stack shop waits for it: is still running",
    );
    run.endsLongJobs = true;
    expect(await run.finish()).toEqual(ROLLED_BACK);
    expect([run.running(), run.names("service")]).toEqual([
      ["db:1", "web:1"],
      ["db", "web"],
    ]);
  });

  test("before a service ends before a rollback by hand", async () => {
    const run = await StagedStack.start();
    await run.deploy(stack([service("api"), service("db")]));
    await run.submit(shop("2", "long"));
    await run.pass(2_000);
    expect(await run.plan()).toContain(
      "The job api-pre-start-1 is running. No service changes until it has ended.",
    );
    await run.submit();
    await run.pass(10_000);
    expect(run.running()).toContain("api-pre-start-1:long");
    run.endsLongJobs = true;
    expect(await run.finish()).toEqual(REPLACED);
  });

  test("with several replicas runs them all before a rollback", async () => {
    const mode = { type: "replicated-job", maxConcurrent: 1, totalCompletions: 3 } as const;
    const run = await migrating(job("migrate", "long", { mode }));
    await run.submit();
    run.endsLongJobs = true;
    expect(await run.finish()).toEqual(REPLACED);
    expect(run.created.filter((task) => task === "migrate:long")).toHaveLength(3);
  });

  test("is stopped by force, also when a rollback waits for it already", async () => {
    const run = await migrating();
    await run.submit();
    expect(await run.plan(undefined, FORCE)).toContain(
      "The job migrate is running, and is stopped half way.",
    );
    expect((await run.deploy(undefined, FORCE)).at(-1)).toBe("4 deployed as 1");
    expect(run.running()).toEqual(["db:1"]);
  });

  test("outlasts the deadline: a rollback restores the rest, and a deployment changes nothing", async () => {
    const run = await migrating();
    const timeoutMs = 20_000;
    expect((await run.deploy(undefined, { timeoutMs })).at(-1)).toBe("3 failed as 1");
    expect((await run.failure())?.message).toMatch(/^it is still running after 20 s/);
    expect(run.running()).toEqual(["db:1", "migrate:long"]);
    const next = stack([service("db", "3"), job("migrate", "3")]);
    expect((await run.deploy(next, { timeoutMs })).at(-1)).toBe("4 failed");
    expect(run.running()).toEqual(["db:1", "migrate:long"]);
    run.endsLongJobs = true;
    expect((await run.deploy(next)).at(-1)).toBe("5 deployed");
  });

  test("whose node is down delays a rollback only for a while", async () => {
    const run = await migrating(job("migrate", "long", onB));
    await cutOffB(run);
    await run.submit();
    await run.pass(LOST_TASK_WAIT_MS - 5_000);
    expect(run.running()).toContain("db:2");
    expect(await run.finish()).toEqual(REPLACED);
  });

  test("of a schedule ends before a deployment removes the job", async () => {
    const run = await StagedStack.start();
    const labels = { "waggle.schedule": "*/60 * * * *" };
    await run.deploy(stack([service("db"), job("backup", "long", { labels })]));
    await run.swarm.api.runJob({ id: run.service("backup")!.id, replace: false });
    await run.pass(1_000);
    await run.submit(stack([service("db")]));
    await run.pass(10_000);
    expect(run.running()).toEqual(["backup:long", "db:1"]);
    run.endsLongJobs = true;
    expect(await run.finish()).toEqual(["1 deployed", "2 deployed"]);
    expect(run.names("service")).toEqual(["db"]);
  });
});

test("a second deployment waits for its turn, unless it is forced", async () => {
  const run = await migrating();
  const next = stack([service("db", "3"), job("migrate", "3")]);
  expect((await run.swarm.api.planStack({ name: "shop", spec: next })).waitsFor).toBe(2);
  expect(await refused(run.submit(next))).toMatch(/revision 2 of stack shop is still being/);
  expect(await run.deploy(next, FORCE)).toEqual(["1 deployed", "2 replaced", "3 deployed"]);
  expect(run.running()).toEqual(["db:3"]);
});

describe("a job that has not begun", () => {
  const spec = (version: string, parts = {}) =>
    stack([
      job("migrate", version, { ...onB, ...parts }),
      service("web", version, after("migrate", "completed")),
    ]);
  const mayStart = ({ swarm }: StagedStack) =>
    swarm.tasks("migrate").filter(({ desiredState }) => /ready|running/.test(desiredState));

  test.each([
    ["replicated", {}],
    ["global", { mode: { type: "global-job" } }],
  ])("(%s) does not start when its node returns after a rollback", async (_mode, parts) => {
    const run = await StagedStack.start();
    await run.deploy(spec("1", parts));
    await cutOffB(run);
    await run.pass(10_000);
    await run.submit(spec("long", parts));
    await run.pass(2_000);
    expect(await run.deploy()).toEqual(REPLACED);
    await run.swarm.connect("b");
    await run.pass(10_000);
    expect(run.running()).toEqual(["web:1"]);
  });

  test("and has a schedule starts with the restored spec", async () => {
    const run = await StagedStack.start();
    const labels = { "waggle.schedule": "*/60 * * * *" };
    for (const version of ["1", "long"]) {
      await run.deploy(stack([job("backup", version, { ...onB, labels })]));
    }
    await run.swarm.updateNode("b", { availability: "pause" });
    await run.swarm.api.runJob({ id: run.service("backup")!.id, replace: false });
    await run.pass(1_000);
    await run.deploy();
    await run.swarm.updateNode("b", { availability: "active" });
    await run.pass(2_000);
    expect([run.created, run.running()]).toEqual([["backup:long", "backup:1"], []]);
  });

  test.each([
    ["a rollback", undefined, {}],
    ["a forced deployment", stack([service("web")]), FORCE],
  ])("but has a node is cancelled in the write of %s", async (_what, next, more) => {
    const run = await StagedStack.start();
    await run.deploy(spec("1"));
    run.swarm.prepares = false;
    await run.submit(spec("2"));
    await run.pass(2_000);
    expect(mayStart(run)).toMatchObject([{ desiredState: "ready", status: { state: "assigned" } }]);
    await run.submit(next, more);
    expect(mayStart(run)).toEqual([]);
  });
});

test.each(["global", "global-job"] as const)(
  "a service in mode %s that fits on no node fails the deployment",
  async (type) => {
    const run = await StagedStack.start();
    const placed = (constraint: string) => {
      const placement = { ...onB.task.placement, constraints: [constraint] };
      return stack([
        service("web", "1", { mode: { type }, task: { ...restart("on-failure"), placement } }),
      ]);
    };
    await run.deploy(stack([service("db")]));
    expect(await run.deploy(placed("node.labels.edge==true"))).toEqual(ROLLED_BACK);
    expect((await run.failure())?.message).toMatch(
      /^a task fits on no node; .* no node can run it/,
    );
  },
);
