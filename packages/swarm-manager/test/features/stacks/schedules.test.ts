import { expect, test } from "vitest";
import { refused } from "../../support/control.ts";
import { after, job, ROLLED_BACK, service, stack, StagedStack } from "./staged-stack.ts";

const labels = { "waggle.schedule": "*/60 * * * *" };
const backup = (version: string, more = {}) => job("backup", version, { labels, ...more });

test("a deployment starts no run of a scheduled job, and the same spec changes nothing", async () => {
  const run = await StagedStack.start();
  const spec = stack([service("db"), backup("1", after("db", "healthy", { restarts: true }))]);
  expect(await run.plan(spec)).toEqual(["create service db", "create job backup"]);
  await run.deploy(spec);
  expect(await run.plan(spec)).toEqual([]);
  expect(await run.deploy(spec)).toEqual(["1 deployed"]);
  expect(await run.statuses()).toContain("backup ready: has the schedule */60 * * * * (UTC)");
  expect(run.created).toEqual(["db:1"]);
});

test("a deployment neither waits for a run nor stops it, and its rollback restores the job", async () => {
  const run = await StagedStack.start();
  await run.deploy(stack([service("db"), backup("slow")]));
  await run.swarm.api.runJob({ id: run.service("backup")!.id, replace: false });
  expect(await run.plan(stack([service("db"), backup("2")]))).toEqual([
    "update job backup; entrypoint changes",
  ]);
  expect(await run.deploy(stack([service("db", "missing"), backup("2")]))).toEqual(ROLLED_BACK);
  expect(run.service("backup")?.spec.task.container.command).toEqual(["run", "slow"]);
  expect(run.swarm.tasks("backup").map(({ desiredState }) => desiredState)).toEqual(["running"]);
});

test.each([
  [["failed"], "run 1 failed"],
  [["timed-out", "running"], "run 1 timed out"],
  [["failed", "succeeded"], undefined],
] as const)("the status of a job with the runs %s", async (states, failedRun) => {
  const run = await StagedStack.start();
  await run.deploy(stack([backup("1")]));
  const runs = states.map((state, at) => ({
    iteration: at + 1,
    state,
    startedAtMs: 0,
    message: "",
  }));
  const stored = run.service("backup")!;
  await run.swarm.store.update((tx) =>
    tx.update({ ...stored, schedule: { ...stored.schedule!, runs } }),
  );
  const [status] = (await run.swarm.api.getStack("shop")).services;
  expect([status?.state, status?.failedRun]).toEqual(["ready", failedRun]);
  const { summary } = await run.swarm.api.explainStack("shop");
  expect(summary).toContain(`Ready: ${failedRun ? 0 : 1} of 1`);
});

test("a job that loses its schedule runs with the deployment", async () => {
  const run = await StagedStack.start();
  await run.deploy(stack([backup("1")]));
  expect(await run.plan(stack([job("backup")]))).toEqual([
    "run job backup; label waggle.schedule: */60 * * * * → unset",
  ]);
  await run.deploy(stack([job("backup")]));
  expect(run.created).toEqual(["backup:1"]);
});

test("the plan warns of a scheduled job that would fit on no node", async () => {
  const run = await StagedStack.start();
  const { task } = backup("1").spec;
  const placement = { ...task.placement, constraints: ["node.hostname==nowhere"] };
  const [, warning] = await run.plan(stack([backup("1", { task: { ...task, placement } })]));
  expect(warning).toContain("1 task of backup would stay pending");
});

test.each([
  [[service("api", "1", after("backup", "started")), backup("1")], "api depends on backup, but"],
  [[backup("1", { preStart: [service("step")] })], "backup has a schedule, so it cannot"],
  [[backup("1", { labels: { "waggle.schedule": "0 0 30 2 *" } })], "service backup: the schedule"],
])("a stack with a schedule that cannot work is refused: %#", async (services, message) => {
  const run = await StagedStack.start();
  expect(await refused(run.submit(stack(services)))).toContain(message);
});
