import { defaultTaskSpec, volumeNamed } from "@waggle/swarm-state";
import type { Mount, Node, NodeDataAccess, Offsite, VolumeAccess } from "@waggle/swarm-state";
import { OFFSITE_ID, VOLUMES_FEATURE } from "@waggle/swarm-state/internal";
import { expect, test, vi } from "vitest";
import { createSpaceWatch } from "../../src/features/offsite/space-watch.ts";
import { createControlApi, type OffsitePort } from "../../src/index.ts";
import { silentLogger } from "../../src/logger.ts";
import { startReconcilers } from "../../src/loop/reconcilers.ts";
import { spec } from "../explain/staged-swarm.ts";
import { createIds } from "../support/samples.ts";
import { startAlertedSwarm } from "./alerts/alerted-swarm.ts";

const GB = 1e9;
const DISK_BYTES = 100 * GB;
const features = [VOLUMES_FEATURE];
const engine = { version: "28", labels: {}, executors: ["docker"], features };
const bucket = {
  url: "s3://b",
  endpoint: "https://s3.example",
  region: "r",
  accessKeyId: "i",
  secretAccessKey: "s",
};
const SETTINGS = {
  bucket,
  key: "key",
  cron: "0 3 * * *",
  timeZone: "UTC",
  keep: 2,
  exclude: [],
  asIs: [],
};

/** The volume `rows` is on node `b`, whose disk has nothing else. Node `c` has 10 GB free. */
async function start() {
  const { swarm, messages, posted, wait } = await startAlertedSwarm(["a"]);
  const { store, clock } = swarm;
  const disk = { rows: 30 * GB, freeOnC: 10 * GB, isKnown: true };
  await swarm.join("b", { engine });
  const mounts: Mount[] = [{ type: "volume", source: "rows", target: "/rows", readOnly: false }];
  const task = defaultTaskSpec({ image: "postgres", mounts });
  const placement = { ...task.placement, constraints: ["node.hostname==b"] };
  const labels = { "waggle.pin-volumes": "true" };
  await swarm.deploy(spec(1, { ...task, placement }, { name: "db", labels }));
  await swarm.join("c", { engine });

  const spaceOf = ({ id }: Node) =>
    id.startsWith("b")
      ? { usedBytes: disk.rows, freeBytes: DISK_BYTES - disk.rows }
      : { usedBytes: DISK_BYTES - disk.freeOnC, freeBytes: disk.freeOnC };
  const measure = vi.fn(() => Promise.resolve({ bytes: disk.isKnown ? disk.rows : undefined }));
  const context = {
    store,
    clock,
    systemClock: clock,
    logger: silentLogger,
    newId: createIds(),
    offsite: { probe: () => Promise.resolve(), fingerprintOf: () => "" } as unknown as OffsitePort,
    nextTime: (_: unknown, afterMs: number) => afterMs + 86_400_000,
    barrier: () => Promise.resolve(),
    managers: () => new Map(),
    membership: { canRemoveManager: () => true },
    openData: () => ({ measure }) as unknown as NodeDataAccess,
    openVolumes: (node: Node) =>
      ({ points: { space: () => Promise.resolve(spaceOf(node)) } }) as unknown as VolumeAccess,
  };
  const api = createControlApi(context);
  await api.setOffsite({ settings: SETTINGS });
  startReconcilers([createSpaceWatch(context)!], context);
  const offsite = () => store.view().get("offsite", OFFSITE_ID)!;
  const change = (fields: Pick<Offsite, "settings"> | Pick<Offsite, "lateAtMs">) =>
    store.update((tx) => tx.update({ ...offsite(), ...fields }));
  await change({ lateAtMs: clock.now() + 86_400_000 });
  return { swarm, api, disk, measure, messages, posted, wait, offsite, change };
}

test("a lack of space is an alert before the next backup, and ends by itself", async () => {
  const { swarm, api, disk, measure, messages, posted, wait, offsite } = await start();
  await wait(120);
  expect([posted(), measure.mock.calls.length]).toEqual([[], 0]);

  disk.rows = 56 * GB;
  await wait(150);
  expect(posted()).toEqual(["+the swarm"]);
  const text = /copy of rows on node b\. .*needed 56\.0 GB.* more than 44\.0 GB/;
  expect(messages[0]?.text).toMatch(text);
  expect(await swarm.explain("service", "db")).toMatch(text);
  expect((await api.getOffsite())?.details?.warnings).toEqual([expect.stringMatching(text)]);

  const { version } = offsite();
  disk.rows = 57 * GB;
  await wait(300);
  expect([offsite().version, measure.mock.calls.length]).toEqual([version, 1]);

  disk.freeOnC = 70 * GB;
  await wait(150);
  expect(posted()).toEqual(["+the swarm", "-the swarm"]);
});

test("a volume of unknown size, or one that needs no temporary copy, lacks no space", async () => {
  const { swarm, disk, wait, offsite, change } = await start();
  const isShortAfter = async (seconds: number) => {
    await wait(seconds);
    return offsite().shortages !== undefined;
  };
  Object.assign(disk, { rows: 56 * GB, isKnown: false });
  expect(await isShortAfter(60)).toBe(false);
  disk.isKnown = true;
  expect(await isShortAfter(330)).toBe(true);
  for (const setting of ["exclude", "asIs"]) {
    await change({ settings: { ...SETTINGS, [setting]: ["rows"] } });
    expect(await isShortAfter(35)).toBe(false);
  }
  await change({ settings: SETTINGS });

  await swarm.store.update((tx) => {
    const volume = volumeNamed(tx, "rows")!;
    const nodeId = [...tx.list("node")].find(({ id }) => id.startsWith("c"))!.id;
    const source = { sinceMs: volume.sinceMs, identity: "rows" };
    const figures = { pauseMs: 0, tookMs: 0, sentBytes: 0, bytes: 0, comparedAtMs: 0 };
    const copy = { ...figures, nodeId, storeId: nodeId, atMs: swarm.clock.now(), source };
    tx.update({ ...volume, standby: { settings: { everyMs: 60_000, maxPauseMs: 100 }, copy } });
  });
  expect([await isShortAfter(100), await isShortAfter(60)]).toEqual([false, true]);
});
