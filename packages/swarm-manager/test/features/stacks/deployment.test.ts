import { describe, expect, test, vi } from "vitest";
import { refused } from "../../support/control.ts";
import { description, idOf } from "../../support/samples.ts";
import {
  after,
  FORCE,
  job,
  network,
  replicas,
  service,
  shop,
  stack,
  StagedStack,
} from "./staged-stack.ts";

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

  test("shows the earlier writer for which a task waits on its node", async () => {
    const run = await StagedStack.start();
    const message = "waits for task old, which still uses volume data, to stop";
    run.swarm.behaviour = () => ({ state: "ready", message });
    await run.submit(stack([service("db")]));
    await run.pass(8_000);
    expect(await run.statuses()).toEqual([`db updating: 0 of 1 tasks are running: ${message}`]);
  });

  test("shows how many nodes have the image", async () => {
    const run = await StagedStack.start();
    run.swarm.behaviour = ({ nodeId }) => ({
      state: nodeId === idOf("b") ? "preparing" : "running",
    });
    for (const name of ["a", "b", "c"]) {
      const { engine } = description(name);
      await run.swarm.connect(name, { engine: { ...engine, executors: ["docker"] } });
    }
    await run.submit(stack([service("web", "1", { ...replicas(6), container: { image: "web" } })]));
    await run.pass(8_000);
    expect(await run.statuses()).toEqual([
      "web updating: 4 of 6 tasks are running: 2 of 3 nodes have the image",
    ]);
    expect(await run.swarm.explain("service", "web")).toContain("2 of 3 nodes have the image.");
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

  test.each([
    ["a shorter timeout", {}, { timeoutMs: 2_000 }, ["2 failed", "3 deployed as 1"]],
    ["a longer timeout", { timeoutMs: 2_000 }, { timeoutMs: 3_600_000 }, ["2 deploying"]],
    ["no rollback", { timeoutMs: 2_000 }, { onFailure: "stop" }, ["2 failed"]],
    [
      "no defaults",
      { timeoutMs: 2_000, onFailure: "stop" },
      { onFailure: "rollback" },
      ["2 failed"],
    ],
  ] as const)("in progress takes %s from a repeat", async (_what, first, repeat, outcome) => {
    const run = await StagedStack.start();
    await run.deploy(stack([service("web")]));
    const slow = stack([service("web", "slow")]);
    await run.submit(slow, first);
    await run.pass(500);
    expect(await run.deploy(slow, repeat)).toEqual(["1 deployed", ...outcome]);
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
    await run.submit(spec("postgres", "app"), FORCE);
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

describe("a deployment that replaces another", () => {
  const spec = (api: string, web: string, step = "slow") =>
    stack([
      service("api", api, { preStart: [service("step"), service("step", step)] }),
      service("web", web),
    ]);

  test("repeats no step before a service, unless that has changed again", async () => {
    const run = await StagedStack.start();
    const runs = () => run.created.filter((task) => task.includes("pre-start")).length;
    for (const [api, web, count] of [
      ["1", "1", 2],
      ["1", "2", 2],
      ["1", "3", 2],
      ["2", "3", 4],
    ] as const) {
      await run.submit(spec(api, web), FORCE);
      await run.pass(3_000);
      expect([api, web, runs()]).toEqual([api, web, count]);
    }
    expect(await run.plan(spec("2", "3", "1"))).not.toContainEqual(
      expect.stringContaining("pre-start-1"),
    );
  });

  test("makes up for a restart that the other one did not reach", async () => {
    const run = await StagedStack.start();
    const api = service("api", "1", after("db", "healthy", { restarts: true }));
    const withApi = (db: string, web: string) =>
      stack([service("db", db), api, service("web", web)]);
    await run.deploy(withApi("1", "1"));
    const { behaviour } = run.swarm;
    run.swarm.behaviour = () => undefined;
    for (const web of ["1", "2"]) {
      await run.submit(withApi("2", web), FORCE);
      await run.pass(1_000);
    }
    expect(await run.plan(withApi("2", "3"))).toContain(
      "update service api; db gets new tasks; restarts 1",
    );
    await run.submit(withApi("2", "3"), FORCE);
    run.swarm.behaviour = behaviour;
    await run.finish();
    expect(run.created.filter((task) => task === "api:1")).toHaveLength(2);
    expect(await run.plan(withApi("2", "3"))).toEqual([]);
  });
});

test("a removal stops at a deployment that begins meanwhile", async () => {
  const run = await StagedStack.start();
  const { api, store } = run.swarm;
  await run.deploy(stack([service("web")]));
  const update = store.update.bind(store);
  vi.spyOn(store, "update").mockImplementationOnce(async (write) => {
    const result = await update(write);
    await run.deploy(stack([service("web", "2")]));
    return result;
  });
  await expect(api.removeStack({ name: "shop" })).rejects.toThrow("was deployed again");
  expect(run.names("service")).toEqual(["web"]);
});
