import { DEFAULT_UPDATE_CONFIG, type Task } from "@waggle/swarm-state";
import { artifactIdOf } from "@waggle/swarm-state/internal";
import { expect, test } from "vitest";
import { STOP_WAIT_MS_MAX } from "../../../src/planner/limits.ts";
import { description } from "../../support/samples.ts";
import { ROLLED_BACK, service, stack, StagedStack } from "./staged-stack.ts";

type Parts = Parameters<typeof service>[2];

const labels = { "waggle.compose": "true" };
const update = { ...DEFAULT_UPDATE_CONFIG, order: "stop-first" } as const;
const port = { name: "", protocol: "tcp", targetPort: 80, publishedPort: 80 } as const;
const hostPort = { endpoint: { mode: "vip", ports: [{ ...port, publishMode: "host" }] } } as const;

const db = (version: string, parts?: Parts) =>
  stack([service("db", version, { labels, update, ...parts })]);

const states = (run: StagedStack): string[] =>
  run.swarm.tasks("db").map((task) => `${task.desiredState} ${task.status.state}`);

/** Deploys version 1, and begins version 2, whose image is slow. */
async function fetching(parts?: Parts) {
  const run = await StagedStack.start();
  for (const name of ["b", "c"]) await run.swarm.updateNode(name, { availability: "drain" });
  await run.deploy(db("1", parts));
  run.swarm.preparation = () => ({ state: "preparing" });
  await run.submit(db("2", parts));
  await run.pass(2 * STOP_WAIT_MS_MAX);
  return run;
}

test.each<[string, Parts]>([
  ["nothing special", {}],
  ["a port of the host", hostPort],
  ["a task on each node", { ...hostPort, mode: { type: "global" } }],
  ["all memory of its node", { task: { reservations: description("a").resources } }],
])("with %s, the old task stops when the new one is prepared, and ends first", async (_, parts) => {
  const run = await fetching(parts);
  // A change of the node makes the scheduler count its resources again.
  await run.swarm.updateNode("a", { labels: { changed: "yes" } });
  run.changeLeader();
  expect(states(run)).toEqual(["running running", "ready preparing"]);
  run.swarm.stops = false;
  run.swarm.preparation = () => ({ state: "ready" });
  await run.pass(STOP_WAIT_MS_MAX / 2);
  expect(states(run)).toEqual(["shutdown running", "ready ready"]);
  run.swarm.stops = true;
  expect(await run.finish()).toEqual(["1 deployed", "2 deployed"]);
  expect(run.running()).toEqual(["db:2"]);
});

test("an image that cannot be fetched fails the deployment, and the old task never stops", async () => {
  const run = await StagedStack.start();
  await run.deploy(db("1"));
  const [{ id }] = run.swarm.tasks("db") as [Task];
  run.swarm.preparation = () => ({ state: "rejected", error: "no such image" });
  expect(await run.deploy(db("2"))).toEqual(ROLLED_BACK);
  expect((await run.failure())?.message).toContain("no such image");
  const live = run.swarm.tasks("db").filter(({ desiredState }) => desiredState === "running");
  expect(live).toMatchObject([{ id, status: { state: "running" } }]);
});

test("an image for no platform of the nodes stops nothing", async () => {
  const run = await StagedStack.start();
  await run.deploy(db("1"));
  const platforms = [{ os: "linux", architecture: "s390x" }];
  const placement = { constraints: [], spread: [], maxReplicasPerNode: 0, platforms };
  expect(await run.deploy(db("2", { task: { placement } }))).toEqual(ROLLED_BACK);
  expect(run.created).toEqual(["db:1", "db:2"]);
});

test("the new task starts if the old one fails meanwhile", async () => {
  const run = await fetching();
  const { behaviour } = run.swarm;
  run.swarm.behaviour = (task) => (task.specVersion === 1 ? { state: "failed" } : behaviour(task));
  expect(await run.finish()).toEqual(["1 deployed", "2 deployed"]);
  expect(run.created).toEqual(["db:1", "db:2"]);
});

test("two services can swap their ports of the host", async () => {
  const run = await StagedStack.start();
  for (const name of ["b", "c"]) await run.swarm.updateNode(name, { availability: "drain" });
  const pair = (...numbers: number[]) =>
    stack(
      numbers.map((publishedPort, at) => {
        const ports = [{ ...port, publishedPort, publishMode: "host" } as const];
        return service(`s${at}`, "1", { labels, update, endpoint: { mode: "vip", ports } });
      }),
    );
  await run.deploy(pair(80, 81));
  expect(await run.deploy(pair(81, 80))).toEqual(["1 deployed", "2 deployed"]);
});

test("in a service of Docker's API, the old task stops at once", async () => {
  const run = await fetching({ labels: {} });
  expect(states(run)).toEqual(["shutdown shutdown", "running running"]);
});

test("a copy of the image replaces no task", async () => {
  const run = await StagedStack.start();
  await run.deploy(db("1"));
  const digest = `sha256:${"a".repeat(64)}`;
  const artifact = { id: artifactIdOf(digest), digest, blobs: [], holders: [] };
  await run.swarm.store.update((tx) => tx.create({ kind: "artifact", ...artifact }));
  const copied = db("1", {
    container: { imageCopy: { image: "process", digest, architecture: "amd64" } },
  });
  expect(await run.plan(copied)).toEqual([
    "update service db; the managers' copy of the image is added",
  ]);
  await run.deploy(copied);
  expect(run.created).toEqual(["db:1"]);
  expect(run.swarm.store.view().countBy("revision", "artifact", digest)).toBe(1);
});
