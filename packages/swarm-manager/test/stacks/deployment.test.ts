import { DEFAULT_UPDATE_CONFIG, STACK_LABEL } from "@waggle/swarm-state";
import { describe, expect, test } from "vitest";
import { FAILED_TASK_KEPT_MS, UNUSED_FILE_AGE_MS } from "../../src/stacks/limits.ts";
import { refused } from "../support/control.ts";
import { idOf } from "../support/samples.ts";
import {
  after,
  file,
  job,
  network,
  restart,
  service,
  stack,
  StagedStack,
  using,
} from "./staged-stack.ts";

const ROLLED_BACK = ["1 deployed", "2 failed", "3 deployed as 1"];
const ORDERS = ["stop-first", "start-first"] as const;
const replicas = (count: number) => ({ mode: { type: "replicated", replicas: count } }) as const;

const shop = (version: string, migration = version) =>
  stack([
    service("api", version, { ...after("db", "healthy"), preStart: [service("step", migration)] }),
    service("db"),
  ]);

describe("a deployment", () => {
  test("writes a service when its dependencies allow it, and others at once", async () => {
    const run = await StagedStack.start();
    await run.submit(
      stack([
        service("api", "1", after("db", "healthy")),
        service("log", "1", after("db", "started")),
        service("db", "slow"),
        service("web"),
      ]),
    );
    await run.pass(8_000);
    expect(await run.statuses()).toEqual([
      "db updating: 0 of 1 tasks are running",
      "api waiting: waits until db is healthy",
      "log ready: 1 of 1 tasks are running",
      "web ready: 1 of 1 tasks are running",
    ]);
    expect(await run.swarm.explain("service", "db")).toContain(
      "Revision 1 of stack shop waits for it",
    );
  });

  test("runs each job once, also if the leader changes after each write", async () => {
    const run = await StagedStack.start();
    run.swarm.store.subscribe(() => queueMicrotask(() => run.changeLeader()));
    await run.deploy(shop("1"));
    expect(await run.deploy(shop("2", "1"))).toEqual(["1 deployed", "2 deployed"]);
    expect(run.created).toEqual([
      "db:1",
      "api-pre-start-1:1",
      "api:1",
      "api-pre-start-1:1",
      "api:2",
    ]);
  });

  test("of the same spec is no new one, even with an old version", async () => {
    const run = await StagedStack.start();
    await run.submit(shop("1"), { version: 0 });
    expect(await run.deploy(shop("1"), { version: 0 })).toEqual(["1 deployed"]);
    expect(await run.plan(shop("1"))).toEqual([]);
    expect(await run.deploy(shop("1"), { version: 0 })).toEqual(["1 deployed"]);
    expect(await refused(run.submit(shop("2"), { version: 0 }))).toMatch(/in the meantime/);
  });

  test("runs a job again only if it has changed or failed", async () => {
    const run = await StagedStack.start();
    await run.deploy(stack([job("seed", "crash")]));
    expect(await run.plan(stack([job("seed", "crash")]))).toEqual([
      "run job seed; its last run failed",
    ]);
    await run.deploy(stack([job("seed", "crash")]));
    await run.deploy(stack([job("seed"), service("web", "1", after("seed", "completed"))]));
    await run.deploy(stack([job("seed"), service("web", "2", after("seed", "completed"))]));
    expect(run.created).toEqual(["seed:crash", "seed:crash", "seed:1", "web:1", "web:2"]);
  });

  test("restarts a service with its dependency, if it asks for that", async () => {
    const run = await StagedStack.start();
    const spec = (version: string) =>
      stack([
        service("db", version),
        service("api", "1", after("db", "healthy", { restarts: true })),
      ]);
    await run.deploy(spec("1"));
    await run.deploy(spec("2"));
    expect(run.created).toEqual(["db:1", "api:1", "db:2", "api:1"]);
    expect(await run.plan(spec("2"))).toEqual([]);
  });

  test("stops a renamed service before another gets its volume, and passes on its port", async () => {
    const run = await StagedStack.start();
    const port = {
      name: "",
      protocol: "tcp",
      targetPort: 80,
      publishedPort: 80,
      publishMode: "ingress",
    } as const;
    const endpoint = { mode: "vip", ports: [port] } as const;
    const mounts = [{ type: "volume", source: "data", target: "/data", readOnly: false }] as const;
    const spec = (db: string, web: string) =>
      stack([service(db, "slow", { container: { mounts } }), service(web, "1", { endpoint })]);
    await run.submit(spec("db", "web"));
    await run.pass(1_000);
    const old = run.swarm.tasks("db")[0]!;
    await run.swarm.store.update((tx) =>
      tx.update({ ...old, nodeId: idOf("a"), status: { ...old.status, state: "running" } }),
    );
    run.swarm.stops = false;
    await run.submit(spec("postgres", "app"));
    await run.pass(1_000);
    expect(run.names("service")).toEqual(["app", "web"]);
    expect(run.service("app")?.endpoint?.ports).toEqual([port]);
    run.swarm.stops = true;
    await run.pass(1_000);
    expect(run.names("service")).toContain("postgres");
  });

  test("replaces a service whose mode changes, and removes what the spec no longer has", async () => {
    const run = await StagedStack.start();
    await run.deploy(stack([service("web"), service("old")], { networks: [network("back")] }));
    const next = stack([service("web", "1", { mode: { type: "global" } })]);
    expect(await run.plan(next)).toEqual([
      "update service web; mode replicated → global; replicas 1 → one per node; restarts 1",
      "remove service old",
      "remove network back",
    ]);
    await run.deploy(next);
    expect([run.running(), run.names("network")]).toEqual([["web:1", "web:1", "web:1"], []]);
  });
});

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

  test.each([
    ["returns", 1],
    ["stays away", 2],
  ])("does not come from a job whose node is lost and %s", async (fate, runs) => {
    const run = await StagedStack.start();
    const placement = { ...job("seed").spec.task.placement, constraints: ["node.hostname!=a"] };
    run.swarm.behaviour = () => ({ state: "running" });
    await run.submit(stack([job("seed", "1", { task: { ...restart("none"), placement } })]));
    await run.pass(1_000);
    const name = ["b", "c"].find((node) => idOf(node) === run.swarm.tasks("seed")[0]?.nodeId)!;
    await run.swarm.disconnect(name);
    run.swarm.suspect(name, ["a"], "a");
    await run.pass(20_000);
    expect(await run.statuses()).toEqual([
      "seed updating: 0 of 1 tasks have completed, 1 lost with a node",
    ]);
    run.swarm.behaviour = () => ({ state: "complete" });
    run.swarm.stops = false;
    if (fate === "returns") await run.swarm.connect(name);
    expect(await run.finish()).toEqual(["1 deployed"]);
    expect(run.created).toHaveLength(runs);
  });

  test("of a service that nobody requires does not stop the others", async () => {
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

describe("secrets", () => {
  const spec = (password: string) =>
    stack([service("db", "1", { secrets: using("password") }), service("web")], {
      secrets: [file("password", password)],
    });

  test("restart exactly their users, and come back with a rollback", async () => {
    const run = await StagedStack.start();
    await run.deploy(spec("one"));
    const first = run.service("db")?.spec;
    expect(await run.plan(spec("two"))).toEqual([
      "update secret password",
      "update service db; secret password; restarts 1",
    ]);
    await run.deploy(spec("two"));
    await run.submit(undefined, { version: 2 });
    expect(await run.deploy(undefined, { version: 2 })).toEqual([
      "1 deployed",
      "2 deployed",
      "3 deployed as 1",
    ]);
    expect(run.created.sort()).toEqual(["db:1", "db:1", "db:1", "web:1"]);
    expect(run.service("db")?.spec).toEqual(first);
  });

  test("go with their revisions, of which ten stay, and the last good one", async () => {
    const run = await StagedStack.start();
    await run.deploy(spec("good"));
    for (let at = 0; at < 12; at++) await run.submit(spec(`attempt ${at}`));
    const view = () => run.swarm.store.view();
    expect(view().count("revision")).toBe(11);
    await run.pass(UNUSED_FILE_AGE_MS + 10_000);
    expect([view().count("revision"), view().count("secret")]).toEqual([11, 11]);
  });
});

describe("objects that others have made", () => {
  const labels = { [STACK_LABEL]: "shop" };

  test("are taken over with the stack's label, and return if that fails", async () => {
    const run = await StagedStack.start();
    const { id } = await run.swarm.api.createSecret({ spec: { ...file("key", "one"), labels } });
    const secrets = using("key").map((reference) => ({ ...reference, id }));
    await run.swarm.deploy({ ...service("web").spec, labels });
    const db = service("db", "1", { labels });
    const task = { ...db.spec.task, container: { ...db.spec.task.container, secrets } };
    await run.swarm.deploy({ ...db.spec, task });
    run.created.length = 0;
    const next = stack([service("db", "1", { secrets: using("key") }), service("web", "missing")], {
      secrets: [file("key", "one")],
    });
    expect(await run.deploy(next)).toEqual(ROLLED_BACK);
    expect(run.running()).toEqual(["db:1", "web:1"]);
    expect(run.created).not.toContain("db:1");
  });

  test("show in the plan if they were changed, without values, and stay so", async () => {
    const run = await StagedStack.start();
    const spec = stack([service("web", "1", { container: { env: ["TOKEN=one"] } })]);
    await run.deploy(spec);
    const parts = { labels, ...replicas(2), container: { env: ["TOKEN=two"] } };
    await run.swarm.deploy(service("web", "1", parts).spec);
    await run.pass(20_000);
    expect(await run.plan(spec)).toEqual([
      "update service web; replicas 2 → 1; variable TOKEN; restarts 1",
    ]);
    expect(await run.deploy(spec)).toEqual(["1 deployed", "2 deployed"]);
  });

  test("are not created again after their removal during a deployment", async () => {
    const run = await StagedStack.start();
    await run.deploy(shop("1"));
    await run.submit(shop("2", "slow"));
    await run.pass(1_000);
    for (const name of run.names("service")) {
      await run.swarm.api.removeService({ id: run.service(name)!.id });
      await run.pass(500);
    }
    const view = run.swarm.store.view();
    expect((["stack", "revision", "service"] as const).map((kind) => view.count(kind))).toEqual([
      0, 0, 0,
    ]);
  });

  test("keep what they use when the stack is removed", async () => {
    const run = await StagedStack.start();
    await run.deploy(
      stack([service("web")], { networks: [network("back")], configs: [file("c", "x")] }),
    );
    const networks = [
      { networkId: run.swarm.store.view().byName("network", "back")!.id, aliases: [] },
    ];
    const { spec } = service("other");
    const id = await run.swarm.deploy({ ...spec, task: { ...spec.task, networks } });
    expect(await refused(run.swarm.api.removeStack({ name: "shop" }))).toMatch(
      /use: network back\./,
    );
    expect([run.names("service"), run.names("config")]).toEqual([["other"], []]);
    await run.swarm.api.removeService({ id });
    await run.swarm.api.removeStack({ name: "shop" });
    expect(await refused(run.swarm.api.removeStack({ name: "shop" }))).toBe(
      "not-found: stack shop not found",
    );
  });
});

test("a spec that cannot be deployed is refused as a whole", async () => {
  const run = await StagedStack.start();
  await run.deploy(stack([service("web")], { networks: [network("back")] }));
  await run.swarm.deploy(service("taken").spec);
  const { index } = run.swarm.store.view();
  const secrets = [file("password", "one")];
  const cases = [
    [stack([]), "at least one service"],
    [stack([service("a"), service("a")]), "two services named a"],
    [stack([service("a", "1", after("b", "started"))]), "which the stack does not have"],
    [stack([service("a", "1", after("a", "started"))]), "a → a"],
    [stack([service("a", "1", after("b", "completed")), service("b")]), "not a job"],
    [stack([service("a"), service("taken")], { secrets }), "belongs to no stack"],
    [stack([service("a", "1", { secrets: using("x") })]), "service a: secret x not found"],
    [stack([service("a")], { networks: [network("back", { internal: true })] }), "other options"],
    [undefined, "no earlier good revision"],
  ] as const;
  for (const [spec, text] of cases) expect(await refused(run.submit(spec))).toContain(text);
  expect(await refused(run.submit(stack([service("web")]), { name: "blog" }))).toContain(
    "belongs to stack shop",
  );
  expect(run.swarm.store.view().index).toBe(index);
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

test("with a manager of an earlier release, a deployment is refused before it writes a secret", async () => {
  const staged = await StagedStack.start({ stateVersion: 7 });
  const spec = stack([service("web")], { secrets: [file("key", "1")] });
  await expect(staged.submit(spec)).rejects.toThrow("need a newer release on every manager");
  expect(staged.names("secret")).toEqual([]);
});
