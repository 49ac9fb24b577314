import { DEFAULT_UPDATE_CONFIG, hasEnded, type UpdateConfig } from "@waggle/swarm-state";
import { expect, test } from "vitest";
import { replicas, service, stack, StagedStack } from "./staged-stack.ts";

type Order = UpdateConfig["order"];

function app(version: string, order: Order, guess: Order | undefined, parts = {}) {
  const config = { ...DEFAULT_UPDATE_CONFIG, order };
  const labels = { "waggle.compose": "true", ...(guess && { "waggle.inferred-order": guess }) };
  return stack([service("app", version, { labels, update: config, rollback: config, ...parts })]);
}

/** `counts` gets the number of running tasks after each write. */
async function running(spec: ReturnType<typeof app>, listens: boolean | undefined) {
  const run = await StagedStack.start();
  const { swarm } = run;
  const usual = swarm.behaviour;
  swarm.behaviour = (task) => {
    const status = usual(task);
    return status?.state === "running" ? { ...status, listens } : status;
  };
  await run.deploy(spec);
  const counts = new Set<number>();
  swarm.store.subscribe(() => {
    const tasks = swarm.tasks("app").filter((task) => !hasEnded(task));
    counts.add(tasks.filter(({ status }) => status.state === "running").length);
  });
  return { run, counts };
}

test.for([
  ["listens on no port", "stop-first", "stop-first", false, "stop-first"],
  [
    "listens on no port, although others depend on it",
    "start-first",
    "start-first",
    false,
    "stop-first",
  ],
  ["listens on a port that it has not declared", "stop-first", "stop-first", true, "start-first"],
  ["has not been observed", "stop-first", "stop-first", undefined, "stop-first"],
  [
    "has not been observed, and others depend on it",
    "start-first",
    "start-first",
    undefined,
    "start-first",
  ],
  ["has an order in its file", "start-first", undefined, false, "start-first"],
  ["got an order by hand", "start-first", "stop-first", false, "start-first"],
] as const)(
  "the order of a single replica that %s",
  async ([, order, guess, listens, expected]) => {
    const { run, counts } = await running(app("1", order, guess), listens);
    const spec = app("2", order, guess);
    const { changes } = await run.swarm.api.planStack({ name: "shop", spec });
    const stopsFirst = expected === "stop-first";
    expect(changes[0]?.outage).toEqual(stopsFirst ? { cause: "order", isWorker: true } : undefined);
    await run.deploy(spec);
    await run.deploy();
    expect(run.created).toEqual(["app:1", "app:2", "app:1"]);
    expect(counts).toEqual(new Set(stopsFirst ? [0, 1] : [1, 2]));
  },
);

test("a worker that is drained stops before its replacement starts", async () => {
  const { run, counts } = await running(app("1", "start-first", "start-first"), false);
  const node = run.swarm.store.view().get("node", run.swarm.tasks("app")[0]!.nodeId);
  await run.swarm.updateNode(node!.description!.hostname, { availability: "drain" });
  await run.pass(5_000);
  expect([run.created.length, counts]).toEqual([2, new Set([0, 1])]);
});

test("several workers keep their order", async () => {
  const many = (version: string) => app(version, "start-first", "start-first", replicas(2));
  const { run, counts } = await running(many("1"), false);
  await run.deploy(many("2"));
  expect(counts).toEqual(new Set([2, 3]));
});

test("a new default order restarts no task", async () => {
  const { run } = await running(app("1", "start-first", undefined), undefined);
  expect(await run.deploy(app("1", "stop-first", "stop-first"))).toHaveLength(2);
  expect(run.created).toEqual(["app:1"]);
});
