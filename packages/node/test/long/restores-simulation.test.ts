// Restores of volumes in whole swarms.
import { Readable } from "node:stream";
import type { Caller } from "@waggle/swarm-state";
import { expect, test } from "vitest";
import { Bookshop, DATA, LOG } from "../simulation/bookshop.ts";
import { networkSpec } from "../simulation/service-specs.ts";
import { serviceOf, volume } from "../simulation/shop.ts";

const textOf = (shop: Bookshop, name: string) =>
  shop.hostOf(shop.volume(name)?.nodeId).tasks.volumes.contents.get(name);

/** The stages and temporary stores on all hosts. */
const leftovers = ({ run }: Bookshop) =>
  run.swarm.hosts.flatMap(({ tasks: { volumes } }) => [
    ...volumes.staged.keys(),
    ...[...volumes.stores.copies].flatMap(([id, { reported }]) => (reported ? [] : [id])),
  ]);

test("a point brings back all volumes of its service, can be undone, and the standby keeps its store", async () => {
  const shop = await Bookshop.start(1, 2);
  const { run, home, storeId } = shop;
  const point = await shop.mark("good");
  await shop.mark("ruined");
  shop.write("later");
  expect(await shop.restore({ point })).toBeUndefined();
  await shop.untilRunning("api:1", "db:1");
  expect([shop.home, shop.texts(), shop.asides()]).toEqual([
    home,
    ["good", "good"],
    ["later", "later"],
  ]);
  expect(shop.starts).toEqual(["db:1", "api:1", "db:1"]);

  await shop.mark("again");
  const { standby } = shop.volume()!;
  expect([shop.storeId, standby?.earlier, standby?.problem]).toEqual([
    storeId,
    undefined,
    undefined,
  ]);
  const history = await shop.history();
  expect(history.map(({ id }) => id)).toContain(point);

  const aside = history.find(({ id }) => id.startsWith("before-restore-"));
  expect(await shop.restore({ point: aside?.id })).toBeUndefined();
  expect([shop.texts(), shop.asides()]).toEqual([
    ["later", "later"],
    ["later", "later", "again", "again"],
  ]);
  await run.timeUntil(() => leftovers(shop).length === 0);
});

test("`only` and an upload replace one volume, and the standby goes on", async () => {
  const shop = await Bookshop.start(1, 2);
  const { run, storeId } = shop;
  const point = await shop.mark("good");
  shop.write("later");
  expect(await shop.restore({ point, only: true })).toBeUndefined();
  expect([shop.texts(), shop.asides()]).toEqual([["good", "later"], ["later"]]);

  const archive = Readable.from([Buffer.from("backup")]);
  await run.settle(run.host(1).client.volumes.restoreArchive(LOG, archive));
  expect(await shop.untilMoved(LOG)).toBeUndefined();
  expect([shop.texts(), shop.asides()]).toEqual([
    ["good", "backup"],
    ["later", "later"],
  ]);
  await shop.mark("again");
  expect(shop.storeId).toBe(storeId);
});

test("`into` fills another volume with a point or the present data, and stops nothing", async () => {
  const shop = await Bookshop.start(1, 2);
  const point = await shop.mark("good");
  shop.write("later");
  expect(await shop.restore({ point, into: "staging" })).toBeUndefined();
  expect([textOf(shop, "staging"), shop.volume("staging")?.nodeId]).toEqual([
    "good",
    shop.standby.nodeId,
  ]);
  expect(await shop.restore({ point: "now", into: "staging" })).toBeUndefined();
  expect([textOf(shop, "staging"), shop.asides(shop.standby)]).toEqual(["later", ["good"]]);
  const { nodeId } = shop.home;
  expect(await shop.restore({ point: "now", into: "beside", nodeId })).toBeUndefined();
  expect([textOf(shop, "beside"), shop.texts()]).toEqual(["later", ["later", "later"]]);
  expect(shop.starts).toEqual(["db:1", "api:1"]);
  await shop.run.timeUntil(() => leftovers(shop).length === 0);
});

test("the data that were set aside come back after the volume has left their node", async () => {
  const shop = await Bookshop.start(1, 2);
  const { run, home, standby } = shop;
  const name = "staging";
  await shop.restore({ point: "now", into: name, nodeId: home.nodeId });
  shop.write("later");
  await shop.restore({ point: "now", into: name });
  await run.settle(run.control.moveVolume({ name, nodeId: standby.nodeId! }));
  await shop.untilMoved(name);
  home.tasks.volumes.contents.delete(name);
  await run.advance(60_000);
  const history = await shop.history(name);
  expect(history).toMatchObject([{ nodeId: home.nodeId }]);
  expect(await shop.restore({ name, point: history[0]?.id })).toBeUndefined();
  expect(textOf(shop, name)).toBe("first");
});

test("the data that were set aside for a volume with a long name come back", async () => {
  const shop = await Bookshop.start(1, 2);
  const into = "x".repeat(240);
  await shop.restore({ point: "now", into });
  shop.write("later");
  await shop.restore({ point: "now", into });
  const [aside] = await shop.run.advance(500).then(() => shop.history(into));
  expect(await shop.restore({ name: into, point: aside?.id })).toBeUndefined();
  expect(textOf(shop, into)).toBe("first");
});

test("a restore that is refused, cancelled or damaged changes nothing", async () => {
  const shop = await Bookshop.start(1, 2);
  const { run, home, standby, storeId } = shop;
  const point = await shop.mark("a long text");
  await shop.mark("later");
  for (const [request, refusal] of [
    [{ point: "00000000" }, "has no point 00000000"],
    [{ point: "now" }, "only into another volume"],
    [{ point, nodeId: standby.nodeId }, "a restore does not move it"],
    [{ point, into: "/srv/data" }, "Nothing changed|2 to 255"],
  ] as const) {
    await expect(shop.beginRestore(request)).rejects.toThrow(new RegExp(refusal));
  }

  await shop.beginRestore({ point });
  await expect(shop.beginRestore({ point })).rejects.toThrow("Wait until that has ended");
  await run.advance(600);
  await run.settle(run.control.moveVolume({ name: DATA, nodeId: home.nodeId! }));
  expect([shop.volume()?.move, shop.volume(LOG)?.move]).toEqual([undefined, undefined]);
  await shop.mark("last");

  standby.tasks.volumes.stores.damage(storeId, point);
  expect(await shop.restore({ point })).toMatch(/is damaged.*The old data are unchanged/);
  expect([shop.texts(), shop.asides(), shop.starts]).toEqual([
    ["last", "last"],
    [],
    ["db:1", "api:1"],
  ]);
  await run.timeUntil(() => leftovers(shop).length === 0);
});

test("a store that is being read is no problem of its standby", async () => {
  const shop = await Bookshop.start(1, 2, { every: "2s" });
  const point = await shop.mark("x".repeat(80));
  shop.write("later");
  await shop.beginRestore({ point, into: "staging" });
  await shop.run.timeUntil(() => {
    expect(shop.volume()?.standby?.problem).toBeUndefined();
    return shop.volume("staging")?.move === undefined;
  });
  expect(textOf(shop, "staging")).toBe("x".repeat(80));
  await shop.mark("last");
});

test("a volume whose node is lost is restored on the node of its points", async () => {
  const shop = await Bookshop.start(1, 2);
  const { run, home, standby } = shop;
  const point = await shop.mark("good");
  await shop.mark("ruined");
  home.crash("power");
  await run.timeUntil(() => run.node(home.number).status.state === "down", 500);
  expect(await shop.restore({ point })).toBeUndefined();
  await shop.untilRunning("api:1", "db:1");
  expect([shop.home, shop.texts()]).toEqual([standby, ["good", "good"]]);
  await run.start(home.number);
  await shop.mark("again");
  expect(shop.texts(home)).toEqual(["ruined", "ruined"]);
  expect((await shop.history()).map(({ id }) => id)).toEqual(
    expect.arrayContaining([point, `on-${home.name}`]),
  );
});

test("the role deploy needs both volumes of a restore, and the stack of a rollback", async () => {
  const shop = await Bookshop.start(1, 2);
  const { run } = shop;
  const point = await shop.mark("good");
  await shop.deploy({ version: 2, migratesTo: "second" });
  const services = [serviceOf("test_db", { mounts: [volume("test_data")] })].map((each) => ({
    ...each,
    networks: [],
    preStart: [],
  }));
  const spec = { services, networks: [networkSpec("test_default")], secrets: [], configs: [] };
  await run.settle(run.control.deployStack({ name: "test", spec }));
  await run.timeUntil(() => shop.volume("test_data")?.isCreated === true);
  await shop.restore({ point });
  await run.advance(500);
  const aside = (await shop.history()).find(({ storeId }) => storeId === undefined)!;
  const as = (stacks: string[], method: "restoreVolume" | "deployStack", request: object) => {
    const caller: Caller = { name: "ada", role: "deploy", stacks };
    return run.settle(run.control.writeAs({ caller, method, request }));
  };

  const testNodeId = shop.volume("test_data")?.nodeId;
  const toTest = { name: DATA, into: "test_data" };
  for (const [stack, request] of [
    ["test", { ...toTest, point }],
    ["test", { ...toTest, point: "now" }],
    ["test", { ...toTest, point: aside.id }],
    ["test", { name: aside.volume, into: "test_data", point: "now" }],
    ["test", { name: DATA, into: "test_new", point }],
    ["test", { name: DATA, point }],
    ["test", { name: "test_data", into: DATA, point: "now" }],
    ["test", { name: "test_data", into: "Shop_data", point: "now" }],
    ["test", { name: "test_data", into: `waggle-copy-${shop.storeId}`, point: "now" }],
    ["test", { name: "test_data", uploadId: "u".repeat(25), nodeId: testNodeId }],
    ["shop", { ...toTest, point }],
    ["shop", { name: "test_data", into: DATA, point: "now" }],
    ["sho", { name: DATA, point }],
  ] as const) {
    await expect(as([stack], "restoreVolume", request), JSON.stringify(request)).rejects.toThrow(
      "may not",
    );
  }
  const rollback = { name: "shop", withData: true };
  await expect(as(["test"], "deployStack", rollback)).rejects.toThrow("may not");
  expect([...shop.view!.listBy("volume", "state", "moving")]).toEqual([]);

  await as(["shop", "test"], "restoreVolume", { ...toTest, point });
  expect([await shop.untilMoved("test_data"), textOf(shop, "test_data")]).toEqual([
    undefined,
    "good",
  ]);
  shop.write("later");
  await as(["shop"], "deployStack", rollback);
  expect([(await shop.untilDeployed()).state, shop.texts()]).toEqual([
    "deployed",
    ["good", "good"],
  ]);
});

test("the history says how new the points of a dead node can be", async () => {
  const shop = await Bookshop.start(1, 3);
  const { run, home, standby: first } = shop;
  const { volumes } = run.host(1).client;
  const lose = async (host: typeof home) => {
    host.crash("power");
    await run.timeUntil(() => run.node(host.number).status.state === "down", 500);
  };
  await lose(first);
  await run.advance(180_000);
  await shop.mark("on another standby");
  await lose(home);
  await run.settle(volumes.failover(DATA));
  await shop.untilMoved();
  const { Entries, Incomplete, CompleteAfter = "" } = await run.settle(volumes.history(DATA));
  const latest = Entries.find(({ Store }) => Store !== undefined)!;
  expect(Incomplete).toBe(true);
  expect(Date.parse(CompleteAfter)).toBeLessThan(Date.parse(latest.Time!));

  await shop.mark("failed over");
  await lose(shop.standby);
  expect(await run.settle(volumes.history(DATA))).not.toHaveProperty("CompleteAfter");
});
