// Points in time leave a drained node, and the node of their volume.
import { expect, test } from "vitest";
import type { SimulatedHost } from "../../src/testing/index.ts";
import { Bookshop, DATA } from "../simulation/bookshop.ts";

/** A store with this text takes 20 s to move. */
const LARGE = "x".repeat(100);

const storesOn = ({ tasks }: SimulatedHost) => tasks.volumes.stores;
const transferOf = (shop: Bookshop) => shop.volume()?.standby?.transfers?.[0];

async function setAvailability(
  { run }: Bookshop,
  host: SimulatedHost,
  availability: "drain" | "active",
) {
  const { id, version, spec } = run.node(host.number);
  await run.settle(run.control.updateNode({ id, version, spec: { ...spec, availability } }));
}

/** The names of the hosts on which the history lists the point. */
async function placesOf(shop: Bookshop, point: string): Promise<string[]> {
  const entries = (await shop.history()).filter(({ id }) => id === point);
  return entries.map(({ nodeId }) => shop.hostOf(nodeId).name);
}

const untilEmpty = ({ run }: Bookshop, host: SimulatedHost) =>
  run.timeUntil(() => storesOn(host).copies.size === 0, 500);

const planDrain = ({ run }: Bookshop, host: SimulatedHost) =>
  run.call(1, (client) => client.plan({ Action: "drain", Node: host.nodeId! }));

async function expectRestorable(shop: Bookshop, point: string): Promise<void> {
  expect([await shop.restore({ point }), shop.texts()]).toEqual([undefined, ["good", "good"]]);
}

/** Drains the node of the standby, and returns in the middle of the transfer. */
async function beginTransfer(managers = 1) {
  const shop = await Bookshop.start(managers, 3);
  const point = await shop.mark("good");
  await shop.mark(LARGE);
  const source = shop.standby;
  await setAvailability(shop, source, "drain");
  shop.write("small");
  await shop.run.timeUntil(() => (transferOf(shop)?.sentBytes ?? 0) > 0);
  return { shop, run: shop.run, point, source };
}

test("without a third node, points go to the volume's node, and return after the drain", async () => {
  const shop = await Bookshop.start(1, 2, { every: "1h" });
  const { home, standby } = shop;
  await shop.deploy({ every: "1h", migratesTo: "later" });
  await shop.run.timeUntil(() => shop.volume()?.standby?.requestedAtMs === undefined);
  const headers = async () =>
    (await shop.history()).map(({ id, atMs, name }) => ({ id, atMs, name }));
  const before = await headers();
  const { Notes, Problems } = await planDrain(shop, standby);
  expect([Notes.join(), Problems]).toEqual([
    expect.stringContaining(`move to node ${home.name}`),
    [],
  ]);
  await setAvailability(shop, standby, "drain");
  await untilEmpty(shop, standby);
  expect((await headers()).slice(1)).toEqual(before);
  await setAvailability(shop, standby, "active");
  await untilEmpty(shop, home);
  expect((await headers()).slice(2)).toEqual(before);
});

test.each(["failover", "move"])("points leave the volume's new node after a %s", async (kind) => {
  const shop = await Bookshop.start(1, 3);
  const { run, standby } = shop;
  const point = await shop.mark("good");
  await shop.mark("ruined");
  const request = { name: DATA, nodeId: standby.nodeId! };
  await run.settle(
    kind === "move" ? run.control.moveVolume(request) : run.control.failoverVolume({ name: DATA }),
  );
  await untilEmpty(shop, standby);
  expect(await placesOf(shop, point)).toEqual([shop.standby.name]);
  await expectRestorable(shop, point);
});

test("the points of a swarm of one node move to the second", async () => {
  const shop = await Bookshop.start(1, 0);
  const point = await shop.mark("good");
  const second = shop.run.swarm.addHost();
  await shop.run.settle(shop.run.swarm.join(second, "worker"));
  await untilEmpty(shop, shop.home);
  expect(await placesOf(shop, point)).toEqual([second.name]);
});

test("the points of a removed stack move, and its next deployment has them", async () => {
  const shop = await Bookshop.start(1, 2);
  const { run, standby } = shop;
  const point = await shop.mark("good");
  await run.call(1, ({ stacks }) => stacks.remove("shop"));
  await run.timeUntil(() => shop.volume()?.standby?.settings === undefined);
  await setAvailability(shop, standby, "drain");
  await untilEmpty(shop, standby);
  await shop.deploy({});
  shop.write("ruined");
  await expectRestorable(shop, point);
});

test.each(["source", "target", "leader"] as const)(
  "a crash of the %s loses no point, and leaves no store",
  async (victim) => {
    const { shop, run, point, source } = await beginTransfer(3);
    const host = { source, target: shop.standby, leader: run.swarm.leader! }[victim];
    host.crash("power");
    await run.advance(20_000);
    await run.start(host.number);
    await untilEmpty(shop, source);
    await run.timeUntil(
      () => run.swarm.hosts.flatMap((each) => [...storesOn(each).copies]).length === 2,
      500,
    );
    expect(await placesOf(shop, point)).toHaveLength(1);
    await expectRestorable(shop, point);
  },
);

test("a deployment takes its point during a transfer, and a restore outlasts the transfer", async () => {
  const { shop, run, source } = await beginTransfer();
  const large = (await shop.history()).find(({ nodeId }) => nodeId === source.nodeId)!.id;
  await shop.submit({ spec: shop.spec({ migratesTo: "later" }) });
  await run.timeUntil(() => shop.deployment?.point?.isTaken === true);
  expect(transferOf(shop)).toSatisfy(({ doneAtMs }) => doneAtMs === undefined);
  await run.timeUntil(() => (transferOf(shop)?.sentBytes ?? 0) > 140);
  expect([await shop.restore({ point: large }), shop.texts()]).toEqual([undefined, [LARGE, LARGE]]);
  await untilEmpty(shop, source);
});

test("points stay while all other disks are full, and `explain` says so", async () => {
  const { shop, run, point, source } = await beginTransfer();
  for (const host of run.swarm.hosts) storesOn(host).isFull = true;
  await run.timeUntil(() => transferOf(shop)?.problem !== undefined);
  const { Findings } = await run.call(1, ({ services }) => services.explain("shop_db"));
  expect(Findings.find(({ Cause }) => Cause === "points-stay")).toMatchObject({
    Severity: "problem",
    Advice: [expect.stringMatching(/host-\d.*its disk is full/)],
  });
  expect(await placesOf(shop, point)).toEqual([source.name]);
  for (const host of run.swarm.hosts) storesOn(host).isFull = false;
  await untilEmpty(shop, source);
  await expectRestorable(shop, point);
});

test("the plan of a drain names the data that a restore has set aside", async () => {
  const shop = await Bookshop.start(1, 2);
  await expectRestorable(shop, await shop.mark("good"));
  await shop.run.advance(5_000);
  expect((await planDrain(shop, shop.home)).Notes.join()).toContain("shop_data-before-restore-");
});

test("a point is listed once, although a machine has kept the store that it came from", async () => {
  const shop = await Bookshop.start(1, 3);
  const { run, standby, storeId } = shop;
  const point = await shop.mark("good");
  const kept = storesOn(standby).copies.get(storeId)!;
  await setAvailability(shop, standby, "drain");
  await untilEmpty(shop, standby);
  await run.advance(1_000);
  standby.crash("power");
  storesOn(standby).copies.set(storeId, kept);
  await run.start(standby.number);
  await run.advance(20_000);
  expect(await placesOf(shop, point)).toEqual([shop.standby.name]);
});
