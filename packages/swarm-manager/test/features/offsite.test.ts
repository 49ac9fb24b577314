import type { OffsiteSettings } from "@waggle/swarm-state";
import { withResolvers } from "@waggle/swarm-state/internal";
import { expect, test, vi } from "vitest";
import { createOffsiteReconciler } from "../../src/features/offsite/reconciler.ts";
import { createControlApi, type OffsiteAttempt, type OffsitePort } from "../../src/index.ts";
import { silentLogger } from "../../src/logger.ts";
import { startReconcilers } from "../../src/loop/reconcilers.ts";
import { startAlertedSwarm } from "./alerts/alerted-swarm.ts";

const [MINUTE_MS, PERIOD_MS] = [60_000, 600_000];
const SETTINGS: OffsiteSettings = {
  bucket: {
    url: "s3://bucket",
    endpoint: "https://s3.example",
    region: "here",
    accessKeyId: "SECRET-id",
    secretAccessKey: "SECRET",
  },
  key: "SECRET-key",
  cron: "*/10 * * * *",
  timeZone: "UTC",
  keep: 2,
  exclude: [],
  asIs: [],
};
const COMPLETE = { bytes: 1, isPartial: false, omissions: [] as string[] };
const numberOf = (name: string): number => Number(/(\d+)\.backup/.exec(name)?.[1]);

/** A swarm that has made its first backup, at the start of a period of the schedule. */
async function start() {
  const { swarm, messages, posted } = await startAlertedSwarm();
  const { store, clock } = swarm;
  const objects = new Set<string>();
  const upload = vi.fn((_attempt: OffsiteAttempt) => Promise.resolve(COMPLETE));
  const probe = vi.fn(() => Promise.resolve());
  const remove = vi.fn<OffsitePort["remove"]>((_bucket, { name }) => {
    objects.delete(name);
    return Promise.resolve();
  });
  const backUp: OffsitePort["backUp"] = async (attempt) => {
    await attempt.onUpload(`upload-${numberOf(attempt.name)}`);
    objects.add(attempt.name);
    return upload(attempt);
  };
  const systemClock = {
    aheadMs: -(clock.now() % PERIOD_MS),
    now: (): number => clock.now() + systemClock.aheadMs,
  };
  let serial = 0;
  const context = {
    store,
    clock,
    systemClock,
    offsite: { probe, backUp, remove },
    nextTime: (_: unknown, afterMs: number) => (Math.floor(afterMs / PERIOD_MS) + 1) * PERIOD_MS,
    logger: silentLogger,
    barrier: () => Promise.resolve(),
    newId: () => String(++serial).padStart(25, "0"),
    managers: () => new Map(),
    membership: { canRemoveManager: () => true },
  };
  const lead = () => startReconcilers([createOffsiteReconciler(context)!], context);
  const leader = lead();
  const api = createControlApi(context);
  const wait = (minutes: number) => swarm.pass(minutes * MINUTE_MS, minutes * 12);
  await api.setOffsite!({ settings: SETTINGS });
  await wait(1);
  const stored = () => [...objects].map(numberOf);
  /** The next upload hangs until the returned function is called. */
  const hang = () => {
    const { promise, resolve } = withResolvers<typeof COMPLETE>();
    upload.mockReturnValueOnce(promise);
    return () => resolve(COMPLETE);
  };
  const status = async () => (await api.getOffsite!())!;
  return {
    api,
    upload,
    probe,
    remove,
    systemClock,
    leader,
    lead,
    wait,
    stored,
    hang,
    status,
    messages,
    posted,
  };
}

test("backups follow the schedule and the retention, and no read shows a secret", async () => {
  const { api, wait, stored, status, posted } = await start();
  expect(stored()).toEqual([1]);
  await wait(30);
  expect(stored()).toEqual([3, 4]);
  expect(posted()).toEqual([]);
  expect((await api.getCluster()).lastBackup?.withVolumesAtMs).toBeDefined();
  expect(JSON.stringify(await status())).not.toContain("SECRET");
});

test("partial backups are an alert, and never displace a complete one", async () => {
  const { api, wait, stored, upload, messages } = await start();
  const { lastBackup } = await api.getCluster();
  upload.mockResolvedValue({ bytes: 1, isPartial: true, omissions: ["volume rows: EIO"] });
  await wait(40);
  expect(stored()).toEqual([1, 4, 5]);
  expect(messages[0]?.text).toMatch(/is partial.*volume rows: EIO/s);
  expect((await api.getCluster()).lastBackup).toEqual(lastBackup);
});

test("a failure is an alert, deletes only its own upload, and is retried with backoff", async () => {
  const { wait, stored, upload, messages, posted } = await start();
  upload.mockRejectedValue(new Error("the bucket is full"));
  await wait(18);
  expect(upload).toHaveBeenCalledTimes(5);
  expect(stored()).toEqual([1]);
  expect(messages[0]?.text).toMatch(/has failed.*the bucket is full/s);
  upload.mockResolvedValue(COMPLETE);
  await wait(10);
  expect(posted()).toEqual(["+the swarm", "-the swarm"]);
});

test("a backup that does not end is late", async () => {
  const { wait, hang, messages } = await start();
  hang();
  await wait(68);
  expect(messages).toEqual([]);
  await wait(5);
  expect(messages[0]?.text).toContain("The off-site backup is late.");
});

test("a new leader removes the upload of the old one, whose late result does not count", async () => {
  const { wait, hang, leader, lead, remove, stored, status } = await start();
  const finish = hang();
  await wait(10);
  leader.stop();
  lead();
  await wait(1);
  finish();
  await wait(1);
  expect(remove.mock.calls.map(([, { uploadId }]) => uploadId)).toEqual(["upload-2"]);
  expect(stored()).toEqual([1, 3]);
  expect((await status()).backups.map(({ name }) => numberOf(name))).toEqual([1, 3]);
});

test("a clock that jumps a year and back costs one extra backup", async () => {
  const { wait, systemClock, stored } = await start();
  const yearMs = 365 * 1_440 * MINUTE_MS;
  systemClock.aheadMs += yearMs;
  await wait(2);
  systemClock.aheadMs -= yearMs;
  await wait(2);
  expect(stored()).toEqual([1, 2]);
  await wait(6);
  expect(stored()).toEqual([2, 3]);
});

test("a refused deletion is failing work, and blocks neither backups nor other deletions", async () => {
  const { wait, remove, stored, leader } = await start();
  const succeed = remove.getMockImplementation()!;
  remove.mockImplementation((...args) =>
    numberOf(args[1].name) === 1 ? Promise.reject(new Error("locked")) : succeed(...args),
  );
  await wait(30);
  expect(stored()).toEqual([1, 3, 4]);
  expect(leader.failingWork()).toMatchObject([{ key: "cleanup", message: "locked" }]);
});

test("new settings need a working bucket, cancel the attempt, and leave the old bucket alone", async () => {
  const { api, wait, probe, hang, upload, status, remove } = await start();
  const settings = {
    ...SETTINGS,
    key: "new",
    keep: 1,
    bucket: { ...SETTINGS.bucket, url: "s3://new" },
  };
  await expect(api.setOffsite!({ settings: { ...settings, keep: 0 } })).rejects.toThrow("from 1");
  probe.mockRejectedValueOnce(new Error("refused."));
  await expect(api.setOffsite!({ settings })).rejects.toThrow("The settings are unchanged.");
  expect((await status()).details?.url).toBe("s3://bucket");
  const finish = hang();
  await wait(10);
  expect(await api.setOffsite!({ settings })).toEqual({ isKeyChanged: true });
  expect(upload.mock.lastCall?.[0].signal.aborted).toBe(true);
  finish();
  await wait(1);
  expect((await status()).backups).toHaveLength(1);
  expect(remove).not.toHaveBeenCalled();
});
