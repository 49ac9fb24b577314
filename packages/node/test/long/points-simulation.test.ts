// How long points in time and standby copies live, and what happens when they are damaged.
import { storeVolumeName } from "@waggle/swarm-state/internal";
import { expect, test } from "vitest";
import { Bookshop, DATA, LOG } from "../simulation/bookshop.ts";

const DAY_MS = 86_400_000;

const idsOf = async (shop: Bookshop) => (await shop.history()).map(({ id }) => id);
const storeIds = ({ run }: Bookshop) =>
  run.swarm.hosts.flatMap(({ tasks }) => [...tasks.volumes.stores.copies.keys()]);

async function pass({ run }: Bookshop, days: number): Promise<void> {
  run.swarm.suspend(days * DAY_MS);
  await run.advance(65_000);
}

async function exported({ run }: Bookshop, through: number, options: object): Promise<string> {
  const read = async (): Promise<string> => {
    let text = "";
    for await (const part of run.host(through).client.volumes.exportTogether([DATA], options)) {
      if (part instanceof Uint8Array) text += Buffer.from(part).toString();
    }
    return text;
  };
  return run.settle(read());
}

test("a swarm of one node keeps points there, and a second node takes the next ones", async () => {
  const shop = await Bookshop.start(1, 0);
  const { run, home } = shop;
  const point = await shop.mark("good");
  await shop.mark("ruined");
  await expect(run.settle(run.control.failoverVolume({ name: DATA }))).rejects.toThrow(
    "only points in time on its own node",
  );
  expect([await shop.restore({ point }), shop.texts()]).toEqual([undefined, ["good", "good"]]);
  await shop.mark("again");
  expect(storeIds(shop)).toHaveLength(1);

  const second = run.swarm.addHost();
  await run.settle(run.swarm.join(second, "worker"));
  await run.timeUntil(() => shop.standby === second);
  expect([await shop.restore({ point }), shop.home, shop.texts()]).toEqual([
    undefined,
    home,
    ["good", "good"],
  ]);
});

test.each(["failover", "move"])("points outlive a %s, and then expire", async (kind) => {
  const shop = await Bookshop.start(1, 2, { keep: "2d" });
  const { run, home, standby } = shop;
  const point = await shop.mark("good");
  await shop.mark("ruined");
  const request = { name: DATA, nodeId: standby.nodeId! };
  await run.settle(
    kind === "move" ? run.control.moveVolume(request) : run.control.failoverVolume({ name: DATA }),
  );
  expect([await shop.untilMoved(), shop.texts(standby)]).toEqual([undefined, ["ruined", "ruined"]]);
  await shop.mark("later");
  expect(shop.standby).toBe(home);
  expect(await exported(shop, 1, { point })).toBe("good");
  expect([await shop.restore({ point }), shop.texts()]).toEqual([undefined, ["good", "good"]]);
  await pass(shop, 1);
  expect(await idsOf(shop)).toContain(point);
  await pass(shop, 1.1);
  expect(storeIds(shop)).toEqual([shop.storeId]);
});

test.each([
  ["keep", { keep: null }],
  ["the standby", { every: null }],
])("points outlive %s, and do not expire while the volume's node is lost", async (_, edition) => {
  const shop = await Bookshop.start(1, 2, { keep: "2d" });
  const { run, home, storeId } = shop;
  const point = await shop.mark("good");
  await shop.deploy(edition);
  await pass(shop, 1);
  expect(await idsOf(shop)).toContain(point);
  home.crash("power");
  await run.timeUntil(() => run.node(home.number).status.state === "down", 500);
  await pass(shop, 8);
  expect(await idsOf(shop)).toContain(point);
  await run.start(home.number);
  await run.timeUntil(() => !storeIds(shop).includes(storeId), 1_000);
});

test("a store on a full disk deletes its oldest points, and reports that", async () => {
  const shop = await Bookshop.start(1, 2);
  const oldest = await shop.mark("a");
  shop.standby.tasks.volumes.stores.roomForPoints = 1;
  const kept = [await shop.mark("b"), await shop.mark("c")];
  const { entries, warnings } = await shop.run.settle(shop.run.control.getVolumeHistory(DATA));
  expect(entries.map(({ id }) => id)).toEqual(kept.toReversed());
  expect(warnings).toEqual([expect.stringContaining("old points were given up")]);
  expect(shop.volume()?.standby?.copy?.points?.gaveUpAtMs).toBeDefined();
  await expect(shop.beginRestore({ point: oldest })).rejects.toThrow("old points were given up");
});

test.each(["7d", null])("a damaged copy is found and mended, with keep %s", async (keep) => {
  const shop = await Bookshop.start(1, 2, { every: "1h", keep });
  const { stores } = shop.standby.tasks.volumes;
  stores.damage(shop.storeId);
  const isWhole = () => stores.copies.get(shop.storeId)?.damage === undefined;
  expect(await shop.run.timeUntil(isWhole, 500)).toBeLessThan(70_000);
  await shop.run.advance(1_000);
  const { standby } = await shop.run.settle(shop.run.control.getVolume(DATA));
  expect([standby?.state, shop.volume()?.standby?.copy?.isDamaged]).toEqual(["fresh", undefined]);
});

test("a failover refuses a damaged copy, unless the user allows that", async () => {
  const shop = await Bookshop.start(1, 2);
  const { run, home, standby } = shop;
  home.crash("power");
  standby.tasks.volumes.stores.damage(shop.storeId);
  await run.timeUntil(() => run.node(home.number).status.state === "down", 500);
  await run.settle(run.control.failoverVolume({ name: DATA }));
  expect(await shop.untilMoved()).toMatch(/is damaged.*No volume was changed.*--allow-damage/);
  expect([shop.home, shop.texts(standby)]).toEqual([home, [undefined, undefined]]);
  await run.settle(run.control.failoverVolume({ name: DATA, allowDamage: true }));
  expect([await shop.untilMoved(), shop.texts()]).toEqual([undefined, ["first?", "first?"]]);
});

/** The only manager is lost with the volumes, and the node of their standby creates a new swarm. */
async function startAnew(): Promise<{ shop: Bookshop; storeId: string; point: string }> {
  const shop = await Bookshop.start(1, 0);
  const { run, home } = shop;
  const heir = run.swarm.addHost();
  await run.settle(run.swarm.join(heir, "worker"));
  await run.timeUntil(() => shop.standby === heir);
  // The first points follow in a store of their own. Without it, the new swarm finds only one.
  await run.timeUntil(() => home.tasks.volumes.stores.copies.size === 0, 500);
  const [first] = shop.volume()!.standby!.earlier!;
  await run.settle(run.control.removeVolume({ name: storeVolumeName(first!.storeId) }));
  const point = await shop.mark("good");
  await shop.mark("last");
  const { storeId } = shop;
  home.wipe();
  await run.call(heir.number, ({ swarm }) => swarm.leave({ force: true }));
  await run.settle(run.swarm.init(heir));
  await run.advance(2_000);
  return { shop, storeId, point };
}

test("a new swarm lists, exports and adopts a copy, and starts nothing empty beside it", async () => {
  const { shop, storeId, point } = await startAnew();
  const { run } = shop;
  const listed = await run.settle(run.control.listVolumes({ all: true }));
  expect(listed.map(({ volume, otherStores }) => [volume.name, otherStores?.[0]?.storeId])).toEqual(
    [DATA, LOG].map((name) => [name, storeId]),
  );
  expect(await exported(shop, 2, { node: "host-2" })).toBe("last");
  expect(await exported(shop, 2, { point })).toBe("good");
  await expect(shop.deploy({})).rejects.toThrow(/would start empty.*volume failover/);

  await run.settle(run.control.failoverVolume({ name: DATA }));
  expect([await shop.untilMoved(), shop.texts()]).toEqual([undefined, ["last", "last"]]);
  expect((await shop.deploy({})).state).toBe("deployed");
  await shop.mark("later");
  expect([await shop.restore({ point }), shop.texts()]).toEqual([undefined, ["good", "good"]]);
});

test("`volume rm` deletes a store that gets no copies, and no other", async () => {
  const { shop, storeId } = await startAnew();
  const { run } = shop;
  const remove = (name: string) => run.settle(run.control.removeVolume({ name }));
  await expect(remove(DATA)).rejects.toThrow(`volume rm ${storeVolumeName(storeId)}`);
  await expect(remove(storeVolumeName("z".repeat(25)))).rejects.toThrow("no node has a copy");
  await remove(storeVolumeName(storeId));
  expect((await shop.deploy({})).state).toBe("deployed");
  await shop.mark("new");
  const own = shop.storeId;
  await expect(remove(storeVolumeName(own))).rejects.toThrow("Turn that standby off first");

  await shop.deploy({ every: null });
  await run.timeUntil(() => shop.volume()?.standby?.earlier !== undefined);
  await remove(storeVolumeName(own));
  await run.timeUntil(() => shop.volume()?.standby === undefined);
  expect(run.host(2).tasks.volumes.stores.copies.size).toBe(0);
});
