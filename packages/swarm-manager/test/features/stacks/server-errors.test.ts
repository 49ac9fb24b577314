import type { Mount, Task } from "@waggle/swarm-state";
import { clusterOf, type PageResult } from "@waggle/swarm-state/internal";
import { describe, expect, test } from "vitest";
import { AssignmentSource } from "../../../src/dispatcher/assignments.ts";
import { workingRoutesOf } from "../../../src/rules/working-routes.ts";
import { follow, ModelAgent } from "../../support/model-agent.ts";
import { idOf } from "../../support/samples.ts";
import { routeLabels, serving } from "../routes/support.ts";
import { StagedData } from "./staged-data.ts";
import { after, replicas, ROLLED_BACK, service, stack } from "./staged-stack.ts";

type Parts = NonNullable<Parameters<typeof service>[2]>;

const DEPLOYED = ["1 deployed", "2 deployed"];
const START_FIRST: Parts = {
  update: {
    parallelism: 1,
    delayMs: 0,
    failureAction: "pause",
    monitorMs: 5_000,
    maxFailureRatio: 0,
    order: "start-first",
  },
};

const web = (version: string, parts: Parts = {}) =>
  service("web", version, { labels: routeLabels({}), ...START_FIRST, ...parts });

const withData = (image: string, source = "uploads"): Parts => {
  const mounts: Mount[] = [{ type: "volume", source, target: "/data", readOnly: false }];
  return { container: { image, mounts } };
};

const versionOf = ({ spec }: Task): number => Number(spec.container.command[1]);

/**
 * A version such as `500` is the status with which a task answers. A routed task passes on the
 * errors of the services behind it. With `holds: false`, the nodes are those of 0.30.0.
 */
async function start({ holds = true } = {}) {
  const run = (await StagedData.start()).staged;
  const { swarm } = run;
  for (const name of ["a", "b", "c"]) {
    const { engine: own } = swarm.store.view().get("node", idOf(name))!.description!;
    const engine = { ...own, executors: ["docker", "process"], relay: { port: 1 } };
    await swarm.connect(name, serving({ engine }));
  }
  const site = { status: 0, isWarm: false, asked: 0, served: new Set<number>() };
  const answer = (task: Task): PageResult => {
    const behind = [...swarm.store.view().list("task")].filter(
      (other) => other.service.name !== "web" && other.status.state === "running",
    );
    const status = Math.max(site.status, ...[task, ...behind].map((each) => versionOf(each) || 0));
    if (status < 500 || site.isWarm) return "works";
    const reason = status === 500 ? "server-error-start" : "unavailable-start";
    return { failure: `answering with status ${status}`, reason };
  };
  run.requestPage = ({ taskId }) => {
    site.asked++;
    return Promise.resolve(answer(swarm.store.view().get("task", taskId)!));
  };
  const { behaviour } = swarm;
  swarm.behaviour = (task) => {
    const isHeld = holds && workingRoutesOf(swarm.store.view(), task) !== undefined;
    const result = isHeld ? answer(task) : "works";
    if (typeof result === "string") {
      if (task.service.name === "web") site.served.add(versionOf(task));
      return behaviour(task);
    }
    const { failure: message, reason } = result;
    return task.status.message === message ? undefined : { state: "starting", message, reason };
  };
  const pass = async (seconds: number): Promise<void> => {
    for (let passed = 0; passed < seconds; passed += 10) await run.pass(10_000);
  };
  return { run, site, pass };
}

describe.each([true, false])("with nodes that hold tasks back: %s", (holds) => {
  test("a release with server errors is rolled back, also by the next leader", async () => {
    const { run, site, pass } = await start({ holds });
    await run.deploy(stack([web("200", replicas(2))]));
    await run.submit(stack([web("500", replicas(2))]));
    await pass(20);
    expect((await run.statuses()).join()).toContain("answering with status 500");
    run.changeLeader();
    expect(await run.finish()).toEqual(ROLLED_BACK);
    expect(run.running()).toEqual(["web:200", "web:200"]);
    expect(site.served.has(500)).toBe(!holds);
    expect(await run.failure()).toMatchObject({
      message: expect.stringMatching(/status 500\. .*start_period.*`check: false`/) as string,
      taskId: expect.any(String) as string,
    });
  });

  test.each<[string, number, Parts]>([
    ["500", 50, {}],
    ["503", 80, {}],
    ["503", 200, withData("web:2")],
  ])("a release may answer with %s for %i s", async (status, seconds, parts) => {
    const { run, site, pass } = await start({ holds });
    await run.deploy(stack([web("200", withData("web:1"))]));
    await run.submit(stack([web(status, { ...withData("web:1"), ...parts })]));
    await pass(seconds);
    site.isWarm = true;
    expect(await run.finish()).toEqual(DEPLOYED);
  });

  test("an application with data gets its old image back, and keeps it later", async () => {
    const { run } = await start({ holds });
    const release = (status: string) =>
      stack([service("web", status, { labels: routeLabels({}), ...withData(`web:${status}`) })]);
    await run.deploy(release("200"));
    expect(await run.deploy(release("500"))).toEqual(ROLLED_BACK);
    expect(run.running()).toEqual(["web:200"]);
    await run.deploy(release("missing"));
    expect(run.running()).toEqual(["web:200"]);
  });
});

describe("nothing is held back", () => {
  const unchecked = { ...routeLabels({}), "waggle.unchecked-routes": "shop.example.com/" };

  test.each([
    ["if the old release had errors too", [web("503")], web("500")],
    ["in a new route", [service("web", "200")], web("500")],
    ["with `check: false`", [web("200")], web("500", { labels: unchecked })],
  ])("%s", async (_when, before, next) => {
    const { run } = await start();
    await run.deploy(stack(before));
    expect(await run.deploy(stack([next]))).toEqual(DEPLOYED);
    expect(run.running()).toEqual(["web:500"]);
  });

  test("while a manager could not store the working routes", async () => {
    const { run, site } = await start();
    await run.swarm.store.update((tx) => tx.update({ ...clusterOf(tx)!, stateVersion: 20 }));
    await run.deploy(stack([web("200")]));
    expect(await run.deploy(stack([web("500")]))).toEqual(DEPLOYED);
    expect(site.asked).toBe(0);
  });

  test("if the old task does not listen", async () => {
    const { run } = await start();
    await run.deploy(stack([web("200")]));
    run.requestPage = () => Promise.resolve("down");
    expect(await run.deploy(stack([web("500")]))).toEqual(DEPLOYED);
  });

  test("when an outage begins during scaling, or a task crashes in it", async () => {
    const { run, site, pass } = await start();
    await run.deploy(stack([web("200")]));
    await run.deploy(stack([web("201")]));
    await run.submit(stack([web("201", replicas(2))]));
    await run.pass(500);
    expect(run.latest?.workingRoutes).toEqual(["shop.example.com/"]);
    site.status = 500;
    expect((await run.finish()).at(-1)).toBe("3 deployed");
    const { behaviour, store } = run.swarm;
    const crashing = new Set(Array.from(store.view().list("task"), ({ id }) => id));
    run.swarm.behaviour = (task) => (crashing.has(task.id) ? { state: "failed" } : behaviour(task));
    await pass(20);
    expect(run.created.filter((name) => name === "web:201")).toHaveLength(4);
    expect(run.running()).toEqual(["web:201", "web:201"]);
  });

  test("in the rollback", async () => {
    const { run, site } = await start();
    const release = (status: string) =>
      stack([service("web", status, { labels: routeLabels({}) })]);
    await run.deploy(release("200"));
    await run.submit(release("201"));
    await run.pass(500);
    site.status = 500;
    expect(await run.finish()).toEqual(ROLLED_BACK);
    expect(run.running()).toEqual(["web:200"]);
  });
});

describe("without a rollback, the old task serves", () => {
  /** `heldRoutes` is what the agent of the broken task was last told. */
  async function startFailed() {
    const { run, pass } = await start();
    const { store } = run.swarm;
    await run.deploy(stack([web("200")]));
    await run.deploy(stack([web("500")]), { onFailure: "stop" });
    await run.deploy(stack([web("500"), service("other")]), { onFailure: "stop" });
    await pass(20);
    expect(run.running()).toEqual(["other:1", "web:200"]);
    const held = [...store.view().list("task")].find((task) => versionOf(task) === 500)!;
    const source = new AssignmentSource(() => store.view());
    follow(store, source);
    const agent = new ModelAgent(source, held.nodeId);
    const sent: Task[] = [];
    const heldRoutes = () => {
      sent.push(...agent.read().flatMap(({ tasks }) => tasks));
      return sent.findLast(({ id }) => id === held.id)?.workingRoutes;
    };
    expect(heldRoutes()).toEqual(["shop.example.com/"]);
    // From now on, only the managers can end the wait.
    const { behaviour } = run.swarm;
    run.swarm.behaviour = (task) => (task.id === held.id ? undefined : behaviour(task));
    return { run, heldRoutes };
  }

  test("until the user accepts the errors", async () => {
    const { run, heldRoutes } = await startFailed();
    const labels = { ...routeLabels({}), "waggle.unchecked-routes": "shop.example.com/" };
    await run.submit(stack([web("500", { labels })]));
    await run.pass(2_000);
    expect(heldRoutes()).toBeUndefined();
  });

  test("until it crashes", async () => {
    const { run, heldRoutes } = await startFailed();
    run.swarm.behaviour = (task) => (versionOf(task) === 200 ? { state: "failed" } : undefined);
    await run.pass(2_000);
    expect(heldRoutes()).toBeUndefined();
  });
});

describe("a broken service behind the route", () => {
  test("fails the deployment, and is named", async () => {
    const { run } = await start();
    await run.deploy(stack([web("200"), service("api", "200")]));
    expect(await run.deploy(stack([web("200"), service("api", "502")]))).toEqual(ROLLED_BACK);
    expect((await run.failure())?.message).toContain("status 502. The cause may be in api.");
    expect(run.running()).toEqual(["api:200", "web:200"]);
  });

  test("gets its start period", async () => {
    const { run, site, pass } = await start();
    const healthCheck = {
      test: [],
      intervalMs: 0,
      timeoutMs: 0,
      retries: 0,
      startIntervalMs: 0,
      startPeriodMs: 120_000,
    };
    await run.deploy(stack([web("200"), service("api", "200")]));
    await run.submit(stack([web("200"), service("api", "502", { container: { healthCheck } })]));
    await pass(150);
    site.isWarm = true;
    expect(await run.finish()).toEqual(DEPLOYED);
  });

  test.each([
    ["uploads", "api:200"],
    ["rows", "api:500"],
  ])("with the volume %s, the rollback runs %s", async (volume, expected) => {
    const { run } = await start();
    const release = (status: string) =>
      stack([web("200", withData("nginx")), service("api", status, withData(status, volume))]);
    await run.deploy(release("200"));
    expect(await run.deploy(release("500"))).toEqual(ROLLED_BACK);
    expect(run.running()).toEqual([expected, "web:200"]);
  });
});

test("errors do not count while another service is being replaced", async () => {
  const { run, site, pass } = await start();
  await run.deploy(stack([web("200"), service("db")]));
  await run.submit(stack([web("500"), service("db", "slow")]));
  await pass(120);
  expect(run.latest).toMatchObject({ number: 2, state: "deploying" });
  site.isWarm = true;
  await pass(10);
  expect(run.running()).toEqual(["web:500"]);
});

test("a routed service that nobody requires fails the deployment too", async () => {
  const { run } = await start();
  const worker = service("worker", "1", after("web", "healthy", { isRequired: false }));
  await run.deploy(stack([web("200"), worker]));
  expect(await run.deploy(stack([web("500"), worker]))).toEqual(ROLLED_BACK);
});

test.each([
  [8080, {}, ROLLED_BACK],
  [8080, { "waggle.check-ports": "false" }, DEPLOYED],
  [5432, {}, DEPLOYED],
])("server errors at the published port %i with the labels %j", async (port, labels, history) => {
  const { run } = await start();
  const published = { name: "", protocol: "tcp", publishMode: "ingress" } as const;
  const ports = [{ ...published, targetPort: port, publishedPort: port }];
  const release = (status: string) =>
    stack([web(status, { labels, endpoint: { mode: "vip", ports } })]);
  await run.deploy(release("200"));
  expect(await run.deploy(release("500"))).toEqual(history);
});

test.each([
  ["201", DEPLOYED],
  ["500", ROLLED_BACK],
])(
  "if the leader gets no answer in time, the nodes judge the release %s",
  async (status, history) => {
    const { run } = await start();
    await run.deploy(stack([web("200")]));
    run.requestPage = (_request, signal) =>
      new Promise((resolve) => signal.addEventListener("abort", () => resolve("unknown")));
    expect(await run.deploy(stack([web(status)]))).toEqual(history);
  },
);

test("a broken task gets no traffic while the rollback waits for a dependency", async () => {
  const { run, site } = await start();
  const release = (db: string, status: string) =>
    stack([service("db", db), web(status, after("db", "healthy"))]);
  await run.deploy(release("1", "200"));
  expect(await run.deploy(release("2", "500"))).toEqual(ROLLED_BACK);
  expect([...site.served]).toEqual([200]);
});
