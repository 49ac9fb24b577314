import { DEFAULT_UPDATE_CONFIG, defaultTaskSpec, volumeNamed } from "@waggle/swarm-state";
import { STACK_LABEL, VOLUMES_FEATURE } from "@waggle/swarm-state/internal";
import { expect, test } from "vitest";
import { idOf } from "../../support/samples.ts";
import { after, service, stack, StagedStack } from "./staged-stack.ts";

const engine = { version: "28", labels: {}, executors: ["docker"], features: [VOLUMES_FEATURE] };
const labels = { "waggle.pin-volumes": "true" };
const container = {
  image: "postgres",
  mounts: [{ type: "volume", source: "data", target: "/data", readOnly: false }],
} as const;
const onC = {
  placement: { ...defaultTaskSpec(container).placement, constraints: ["node.hostname==c"] },
};

async function start(): Promise<StagedStack> {
  const staged = await StagedStack.start();
  for (const name of ["a", "b", "c"]) await staged.swarm.connect(name, { engine });
  return staged;
}

test("a new volume goes to a node that suits the services which are deployed later", async () => {
  const staged = await start();
  const backup = service("backup", "1", {
    container,
    labels,
    task: onC,
    ...after("db", "healthy"),
  });
  expect(await staged.deploy(stack([service("db", "1", { container, labels }), backup]))).toEqual([
    "1 deployed",
  ]);
  expect(volumeNamed(staged.swarm.store.view(), "data")?.nodeId).toBe(idOf("c"));
});

test("a stack that is taken over keeps its data, even if their service is renamed", async () => {
  const staged = await start();
  await staged.swarm.deploy(
    service("old", "1", { container, task: onC, labels: { [STACK_LABEL]: "shop" } }).spec,
  );
  await staged.deploy(stack([service("db", "1", { container, labels })]));
  expect(staged.swarm.tasks("db")).toMatchObject([
    { nodeId: idOf("c"), requiredVolumes: ["data"] },
  ]);
});

test("a stack that is removed and deployed again waits until its old database has stopped", async () => {
  const staged = await start();
  await staged.deploy(stack([service("db", "1", { container, labels })]));
  staged.swarm.stops = false;
  await staged.swarm.api.removeStack({ name: "shop" });
  await staged.submit(stack([service("db", "2", { container, labels })]));
  await staged.pass(60_000);
  expect(staged.running()).toEqual(["db:1"]);
  staged.swarm.stops = true;
  expect(await staged.finish()).toEqual(["1 deployed"]);
  expect(staged.running()).toEqual(["db:2"]);
});

test("a deployment waits for a volume that is moving", async () => {
  const staged = await start();
  await staged.deploy(stack([service("db", "1", { container, labels })]));
  const { nodeId } = volumeNamed(staged.swarm.store.view(), "data")!;
  const target = [idOf("a"), idOf("b")].find((id) => id !== nodeId)!;
  await staged.swarm.api.moveVolume({ name: "data", nodeId: target });
  await staged.submit(stack([service("db", "2", { container, labels })]));
  await staged.pass(60_000);
  await staged.swarm.api.moveVolume({ name: "data", nodeId });
  expect(await staged.finish()).toEqual(["1 deployed", "2 deployed"]);
});

const user = (name: string, source: string, parts = {}) =>
  service(name, source, {
    container: { ...container, mounts: [{ ...container.mounts[0], source }] },
    labels,
    ...parts,
  });

test.each([
  ["comes first", [user("one", "other"), user("two", "data")]],
  ["comes long before", [user("one", "other"), user("two", "data", after("one", "started"))]],
  ["depends on the new one", [user("one", "other", after("two", "healthy")), user("two", "data")]],
  ["gets a volume in return", [user("one", "logs"), user("two", "data")]],
])("a volume never has two users, if the old one stays and %s", async (_, services) => {
  const staged = await start();
  const update = { ...DEFAULT_UPDATE_CONFIG, order: "start-first" } as const;
  await staged.deploy(stack([user("one", "data"), user("two", "logs")]));
  staged.swarm.stops = false;
  await staged.submit(
    stack(services.map((each) => ({ ...each, spec: { ...each.spec, update } }))),
    { accept: ["data-replaced"] },
  );
  await staged.pass(5_000);
  expect(staged.running().filter((task) => task.endsWith(":data"))).toEqual(["one:data"]);
  staged.swarm.stops = true;
  expect(await staged.finish()).toEqual(["1 deployed", "2 deployed"]);
  expect(staged.running().filter((task) => task.endsWith(":data"))).toEqual(["two:data"]);
});

test("a service keeps running when it gives up a volume that another one has already", async () => {
  const staged = await start();
  await staged.deploy(stack([user("one", "data"), user("two", "data")]));
  const { id } = staged.service("one")!;
  await staged.deploy(stack([user("one", "other", after("two", "healthy")), user("two", "data")]), {
    accept: ["data-replaced"],
  });
  expect([staged.latest?.state, staged.service("one")?.id]).toEqual(["deployed", id]);
});

test("a service whose mode changes waits for its old tasks, also in the next deployment", async () => {
  const staged = await StagedStack.start();
  const global = (version: string) => stack([service("db", version, { mode: { type: "global" } })]);
  await staged.deploy(stack([service("db")]));
  staged.swarm.stops = false;
  for (const version of ["2", "3"]) {
    await staged.submit(global(version), { force: true });
    await staged.pass(1_000);
  }
  expect(await staged.statuses()).toEqual([
    "db waiting: has to wait: the tasks that it replaces still run",
  ]);
});
