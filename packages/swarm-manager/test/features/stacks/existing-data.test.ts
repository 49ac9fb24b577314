import type { Volume } from "@waggle/swarm-state";
import { volumeId } from "@waggle/swarm-state/internal";
import { beforeEach, describe, expect, test, vi } from "vitest";
import type { StackSpec } from "../../../src/index.ts";
import { advanceDeployment } from "../../../src/features/stacks/advance.ts";
import { setNode } from "../../../src/features/volumes/writes.ts";
import { idOf } from "../../support/samples.ts";
import { app, named, on, StagedData } from "./staged-data.ts";
import { after, job, service, stack, type StagedStack } from "./staged-stack.ts";

let data: StagedData;
let staged: StagedStack;

beforeEach(async () => {
  data = await StagedData.start();
  ({ staged } = data);
});

const shop = (more = {}) => stack([app("db", "1", [named("rows")], more)]);
const external = stack([app("db", "1", [named("rows", { "waggle.external": "true" })])]);

describe("a volume that exists before the first deployment", () => {
  test.each(["a", "b", "c"])("gets its task, on node %s", async (node) => {
    await data.put("rows", { [node]: 5 });
    expect((await data.plan(shop())).data).toMatchObject([
      { name: "rows", node: { name: node }, startsEmpty: false, bytes: 5 * 2 ** 20 },
    ]);
    await staged.deploy(shop());
    expect(staged.swarm.tasks("db")).toMatchObject([
      { nodeId: idOf(node), requiredVolumes: ["rows"] },
    ]);
  });

  test("is awaited if its node is down, until the user releases it", async () => {
    await data.put("rows", { c: 5 });
    await data.kill("c");
    await staged.submit(shop());
    await staged.pass(60_000);
    expect(await staged.swarm.explain("service", "db")).toContain(
      "volume rows on node c, which is down",
    );
    await staged.swarm.api.releaseVolume({ name: "rows" });
    expect(await staged.finish()).toEqual(["1 deployed"]);
  });

  test("is refused if several copies have files, unless a constraint chooses one", async () => {
    await data.put("rows", { b: 5, c: 7 });
    const refusal = "volume rows has several copies: b (5.2 MB), c (7.3 MB). Nothing changed";
    await expect(data.plan(shop())).rejects.toThrow(refusal);
    await expect(staged.submit(shop())).rejects.toThrow(refusal);
    expect((await data.plan(shop(on("c")))).data).toMatchObject([
      { node: { name: "c" }, otherNodes: [{ name: "b" }], startsEmpty: false },
    ]);
  });

  test("is compared with the others by the time of its last change", async () => {
    await data.put("rows", { b: 5 }, { changedAtMs: Date.UTC(2027, 0, 2) });
    await data.put("rows", { c: 7 }, { changedAtMs: Date.UTC(2027, 0, 1) });
    await expect(data.plan(shop())).rejects.toThrow(
      "b (5.2 MB, last changed 2027-01-02 00:00:00 UTC)",
    );
    expect((await staged.hazards(shop(on("c")))).join()).toContain(
      "data-elsewhere: Node b has newer data of volume rows",
    );
    expect(await data.plan(shop(on("b")))).toMatchObject({ hazards: [], warnings: [] });
  });

  test("is the one that was in use last after a release, and never an older one", async () => {
    const { swarm } = staged;
    await data.put("rows", { a: 1, b: 1, c: 1 });
    const formerNodeIds = ["a", "b", "c"].map(idOf);
    const released = { name: "rows", nodeId: "", sinceMs: 1, isCreated: false, formerNodeIds };
    await swarm.store.update((tx) =>
      tx.create<Volume>({ kind: "volume", id: volumeId("rows"), ...released }),
    );
    await swarm.updateNode("c", { availability: "pause" });
    await staged.submit(shop());
    await staged.pass(1_000);
    expect(await swarm.explain("service", "db")).toContain("The copy on a, b is older");
    await swarm.updateNode("c", { availability: "active" });
    await staged.pass(1_000);
    expect(data.nodesOf("db")).toEqual(["c"]);
  });

  test("is the only copy with files", async () => {
    await data.put("rows", { a: 0, b: 0, c: 7 });
    await staged.deploy(shop());
    expect(data.nodesOf("db")).toEqual(["c"]);
  });

  test("is one copy if its nodes share an Engine", async () => {
    await data.put("rows", { b: 5, c: 5 }, { identity: "same" });
    await staged.deploy(shop());
    expect(data.nodesOf("db")).toEqual(["b"]);
  });

  test("with several copies starts no task of a single service, and explain names them", async () => {
    await data.put("rows", { b: 5, c: 7 });
    await staged.swarm.deploy(app("db", "1", [named("rows")]).spec);
    expect(data.nodesOf("db")).toEqual(["waiting"]);
    expect(await staged.swarm.explain("service", "db")).toContain("several copies: on b, c");
  });
});

test("the plan says that a new volume starts empty, and names the nodes that may have it", async () => {
  expect(await data.plan(shop())).toMatchObject({
    warnings: [],
    data: [{ node: { name: "a" }, startsEmpty: true }],
  });
  await staged.swarm.connect("b", { engine: { version: "28", labels: {}, executors: ["docker"] } });
  await data.kill("c");
  expect((await data.plan(shop())).warnings).toEqual([
    expect.stringContaining("cannot be asked: b has not reported its volumes; c is not ready"),
  ]);
});

test("the node of a new volume is a forecast, unless a constraint or other data decide it", async () => {
  const forecasts = async (spec: StackSpec) =>
    (await data.plan(spec)).data?.map(({ isForecast }) => isForecast);
  expect(await forecasts(shop())).toEqual([true]);
  expect(await forecasts(shop(on("b")))).toEqual([false]);
  await data.put("rows", { c: 5 });
  const mounts = [named("rows"), { ...named("dumps"), target: "/dumps" }];
  expect(await forecasts(stack([app("db", "1", mounts)]))).toEqual([false, false]);
});

test("the plan does not warn of tasks that only wait for those of a removed stack", async () => {
  await staged.deploy(shop());
  await data.put("rows", { a: 5 });
  staged.swarm.stops = false;
  await staged.swarm.api.removeStack({ name: "shop" });
  await staged.pass(1_000);
  expect((await data.plan(shop())).warnings).toEqual([]);
});

describe("a scheduled job with two volumes", () => {
  const mounts = [named("rows"), { ...named("dumps"), target: "/dumps" }];
  const backup = (more = {}) =>
    job("backup", "1", {
      labels: { "waggle.schedule": "*/60 * * * *", "waggle.pin-volumes": "true" },
      container: { image: "app", mounts },
      ...more,
    });

  test("is refused if they are on two nodes", async () => {
    await data.put("rows", { a: 5 });
    await data.put("dumps", { b: 7 });
    const refusal =
      "service backup can run on no node: it needs volume rows on a and volume dumps on b. Nothing changed." +
      " Bring them to one node: `swarm-node volume move dumps a`.";
    await expect(data.plan(stack([backup()]))).rejects.toThrow(refusal);
    await expect(staged.submit(stack([backup()]))).rejects.toThrow(refusal);
    const moved = await staged.swarm.api.moveVolume({ name: "dumps", nodeId: idOf("a") });
    expect(moved.move).toMatchObject({ source: { nodeId: idOf("b") }, toNodeId: idOf("a") });
    expect(await staged.deploy(stack([backup()]))).toEqual(["1 deployed"]);
  });

  test("counts for a move before its deployment has written it", async () => {
    await data.put("rows", { a: 5 });
    await data.put("dumps", { a: 7 });
    await staged.submit(stack([service("db", "slow"), backup(after("db", "healthy"))]));
    expect(staged.service("backup")).toBeUndefined();
    await staged.swarm.api.moveVolume({ name: "rows", nodeId: idOf("b") });
    expect((await staged.swarm.api.getVolume("dumps")).volume.move?.toNodeId).toBe(idOf("b"));
  });
});

test("a volume without a pin is not moved if two nodes have it", async () => {
  await data.put("rows", { b: 5, c: 7 });
  await expect(staged.swarm.api.moveVolume({ name: "rows", nodeId: idOf("a") })).rejects.toThrow(
    "run `swarm-node volume move rows NODE --no-copy`",
  );
});

test("an external volume must exist, and its node is told so", async () => {
  await expect(staged.submit(external)).rejects.toThrow("no node has the external volume rows");
  await data.put("rows", { b: 0 });
  await staged.deploy(external);
  expect(staged.swarm.tasks("db")).toMatchObject([
    { nodeId: idOf("b"), requiredVolumes: ["rows"] },
  ]);
});

test("an external volume that has vanished is to be restored or created, not moved or released", async () => {
  await data.put("rows", { b: 0 });
  await staged.deploy(external);
  data.placesOf("b").delete("rows");
  await data.report("b");
  await staged.submit(stack([app("db", "2", [named("rows", { "waggle.external": "true" })])]));
  await staged.pass(5_000);
  const text = await staged.swarm.explain("service", "db");
  expect(text).toContain("`swarm-node volume import rows FILE --node b`");
  expect(text).not.toMatch(/volume (move|release)/);
});

test("a volume that becomes external no longer belongs to its stack", async () => {
  const { api } = staged.swarm;
  await staged.deploy(shop());
  expect((await api.getVolume("rows")).volume.owner).toBe("shop");
  await staged.deploy(external);
  expect((await api.getVolume("rows")).volume.owner).toBeUndefined();
});

test("a task that has waited long for a move gets time for the scheduler when the move ends", async () => {
  await staged.deploy(shop());
  const { api, store } = staged.swarm;
  const moving = await api.moveVolume({ name: "rows", nodeId: idOf("b") });
  // Its first copy has ended.
  await store.update((tx) =>
    tx.update({ ...moving, move: { ...moving.move!, isEarly: undefined } }),
  );
  await staged.submit(stack([app("db", "2", [named("rows")])]));
  await staged.pass(60_000);
  const [task] = staged.swarm.tasks("db").slice(-1);
  const { volume } = await api.getVolume("rows");
  const fork = store.fork({ now: () => staged.swarm.clock.now() });
  fork.update((tx) => {
    setNode(tx, volume, { nodeId: idOf("b"), isCreated: true });
  });
  // The leader looks at the deployment before the scheduler has run.
  fork.update((tx) =>
    advanceDeployment(tx, tx.byName("stack", "shop")!, {
      newId: () => idOf("new"),
      graceUntilMs: 0,
    }),
  );
  expect(task?.status.state).toBe("pending");
  expect(fork.view().byName("stack", "shop")).toMatchObject({
    deployment: { number: 2 },
    progress: [{ state: "updating" }],
  });
});

test("a plan separates the reasons why nodes cannot run a task", async () => {
  await data.kill("c");
  const { warnings } = await data.plan(stack([service("web", "1", on("c"))]));
  expect(warnings.join()).toMatch(/would stay pending\. \d node.*; \d node/);
});

describe("removal", () => {
  const remove = (node?: string) =>
    staged.swarm.api.removeVolume({ name: "rows", nodeId: node && idOf(node) });
  const holders = () => ["a", "b", "c"].filter((node) => data.placesOf(node).has("rows"));

  beforeEach(async () => {
    await staged.deploy(shop(on("b")));
    await data.put("rows", { b: 5, c: 7 }, { stack: "shop" });
  });

  test("of an old copy leaves the present data", async () => {
    const [listed] = await staged.swarm.api.listVolumes({ withSizes: true });
    expect(listed?.copies?.map(({ bytes = 0 }) => bytes / 2 ** 20)).toEqual([5, 7]);
    expect(await staged.swarm.api.listVolumes({ withSizes: true, stack: "shop" })).toEqual([
      listed,
    ]);
    expect(await staged.swarm.api.listVolumes({ withSizes: true, stack: "blog" })).toEqual([]);
    await expect(remove("b")).rejects.toThrow("has the current data");
    await remove("c");
    expect(holders()).toEqual(["b"]);
  });

  test("of an older copy lets a task start empty there, also if the node reports it late", async () => {
    const { swarm } = staged;
    await swarm.api.removeStack({ name: "shop" });
    await staged.pass(10_000);
    await swarm.api.releaseVolume({ name: "rows" });
    await swarm.store.update((tx) =>
      tx.update({ ...tx.get("volume", volumeId("rows"))!, formerNodeIds: ["c", "b"].map(idOf) }),
    );
    await staged.submit(shop(on("c")));
    await staged.pass(1_000);
    expect(await swarm.explain("service", "db")).toContain("volume rm rows --node NODE");
    vi.spyOn(data, "report").mockResolvedValueOnce();
    await remove("c");
    await staged.pass(1_000);
    await data.report("c");
    await staged.pass(1_000);
    expect(data.nodesOf("db")).toEqual(["c"]);
    expect(swarm.tasks("db").at(-1)?.requiredVolumes).toBeUndefined();
  });

  test("spares the present data on a node that shares their Engine", async () => {
    await data.put("rows", { c: 5 }, { identity: "b" });
    await expect(remove("c")).rejects.toThrow("has the current data");
  });

  test("waits for services, their last tasks and all nodes; then the volume starts empty", async () => {
    await expect(remove()).rejects.toThrow("is mounted by db");
    staged.swarm.stops = false;
    await staged.swarm.api.removeStack({ name: "shop" });
    await staged.pass(1_000);
    await expect(remove()).rejects.toMatchObject({ code: "unavailable" });
    staged.swarm.stops = true;
    await data.kill("c");
    await expect(remove()).rejects.toThrow("node c, which is down");
    expect(holders()).toEqual(["b", "c"]);
    await data.report("c");
    await remove();
    expect(holders()).toEqual([]);
    expect(await staged.swarm.api.listVolumes({ all: true })).toEqual([]);
    await staged.deploy(shop());
    expect(staged.swarm.tasks("db").at(-1)?.requiredVolumes).toBeUndefined();
  });
});

test("a list has the volumes without a pin only on request", async () => {
  await data.put("other", { a: 1 });
  expect(await staged.swarm.api.listVolumes()).toEqual([]);
  expect(await staged.swarm.api.listVolumes({ all: true })).toMatchObject([
    { volume: { name: "other" }, isUnpinned: true, copies: [{ nodeId: idOf("a") }] },
  ]);
});
