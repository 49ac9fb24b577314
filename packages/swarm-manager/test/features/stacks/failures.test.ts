import { DEFAULT_UPDATE_CONFIG } from "@waggle/swarm-state";
import { describe, expect, test } from "vitest";
import { app, on, StagedData } from "./staged-data.ts";
import { DEPLOYMENTS_KEPT, FAILED_TASK_KEPT_MS } from "../../../src/features/stacks/limits.ts";
import { description } from "../../support/samples.ts";
import {
  after,
  job,
  network,
  replicas,
  restart,
  ROLLED_BACK,
  service,
  shop,
  stack,
  StagedStack,
} from "./staged-stack.ts";

const ORDERS = ["stop-first", "start-first"] as const;

describe("a failure", () => {
  test.each(
    ORDERS.flatMap((order) => ["crash", "missing"].map((version) => [version, order] as const)),
  )("(%s, %s) rolls the whole stack back within half a minute", async (version, order) => {
    const run = await StagedStack.start();
    const parts = { ...replicas(2), update: { ...DEFAULT_UPDATE_CONFIG, order } };
    await run.deploy(stack([service("api", "1", parts), service("web")]));
    const { createdAtMs } = await run.submit(
      stack([service("api", version, parts), service("web", "2")]),
    );
    expect(await run.finish()).toEqual(ROLLED_BACK);
    expect(run.latest!.createdAtMs - createdAtMs).toBeLessThan(30_000);
    expect(run.running()).toEqual(["api:1", "api:1", "web:1"]);
    expect((await run.failure())?.message).toMatch(/^task api\.\d (failed|was rejected) again on/);
  });

  test.each(ORDERS)("of one task is forgiven (%s)", async (order) => {
    const run = await StagedStack.start();
    const parts = { ...replicas(3), update: { ...DEFAULT_UPDATE_CONFIG, order } };
    await run.deploy(stack([service("api", "1", parts)]));
    expect(await run.deploy(stack([service("api", "flaky", parts)]))).toEqual([
      "1 deployed",
      "2 deployed",
    ]);
    expect(run.running()).toEqual(["api:flaky", "api:flaky", "api:flaky"]);
  });

  test("is noticed if the service rolls itself back", async () => {
    const run = await StagedStack.start();
    const update = { ...DEFAULT_UPDATE_CONFIG, failureAction: "rollback" } as const;
    await run.deploy(stack([service("api", "1", { update })]));
    expect(await run.deploy(stack([service("api", "crash", { update })]))).toEqual(ROLLED_BACK);
  });

  test("of a job changes no service, and its rollback runs no job", async () => {
    const run = await StagedStack.start();
    await run.deploy(shop("1"));
    run.created.length = 0;
    expect(await run.deploy(shop("2", "crash"))).toEqual(ROLLED_BACK);
    expect(run.created).toEqual(["api-pre-start-1:crash"]);
  });

  test("of a job that became a service removes that service", async () => {
    const run = await StagedStack.start();
    await run.deploy(stack([service("web"), job("seed")]));
    expect(await run.deploy(stack([service("web"), service("seed", "crash")]))).toEqual(
      ROLLED_BACK,
    );
    expect(run.names("service")).toEqual(["web"]);
  });

  test("keeps its task for a while, although the rollback removes the service", async () => {
    const run = await StagedStack.start({ taskHistoryLimit: 2 });
    await run.deploy(stack([service("web")]));
    await run.deploy(
      stack([service("web"), job("seed", "crash", { task: restart("on-failure") })]),
    );
    expect(run.names("service")).toEqual(["web"]);
    expect(run.swarm.tasks("seed").map(({ id }) => id)).toEqual([(await run.failure())?.taskId]);
    await run.pass(FAILED_TASK_KEPT_MS);
    expect(run.swarm.tasks("seed")).toEqual([]);
  });

  test("keeps no task after the removal of the stack, also if its revision has left the history", async () => {
    const run = await StagedStack.start();
    await run.deploy(stack([service("web")]));
    await run.deploy(stack([service("web"), job("seed", "crash")]));
    for (let count = 0; count < DEPLOYMENTS_KEPT; count++) {
      await run.deploy(stack([service("web", `v${count}`)]));
    }
    expect(run.swarm.tasks("seed")).toHaveLength(1);
    await run.swarm.api.removeStack({ name: "shop" });
    await run.pass(1_000);
    expect(run.swarm.tasks("seed")).toEqual([]);
  });

  test("comes soon for a task that fits nowhere, and at the deadline for one that hangs", async () => {
    const run = await StagedStack.start();
    const task = { reservations: { nanoCpus: 1e12, memoryBytes: 0 } };
    const large = stack([service("web", "1", { task })]);
    expect((await run.plan(large))[1]).toMatch(/^1 task of web would stay pending/);
    expect(await run.deploy(large)).toEqual(["1 failed"]);
    expect((await run.failure())?.message).toMatch(/^a task fits on no node/);
    await run.deploy(stack([service("web", "slow")]), { timeoutMs: 20_000 });
    expect((await run.failure())?.message).toMatch(/^no progress for 20 s/);
    expect(run.names("service")).toEqual(["web"]);
  });

  test("does not come from a node that is lost", async () => {
    const run = await StagedStack.start();
    await run.submit(stack([service("web", "1", replicas(3))]));
    await run.pass(1_000);
    await run.swarm.disconnect("b");
    run.swarm.suspect("b", ["a"], "a");
    expect(await run.finish()).toEqual(["1 deployed"]);
    expect(run.created).toHaveLength(4);
  });

  test("of an optional dependency does not stop the others", async () => {
    const run = await StagedStack.start();
    const web = service("web", "1", after("cache", "healthy", { isRequired: false }));
    expect(await run.deploy(stack([web, service("cache", "missing")]))).toEqual(["1 deployed"]);
    expect(run.running()).toEqual(["web:1"]);
  });

  test("of the rollback stops, but restores the other services", async () => {
    const run = await StagedStack.start();
    const spec = (version: string) =>
      stack([service("db", version), service("api", version, after("db", "started"))]);
    await run.deploy(spec("1"));
    await run.submit(spec("2"));
    await run.pass(2_000);
    const { behaviour } = run.swarm;
    run.swarm.behaviour = (task) =>
      task.service.name === "db" ? { state: "failed" } : behaviour(task);
    expect(await run.finish()).toEqual(["1 deployed", "2 failed", "3 failed as 1"]);
    expect(run.running()).toEqual(["api:1"]);
    const { summary, findings } = await run.swarm.api.explainStack("shop");
    expect(summary).toBe("Revision 3, a rollback to 1, has failed. Ready: 1 of 2 services.");
    expect(findings[0]?.details[0]).toMatch(/^The rollback has stopped/);
  });
});

test("a network that cannot be created ends the deployment, even if a service has its name", async () => {
  const staged = await StagedStack.start();
  const addressing = { subnet: "10.20.0.0/24" };
  const web = service("web", "1", after("db", "started", { isRequired: false }));
  await staged.submit(stack([service("db"), web], { networks: [network("db", { addressing })] }));
  await staged.swarm.api.createNetwork({ spec: network("other", { addressing }) });
  expect(await staged.finish()).toEqual(["1 failed"]);
  await staged.pass(FAILED_TASK_KEPT_MS);
  expect(staged.latest).toBeUndefined();
});

describe("a rollback that cannot create a network", () => {
  async function start() {
    const run = await StagedStack.start();
    const { api, store } = run.swarm;
    const engine = { ...description("a").engine, networks: ["overlay"] } as const;
    for (const name of ["a", "b", "c"]) await run.swarm.connect(name, { engine });
    const addressing = { subnet: "10.20.0.0/24" };
    const web = (version: string) => service("web", version, after("api", "started"));
    const first = service("api", "1", { networks: [{ name: "back", aliases: [] }] });
    await run.deploy(stack([first, web("1")], { networks: [network("back", { addressing })] }));
    await run.submit(stack([service("api", "2"), web("slow")]), { timeoutMs: 20_000 });
    await run.pass(10_000);
    await api.removeNetwork({ id: store.view().byName("network", "back")!.id });
    const { id } = await api.createNetwork({ spec: network("other", { addressing }) });
    await run.pass(10_000);
    await run.pass(10_000);
    return { run, makeRoom: () => api.removeNetwork({ id }) };
  }

  test("restores the other services, and tries again", async () => {
    const { run, makeRoom } = await start();
    expect(run.running()).toEqual(["api:2", "web:1"]);
    expect((await run.statuses())[0]).toMatch(/^api waiting: has to wait: network back: /);
    await makeRoom();
    expect(await run.finish()).toEqual(ROLLED_BACK);
    expect(run.running()).toEqual(["api:1", "web:1"]);
  });

  test("fails at its deadline", async () => {
    const { run } = await start();
    expect(await run.finish()).toEqual(["1 deployed", "2 failed", "3 failed as 1"]);
    expect((await run.statuses())[0]).toMatch(/^api failed: it waited for 20 s: network back: /);
  });
});

test("the status names a crashed task while the deployment goes on", async () => {
  const run = await StagedStack.start();
  await run.submit(stack([service("db", "crash"), service("proxy")]));
  await run.pass(3_000);
  const { services } = await run.swarm.api.getStack("shop");
  expect(services.map(({ failedTask }) => failedTask?.error)).toEqual([
    "task: non-zero exit (1)",
    undefined,
  ]);
});

test("explain offers no output of a task that never had a node", async () => {
  const { staged } = await StagedData.start();
  await staged.deploy(stack([app("web", "1", [], on("missing"))]));
  const { findings } = await staged.swarm.api.explainStack("shop");
  expect(findings.find(({ cause }) => cause === "deployment-failed")?.advice).toEqual([
    expect.stringContaining("deploy again"),
  ]);
});
