// No member of a cluster goes back in time alone, unless the user asks for that.
import { Readable } from "node:stream";
import { STANDBY_EVERY_LABEL, STANDBY_KEEP_LABEL } from "@waggle/swarm-state/internal";
import { describe, expect, test } from "vitest";
import { Bookshop } from "../simulation/bookshop.ts";
import { serviceOf, volume } from "../simulation/shop.ts";

const NAMES = ["shop_d1", "shop_d2"] as const;
const [FIRST, SECOND] = NAMES;
const cluster = { "waggle.cluster": "kv" };
const labels = { ...cluster, [STANDBY_EVERY_LABEL]: "10s", [STANDBY_KEEP_LABEL]: "7d" };
const member = (n: number, given: Record<string, string> = labels) =>
  serviceOf(`shop_kv${n}`, { mounts: [volume(`shop_d${n}`)] }, { labels: given });
const slots = serviceOf(
  "shop_kv",
  { mounts: [{ ...volume("d"), source: "shop_d{{.Task.Slot}}" }] },
  { labels, mode: { type: "replicated", replicas: 2 } },
);

async function start(members: readonly (typeof slots)[]) {
  const shop = await Bookshop.start(1, 2);
  const deploy = async (version: number) => {
    const spec = shop.spec({ version, migratesTo: String(version) });
    const services = [...spec.services, ...members.map((each) => ({ ...each, preStart: [] }))];
    await shop.deploy({}, { spec: { ...spec, services } });
    await shop.run.advance(10_000);
  };
  await deploy(1);
  const contentsOf = (name: string) =>
    shop.hostOf(shop.volume(name)?.nodeId).tasks.volumes.contents;
  const latest = async (name: string) => (await shop.history(name))[0]?.id ?? "";
  const points = [await latest(FIRST), await latest(SECOND)] as const;
  for (const name of NAMES) contentsOf(name).set(name, "later");
  const texts = () => NAMES.map((name) => contentsOf(name).get(name));
  return { shop, run: shop.run, volumes: shop.run.host(1).client.volumes, points, texts, deploy };
}

describe.for([
  ["services", [member(1), member(2)]],
  ["replicas", [slots]],
] as const)("members that are %s", ([, members]) => {
  test.for(["restore", "into", "backup", "import", "failover", "no-copy"] as const)(
    "need `alone` for %s",
    async (way) => {
      const { shop, run, volumes, points, texts } = await start(members);
      const home = shop.volume(FIRST)!.nodeId;
      const free = shop.volume(FIRST)!.standby!.copy!.nodeId;
      expect(NAMES.map((name) => shop.volume(name)?.nodeId)).not.toContain(free);
      if (way === "no-copy") {
        await run.settle(volumes.move(FIRST, free));
        await shop.untilMoved(FIRST);
      }
      const archive = () => Readable.from([Buffer.from("archive")]);
      const begin = {
        restore: (alone?: true) => volumes.restore(FIRST, points[0], { alone }),
        into: (alone?: true) => volumes.restore(SECOND, "now", { into: FIRST, alone }),
        backup: (alone?: true) => volumes.restoreArchive(FIRST, archive(), { alone }),
        import: (alone?: true) => volumes.import(FIRST, archive(), { replace: true, alone }),
        failover: (alone?: true) => volumes.failover(FIRST, { alone }),
        "no-copy": (alone?: true) => volumes.move(FIRST, home, { noCopy: true, alone }),
      }[way];
      await expect(run.settle(begin())).rejects.toThrow(/shop_kv.?2 would not go back/);
      expect(shop.volume(FIRST)?.move).toBeUndefined();
      await run.settle(begin(true));
      expect([await shop.untilMoved(FIRST), texts()[1]]).toEqual([undefined, "later"]);
    },
  );

  test("go back together, and none starts before", async () => {
    const { shop, run, volumes, points, texts } = await start(members);
    expect((await run.settle(volumes.inspect(FIRST))).ClusterVolumes).toEqual([SECOND]);
    const restore = (name: string) =>
      run.settle(volumes.restore(FIRST, points[0], { members: [{ name, point: points[1] }] }));
    await expect(restore("shop_data")).rejects.toThrow("does not belong to another member");
    const seen: string[] = [];
    shop.onStart = () => void seen.push(texts().join());
    await restore(SECOND);
    await run.timeUntil(() => seen.length === 2);
    expect(seen).toEqual(["first,first", "first,first"]);
  });
});

test("a rollback with data is refused if only one member has points", async () => {
  const { shop, deploy } = await start([member(1), member(2, cluster)]);
  await deploy(2);
  await expect(shop.submit({ withData: true })).rejects.toThrow("no point of shop_kv2");
});
