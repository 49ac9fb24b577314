import type { OffsiteSettings } from "@waggle/swarm-state";
import { volumeId } from "@waggle/swarm-state/internal";
import { expect, test, vi } from "vitest";
import { offsiteFindings } from "../../src/explain/offsite.ts";
import { createOffsiteReconciler } from "../../src/features/offsite/reconciler.ts";
import { createControlApi, type OffsiteAttempt, type OffsitePort } from "../../src/index.ts";
import { silentLogger } from "../../src/logger.ts";
import { startReconcilers } from "../../src/loop/reconcilers.ts";
import { create } from "../support/open-store.ts";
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
const COMPLETE: Awaited<ReturnType<OffsitePort["backUp"]>> = {
  bytes: 1,
  isPartial: false,
  omissions: [],
};
/** The result of a backup that has volumes of these sizes. */
const saving = (sizes: Record<string, number>, isPartial = false) => ({
  ...COMPLETE,
  isPartial,
  contents: {
    keyFingerprint: "print",
    volumes: Object.entries(sizes).map(([name, bytes]) => ({ name, bytes })),
  },
});
const DENIED = new Error("denied");
const numberOf = (name: string): number => Number(/(\d+)\.backup/.exec(name)?.[1]);

/** A swarm that has made its first backup, at the start of a period of the schedule. */
async function start(first = COMPLETE) {
  const { swarm, messages, posted } = await startAlertedSwarm();
  const { store, clock } = swarm;
  const objects = new Set<string>();
  const upload = vi.fn((_attempt: OffsiteAttempt) => Promise.resolve(first));
  const probe = vi.fn<OffsitePort["probe"]>(() => Promise.resolve());
  const check = vi.fn(() => Promise.resolve(true));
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
    offsite: {
      probe,
      backUp,
      check,
      remove,
      readTraits: () => Promise.resolve({}),
      fingerprintOf: () => "",
      isDenied: (error: unknown) => error === DENIED,
    },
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
  await api.setOffsite({ settings: SETTINGS });
  await wait(1);
  const stored = () => [...objects].map(numberOf);
  /** The next upload hangs until the returned function is called. */
  const hang = () => {
    const { promise, resolve } = Promise.withResolvers<typeof COMPLETE>();
    upload.mockReturnValueOnce(promise);
    return () => resolve(COMPLETE);
  };
  const status = async () => (await api.getOffsite())!;
  return {
    addVolume: (name: string) =>
      create(store, {
        kind: "volume",
        id: volumeId(name),
        name,
        nodeId: "n",
        sinceMs: 0,
        isCreated: true,
      }),
    removeVolume: (name: string) => store.update((tx) => tx.delete("volume", volumeId(name))),
    keptFor: async () => Object.values((await status()).details!.keptFor!).flat(),
    confirmOldest: async () => api.confirmOffsite({ name: (await status()).backups[0]!.name }),
    explain: () =>
      offsiteFindings({ view: store.view(), nowMs: clock.now(), pause: () => undefined }),
    clock,
    check,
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
  await expect(api.setOffsite({ settings: { ...settings, keep: 0 } })).rejects.toThrow("from 1");
  probe.mockRejectedValueOnce(new Error("refused."));
  await expect(api.setOffsite({ settings })).rejects.toThrow("The settings are unchanged.");
  expect((await status()).details?.url).toBe("s3://bucket");
  const finish = hang();
  await wait(10);
  expect(await api.setOffsite({ settings })).toEqual({ isKeyChanged: true });
  expect(upload.mock.lastCall?.[0].signal.aborted).toBe(true);
  finish();
  await wait(1);
  expect((await status()).backups).toHaveLength(1);
  expect(remove).not.toHaveBeenCalled();
});

test("the last backup of a volume outlasts the retention, and says why", async () => {
  const site = await start(saving({ rows: 500, files: 500 }, true));
  const { wait, upload, stored, keptFor } = site;
  await site.addVolume("rows");
  upload.mockResolvedValue(saving({ files: 500 }, true));
  await wait(40);
  expect([stored(), await keptFor()]).toEqual([[1, 4, 5], ["last copy of rows"]]);
  await expect(site.confirmOldest()).rejects.toThrow("is the last backup of rows");
  // A user may remove a lost volume in order to restore it.
  await site.removeVolume("rows");
  await wait(10);
  expect([stored(), await keptFor()]).toEqual([[1, 5, 6], ["rows (1 kB) was removed"]]);
});

test.each([
  ["a volume is wiped", { rows: 38e3, files: 1e6 }, "rows shrank from 35.0 MB to 38 kB"],
  ["most data is removed", { files: 1e6 }, "rows (35.0 MB) was removed"],
])("if %s, an alert keeps the earlier backup until it is confirmed", async (_, sizes, text) => {
  const site = await start(saving({ rows: 35e6, files: 1e6 }));
  const { wait, upload, stored, messages, posted } = site;
  await site.addVolume("files");
  upload.mockResolvedValue(saving(sizes));
  await wait(40);
  expect(stored()).toEqual([1, 4, 5]);
  expect(messages[0]?.text).toContain(text);
  await site.confirmOldest();
  await wait(10);
  expect([stored(), posted()]).toEqual([
    [5, 6],
    ["+the swarm", "-the swarm"],
  ]);
});

test("small changes and the removal of a small volume are no alert", async () => {
  const { addVolume, wait, upload, stored, posted } = await start(
    saving({ rows: 9e6, log: 9e4, preview: 2e6 }),
  );
  await addVolume("rows");
  upload.mockResolvedValue(saving({ rows: 5e6, log: 1 }));
  await wait(20);
  expect([stored(), posted()]).toEqual([[2, 3], []]);
});

test("a backup of unknown content stays until each volume is in a newer one", async () => {
  const { addVolume, wait, upload, stored, keptFor } = await start();
  await Promise.all(["rows", "files"].map(addVolume));
  upload.mockResolvedValue(saving({ files: 1 }));
  await wait(30);
  expect([stored(), await keptFor()]).toEqual([[1, 3, 4], ["may have the last copy of rows"]]);
  upload.mockResolvedValue(saving({ rows: 1, files: 1 }));
  await wait(10);
  expect(stored()).toEqual([4, 5]);
});

test("a user releases a backup of unknown content one reason at a time", async () => {
  const site = await start({ ...COMPLETE, bytes: 35e6 });
  await site.addVolume("excluded");
  site.upload.mockResolvedValue(saving({}));
  await site.wait(30);
  expect(await site.keptFor()).toContain("the next backup shrank from 35.0 MB to 1 kB");
  await site.confirmOldest();
  await site.wait(10);
  expect(await site.keptFor()).toEqual(["may have the last copy of excluded"]);
  await site.confirmOldest();
  await site.wait(10);
  expect(site.stored()).toEqual([5, 6]);
});

test("with many volumes, older records list only their last copies", async () => {
  const sizes = Object.fromEntries(Array.from({ length: 1_500 }, (_, index) => [`v${index}`, 1]));
  const { addVolume, wait, upload, status } = await start(saving({ ...sizes, rows: 1 }));
  await addVolume("rows");
  upload.mockResolvedValue(saving(sizes));
  await wait(20);
  const lists = (await status()).backups.map(({ contents }) => [
    contents!.volumes.length,
    contents!.unlisted,
  ]);
  expect(lists).toEqual([
    [1, 1_500],
    [0, 1_500],
    [1_500, undefined],
  ]);
});

/** An attempt whose upload is whole, and whose check ends like `rest`. */
const uploading = (rest: () => Promise<never>) => async (attempt: OffsiteAttempt) => {
  await attempt.onUploaded({ ...saving({}), digest: "digest" });
  return rest();
};
const unreadable = uploading(() => Promise.reject(new Error("the cap is reached")));

test("an upload that cannot be read back stays, and is checked again", async () => {
  const { wait, upload, check, stored, status } = await start();
  upload.mockImplementationOnce(unreadable);
  check.mockRejectedValueOnce(new Error("the cap is reached"));
  await wait(11);
  expect(await status()).toMatchObject({ problem: "failed", details: { unchecked: [{}] } });
  await wait(4);
  expect(await status()).toMatchObject({ problem: undefined, backups: [{}, {}] });
  expect([stored(), upload.mock.calls.length]).toEqual([[1, 2], 2]);
});

test("an upload that is damaged again at the next check is replaced", async () => {
  const { wait, upload, check, stored } = await start();
  upload.mockImplementationOnce(unreadable);
  check.mockResolvedValueOnce(false);
  await wait(15);
  expect(stored()).toEqual([1, 3]);
});

test("a new leader checks the whole upload of the old one", async () => {
  const { wait, upload, leader, lead, stored, status } = await start();
  upload.mockImplementationOnce(uploading(() => new Promise(() => undefined)));
  await wait(10);
  leader.stop();
  lead();
  await wait(1);
  expect([stored(), (await status()).backups.length]).toEqual([[1, 2], 2]);
});

test("lost attempts are counted, and the second is an alert", async () => {
  const { wait, hang, leader, lead, status, explain, messages } = await start();
  hang();
  hang();
  await wait(10);
  leader.stop();
  const second = lead();
  await wait(1);
  expect(await status()).toMatchObject({ problem: undefined, details: { lostAttempts: 1 } });
  expect(explain()[0]?.details[0]).toMatch(/a change of the leader has cut off .*: 1/);
  second.stop();
  hang();
  lead();
  await wait(3);
  expect(messages[0]?.text).toMatch(/the leader changed during the backup.*: 2/);
});

test("a backup may take days, but fails after a day without progress", async () => {
  const { api, upload, status, clock } = await start();
  upload.mockImplementationOnce(
    ({ signal }) => new Promise((_, reject) => signal.addEventListener("abort", reject)),
  );
  await api.runOffsite({ resume: false });
  await clock.advance(20 * 60 * MINUTE_MS);
  upload.mock.lastCall![0].onProgress("uploading: 900000 MB");
  await clock.advance(24 * 60 * MINUTE_MS);
  expect((await status()).details?.progress).toBe("uploading: 900000 MB");
  await clock.advance(MINUTE_MS / 2);
  expect((await status()).details?.failure).toBe("it made no progress for 24 h.");
});

test("credentials that may not delete are a note, and old backups go once they may", async () => {
  const { wait, remove, stored, leader, status, posted } = await start();
  const succeed = remove.getMockImplementation()!;
  remove.mockRejectedValue(DENIED);
  await wait(30);
  expect([stored(), leader.failingWork(), posted()]).toEqual([[1, 2, 3, 4], [], []]);
  expect((await status()).details?.warnings?.join()).toContain("Retention is the bucket's job");
  remove.mockImplementation(succeed);
  await wait(10);
  expect([stored(), (await status()).details?.warnings]).toEqual([[4, 5], []]);
});

test("a bucket with versions gets a lifecycle rule for its prefix", async () => {
  const { api, probe, status } = await start();
  probe.mockImplementation((_settings, _signal, onTraits) =>
    Promise.resolve(onTraits?.({ keepsVersions: true, expiresVersions: false })),
  );
  const bucket = { ...SETTINGS.bucket, url: "s3://bucket/eu/prod" };
  await api.setOffsite({ settings: { ...SETTINGS, bucket } });
  const [note = ""] = (await status()).details!.warnings!;
  expect(JSON.parse(note.slice(note.indexOf("{")))).toMatchObject({
    Rules: [{ Filter: { Prefix: "eu/prod/" }, NoncurrentVersionExpiration: {} }],
  });
});

test("an update keeps the secrets that it leaves out, and makes a backup only for a new key", async () => {
  const { api, wait, probe, upload, stored } = await start();
  const blank = { ...SETTINGS.bucket, accessKeyId: "", secretAccessKey: "" };
  const update = (change: Partial<OffsiteSettings>) =>
    api.updateOffsite({ settings: { ...SETTINGS, bucket: blank, key: "", ...change } });
  await update({ keep: 5 });
  expect(probe).toHaveBeenCalledOnce();
  const bucket = { ...SETTINGS.bucket, secretAccessKey: "new" };
  expect(await update({ bucket })).toEqual({ isKeyChanged: false });
  await wait(1);
  expect(stored()).toEqual([1]);
  expect(await update({ key: "new" })).toEqual({ isKeyChanged: true });
  await wait(1);
  expect(upload.mock.lastCall?.[0].settings).toEqual({ ...SETTINGS, bucket, key: "new" });
});
