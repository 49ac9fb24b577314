import { defaultTaskSpec } from "@waggle/swarm-state";
import type { Mount, ServiceSpec, TaskSpec } from "@waggle/swarm-state";
import { createMove, volumeId, VOLUMES_FEATURE } from "@waggle/swarm-state/internal";
import { expect, test } from "vitest";
import { isLive } from "../../src/planner/task-predicates.ts";
import { spec, StagedSwarm } from "../explain/staged-swarm.ts";
import { idOf } from "../support/samples.ts";

const PINNED = { "waggle.pin-volumes": "true" };
const engine = { version: "28", labels: {}, executors: ["docker"], features: [VOLUMES_FEATURE] };

async function start(options = {}): Promise<StagedSwarm> {
  const swarm = await StagedSwarm.start([], options);
  for (const name of ["a", "b", "c"]) await swarm.join(name, { engine });
  return swarm;
}

function service(
  name: string,
  sources: readonly (string | Partial<Mount>)[],
  { replicas = 1, on, ...rest }: Partial<ServiceSpec> & { replicas?: number; on?: string } = {},
): ServiceSpec {
  const mounts = sources.map((source, at): Mount => {
    const own = typeof source === "string" ? { source } : source;
    return { type: "volume", source: "data", target: `/${at}`, readOnly: false, ...own };
  });
  const plain = defaultTaskSpec({ image: "postgres", mounts });
  const constraints = on === undefined ? [] : [`node.hostname${on}`];
  const task: TaskSpec = { ...plain, placement: { ...plain.placement, constraints } };
  return spec(replicas, task, { name, labels: PINNED, ...rest });
}

const nameOf = (nodeId: string): string =>
  ["a", "b", "c"].find((name) => idOf(name) === nodeId) ?? "-";

/** The nodes of the live tasks, by slot. */
function places(swarm: StagedSwarm, name = "db"): string {
  const live = swarm.tasks(name).filter(isLive);
  return live
    .sort((a, b) => a.slot - b.slot)
    .map(({ nodeId }) => nameOf(nodeId))
    .join("");
}

function pins(swarm: StagedSwarm): string[] {
  return Array.from(
    swarm.store.view().list("volume"),
    ({ name, nodeId }) => `${name} ${nameOf(nodeId)}`,
  ).sort();
}

function planDrain(swarm: StagedSwarm, name: string) {
  const { id: nodeId, spec: before } = swarm.node(name);
  return swarm.api.previewChange({
    type: "update-node",
    nodeId,
    spec: { ...before, availability: "drain" },
  });
}

async function crash(swarm: StagedSwarm, name: string): Promise<void> {
  await swarm.disconnect(name);
  swarm.suspect(name, ["a"], "a");
  await swarm.pass(40_000, 40);
}

test("the first task pins the volume, and all replicas and other services follow", async () => {
  const swarm = await start();
  await swarm.deploy(service("db", ["data"], { replicas: 3 }));
  await swarm.deploy(service("backup", ["data"], { labels: {} }));
  await swarm.deploy(service("other", ["data"], { labels: { "waggle.pin-volumes": "false" } }));
  expect([places(swarm), places(swarm, "backup"), places(swarm, "other")]).toEqual([
    "aaa",
    "a",
    "b",
  ]);
  expect(pins(swarm)).toEqual(["data a"]);
  expect(await swarm.explain("service", "db")).toContain("so all 3 replicas run only there");
  const { moves, skipped } = await swarm.api.rebalanceService({ serviceIds: [], dryRun: true });
  expect([moves.length, skipped[0]?.reason]).toEqual([0, "its volume data is pinned to a node"]);
});

test("only tasks after the first one need the volume to exist", async () => {
  const swarm = await start();
  await swarm.deploy(service("db", ["data"]));
  await swarm.deploy(service("db", ["data"], { replicas: 2 }));
  expect(swarm.tasks("db").map((task) => task.requiredVolumes)).toEqual([undefined, ["data"]]);
});

test("each replica keeps a volume that is named after its slot", async () => {
  const swarm = await start();
  await swarm.deploy(service("db", ["data-{{.Task.Slot}}"], { replicas: 3 }));
  expect(pins(swarm)).toEqual(["data-1 a", "data-2 b", "data-3 c"]);
  await swarm.updateNode("a", { availability: "drain" });
  await swarm.updateNode("b", { availability: "drain" });
  await swarm.updateNode("b", { availability: "active" });
  expect(places(swarm)).toBe("-bc");
});

test.each<[string, Partial<Mount>, Partial<ServiceSpec>]>([
  ["a service without the label", {}, { labels: {} }],
  ["a global service", {}, { mode: { type: "global" } }],
  ["an anonymous volume", { source: "" }, {}],
  ["a volume for each task", { source: "data-{{.Task.ID}}" }, {}],
  ["a volume for each node", { source: "data-{{.Node.Hostname}}" }, {}],
  ["a cache that opts out", { volume: { labels: { "waggle.pin-volumes": "false" } } }, {}],
  ["NFS", { volume: { driver: { name: "local", options: { type: "nfs" } } } }, {}],
])("%s is not pinned", async (_, mount, rest) => {
  const swarm = await start();
  await swarm.deploy(service("db", [mount], rest));
  expect([places(swarm).includes("-"), pins(swarm)]).toEqual([false, []]);
});

test("a new volume avoids a node whose executor does not support pinned volumes", async () => {
  const swarm = await StagedSwarm.start([]);
  await swarm.join("a", { engine: { ...engine, features: [] } });
  await swarm.join("b", { engine });
  await swarm.deploy(service("db", ["data"]));
  expect(pins(swarm)).toEqual(["data b"]);
});

test("the first choice suits all services that share the volume, also through other volumes", async () => {
  const swarm = await start();
  await swarm.deploy(service("files", ["files"], { on: "==c" }));
  await swarm.deploy(service("backup", ["data", "files"], { replicas: 0 }));
  await swarm.deploy(service("reader", ["logs"], { replicas: 0, on: "==b" }));
  await swarm.deploy(service("db", ["data"]));
  await swarm.deploy(service("writer", ["logs"]));
  expect(pins(swarm)).toEqual(["data c", "files c", "logs b"]);
});

test("a job pins the volume for the service that comes after it", async () => {
  const swarm = await start();
  swarm.behaviour = () => ({ state: "complete" });
  const mode = { type: "replicated-job", maxConcurrent: 1, totalCompletions: 1 } as const;
  const job = service("seed", ["data"], { mode, on: "==c" });
  const restart = { ...job.task.restart, condition: "none" } as const;
  await swarm.deploy({ ...job, task: { ...job.task, restart } });
  await swarm.deploy(service("db", ["data"]));
  expect(places(swarm)).toBe("c");
});

test("the label pins a volume where it is, before the update places a task", async () => {
  const swarm = await start();
  await swarm.deploy(service("db", ["data"], { labels: {}, on: "==c" }));
  const update = {
    parallelism: 1,
    delayMs: 0,
    failureAction: "pause",
    monitorMs: 0,
    maxFailureRatio: 0,
    order: "start-first",
  } as const;
  const next = service("db", ["data"], { update });
  await swarm.deploy({ ...next, task: { ...next.task, forceUpdate: 1 } });
  expect(swarm.tasks("db").map(({ nodeId }) => nameOf(nodeId))).toEqual(["c", "c"]);
  expect(swarm.tasks("db")[1]?.requiredVolumes).toEqual(["data"]);
});

test("the setting of the swarm pins running services, but not a name with data on several nodes", async () => {
  const swarm = await start();
  await swarm.deploy(service("db", ["data"], { labels: {}, on: "==b" }));
  await swarm.deploy(service("web", ["cache"], { labels: {}, replicas: 2 }));
  const { version, spec: before } = await swarm.api.getCluster();
  const rotate = { workerToken: false, managerToken: false };
  await swarm.api.updateCluster({ version, spec: { ...before, pinVolumes: true }, rotate });
  await swarm.pass();
  expect(pins(swarm)).toEqual(["data b"]);
  expect(await swarm.explain("service", "web")).toContain(
    "several nodes have data under this name: a, c",
  );
});

test("after a drain the task waits, and the plan and the explanations name the ways out", async () => {
  const swarm = await start();
  await swarm.deploy(service("db", ["data"]));
  expect((await planDrain(swarm, "a")).problems.map(({ text }) => text)).toEqual([
    "1 task of db would stay pending. It waits for volume data on node a, which is drained.",
  ]);
  await swarm.updateNode("a", { availability: "drain" });
  expect(await swarm.explain("service", "db")).toMatchInlineSnapshot(`
    "Running: 0 of 1 task.
    problem waits-for-volume: db.1: It waits for volume data on node a, which is drained.
    - a: drained
    > For a: make it active (\`swarm-node node update --availability active a\`).
    > Move the data to another node: \`swarm-node volume move data NODE\`.
    > Restore an export on another node: \`swarm-node volume import data FILE --node NODE\`.
    > Give up the data, and start with an empty volume: \`swarm-node volume release data\`.
    info moved: db.1: It moved because node a was drained."
  `);
  expect(await swarm.explain("node", "a")).toContain("swarm-node volume move data NODE");
});

test.for([
  [1, /info waits-for-volume.*\n.* copied\n(?!- attempts)/],
  [2, /info waits-for-volume.*\n.*\n- attempts that a change of the leader has cut off: 1/],
  [3, /problem waits-for-volume.*\n.*\n- attempts .*: 2\n> Check whether the managers/],
] as const)("attempt %i of a move tells of those that were lost", async ([attempt, expected]) => {
  const swarm = await start();
  await swarm.deploy(service("db", ["data"]));
  await swarm.updateNode("a", { availability: "drain" });
  await swarm.store.update((tx) => {
    const volume = tx.get("volume", volumeId("data"))!;
    const begun = { id: idOf("move"), toNodeId: idOf("b"), replaces: false };
    const move = createMove("data", begun, { type: "move", fromNodeId: idOf("a") });
    tx.update({ ...volume, move: { ...move, attempt } });
  });
  expect(await swarm.explain("service", "db")).toMatch(expected);
});

test("without a pin, the plan and the explanation warn before and after the task leaves its data", async () => {
  const swarm = await start();
  await swarm.deploy(service("db", ["data"], { labels: {} }));
  expect(await swarm.explain("service", "db")).toContain("Volume data is not pinned");
  expect((await planDrain(swarm, "a")).problems.map(({ text }) => text)).toEqual([
    "db.1 would start on b without the data of volume data, which stay on a.",
  ]);
  await swarm.updateNode("a", { availability: "drain" });
  expect(await swarm.explain("service", "db")).toContain(
    "It runs on b without the data of volume data, which stayed on a.",
  );
});

test("a node with a volume is removed only by force, and a release lets the task start empty", async () => {
  const swarm = await start();
  await swarm.deploy(service("db", ["data"], { on: "!=a" }));
  await expect(swarm.api.releaseVolume({ name: "data" })).rejects.toThrow("a task of db runs");
  await crash(swarm, "b");
  const id = idOf("b");
  await expect(swarm.api.removeNode({ id, force: false })).rejects.toThrow(
    /volume data.*volume release data/,
  );
  await swarm.api.removeNode({ id, force: true });
  await swarm.pass();
  expect(await swarm.explain("service", "db")).toContain("which was removed");
  await swarm.api.releaseVolume({ name: "data" });
  await swarm.pass();
  expect([places(swarm), pins(swarm)]).toEqual(["c", ["data c"]]);
  expect(swarm.tasks("db").at(-1)?.requiredVolumes).toBeUndefined();
});

test("the volume of a removed node can come from a backup, if one has volumes", async () => {
  const swarm = await start();
  await swarm.deploy(service("db", ["data"], { on: "!=a" }));
  await crash(swarm, "b");
  await swarm.api.removeNode({ id: idOf("b"), force: true });
  await swarm.pass();
  await swarm.api.recordBackup({ hasVolumes: false });
  expect(await swarm.explain("service", "db")).not.toContain("backup");
  await swarm.api.recordBackup({ hasVolumes: true });
  expect(await swarm.explain("service", "db")).toContain(
    "`swarm-node volume restore data --backup FILE --key-file KEY_FILE --node NODE`",
  );
});

test("on a node that returns, a new task waits until the old one has stopped", async () => {
  const swarm = await start();
  const labels = { ...PINNED, "waggle.keep-returned-tasks": "false" };
  await swarm.deploy(service("db", ["data"], { on: "!=a", labels }));
  await crash(swarm, "b");
  swarm.stops = false;
  await swarm.connect("b", { engine });
  await swarm.pass();
  expect(places(swarm)).toBe("-");
  swarm.stops = true;
  await swarm.pass();
  expect(places(swarm)).toBe("b");
});

test("volumes that tasks use together report one group, and each replica has its own", async () => {
  const swarm = await start();
  await swarm.deploy(service("db", ["rows", "log"]));
  await swarm.deploy(service("dump", ["rows", "dumps"]));
  await swarm.deploy(service("shard", ["a{{.Task.Slot}}", "b{{.Task.Slot}}"], { replicas: 2 }));
  const views = await swarm.api.listVolumes();
  expect(Object.fromEntries(views.map(({ volume, group }) => [volume.name, group]))).toEqual({
    dumps: "dumps",
    log: "dumps",
    rows: "dumps",
    a1: "a1",
    b1: "a1",
    a2: "a2",
    b2: "a2",
  });
  expect((await swarm.api.getVolume("log")).group).toBe("dumps");
});
