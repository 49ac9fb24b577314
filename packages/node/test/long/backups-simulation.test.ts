// Consistent exports, and backups with volumes.
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import type { Client, VolumeSnapshotOptions } from "@waggle/client";
import { expect, test, vi } from "vitest";
import { backUpAll, restoreSwarm } from "../../src/internal-backups.ts";
import { readFrames, writeFrames } from "../../src/membership/backup/frames.ts";
import { type Scenario, startScenario } from "../simulation/scenario.ts";
import {
  backUp,
  DATA,
  dataOn,
  key,
  MANAGER,
  NEW,
  optionsOf,
  restore,
  startShop,
  traces,
  volumesOn,
  WORKER,
} from "../simulation/backed-up-shop.ts";

async function exported(client: Client, name: string, options?: VolumeSnapshotOptions) {
  let [text, notes] = ["", {}];
  for await (const part of client.volumes.exportTogether([name], options)) {
    if (part instanceof Uint8Array) text += Buffer.from(part).toString();
    else notes = { ...notes, ...part };
  }
  return { text, ...notes };
}

test("an export reads a copy, on another node if its own is full, and leaves nothing", async () => {
  const run = await startShop();
  const rows = () => run.call(MANAGER, (client) => exported(client, "rows"));
  const before = run.processes();
  expect(await rows()).toMatchObject({
    text: "orders",
    Consistent: true,
    Progress: expect.any(String) as string,
  });
  volumesOn(run, MANAGER).stores.isFull = true;
  expect(await rows()).toMatchObject({ text: "orders", Consistent: true });
  volumesOn(run, WORKER).stores.isFull = true;
  await expect(rows()).rejects.toThrow(/no consistent copy of rows .* disk is full.*--as-is/);
  expect([traces(run), run.processes()]).toEqual([[], before]);
});

test("an export keeps to its pause, and says when it is not consistent", async () => {
  const run = await startShop();
  const rows = (options = {}) => run.call(MANAGER, (client) => exported(client, "rows", options));
  volumesOn(run, MANAGER).stores.pauseMs = 6_000;
  await expect(rows()).rejects.toThrow(/a pause of more than 5000 ms.* --max-pause allows/);
  expect(await rows({ maxPauseMs: 7_000 })).toMatchObject({ Consistent: true });
  expect(await rows({ asIs: true })).toMatchObject({ text: "orders", Consistent: false });
  await expect(rows({ maxPauseMs: 0 })).rejects.toMatchObject({ status: 400 });
});

test("the copy of an export is deleted when its client goes away", async () => {
  const run = await startShop();
  await run.call(MANAGER, async ({ volumes }) => {
    for await (const part of volumes.exportTogether(["files"])) {
      if (part instanceof Uint8Array) return;
    }
  });
  expect(traces(run)).not.toEqual([]);
  await run.timeUntil(() => traces(run).length === 0);
});

test("a preparation may take longer than the deadline of the client", async () => {
  const run = await startShop();
  volumesOn(run, MANAGER).contents.set("rows", "x".repeat(100));
  const { text } = await run.call(MANAGER, (client) =>
    exported(client, "rows", { timeoutMs: 3_000 }),
  );
  expect(text).toHaveLength(100);
});

test("a backup fails rather than lack a volume, unless the user has named that", async () => {
  const run = await startShop();
  volumesOn(run, WORKER).obstacle = "it does not run as root";
  await expect(backUp(run)).rejects.toThrow("--as-is files");
  volumesOn(run, WORKER).obstacle = undefined;
  volumesOn(run, WORKER).stores.pauseMs = 6_000;
  await expect(backUp(run)).rejects.toThrow("no consistent copy of files");
  await backUp(run, { asIs: ["files"] });
  volumesOn(run, WORKER).contents.delete("files");
  await expect(backUp(run, { asIs: ["files"] })).rejects.toThrow("files has vanished");
  run.kill(WORKER);
  await run.advance(60_000);
  await expect(backUp(run)).rejects.toThrow("volume files: its node host-2 is down");
  const say = vi.fn<(line: string) => void>();
  const file = await backUp(run, { exclude: ["files"], say });
  expect(say.mock.calls.flat()).toEqual(
    expect.arrayContaining([
      "rows, log: making a copy on node host-1",
      "Not in the backup: excluded volumes: files",
    ]),
  );
  run.kill(MANAGER);
  expect((await restore(run, file, { withoutNodes: true }))["files"]).toMatch(
    /^missing: .*release files/,
  );
});

test("a cut restore starts no task without its data, and the same call continues it", async () => {
  const run = await startShop();
  const file = await backUp(run, { encryptData: false });
  const later = await backUp(run);
  expect([file.includes("orders"), later.includes("orders")]).toEqual([true, false]);
  for (const host of [MANAGER, WORKER]) run.host(host).crash("power");
  expect(await restore(run, file, { dryRun: true })).toMatchObject({
    rows: "intact: in the backup",
  });

  const cut = file.subarray(0, file.indexOf("orders") + 3);
  await expect(restore(run, cut, { withoutNodes: true })).rejects.toThrow(
    /ends too early\. The swarm runs/,
  );
  await run.advance(60_000);
  expect(dataOn(run, NEW)).not.toHaveProperty("rows");
  expect(run.tasks().filter(({ status }) => status.state === "rejected")).toEqual([]);
  expect(run.processes().length).toBeLessThan(2);
  expect((await restore(run, later))["rows"]).toMatch(/^waiting: it waits for the backup of/);

  expect((await restore(run, file))["rows"]).toBe("restored: on node host-3");
  await run.timeUntil(() => run.processes().length === 2);
  expect(dataOn(run, NEW)).toEqual(DATA);
  volumesOn(run, NEW).contents.set("rows", "newer");
  await restore(run, file, { force: true });
  expect(dataOn(run, NEW)["rows"]).toBe("newer");
});

test("a restore beside the running swarm does not touch its volumes", async () => {
  const run = await startShop();
  const file = await backUp(run);
  volumesOn(run, MANAGER).contents.set("rows", "newer");
  await restore(run, file, { withoutNodes: true, availability: "pause", force: true });
  expect([dataOn(run, MANAGER), dataOn(run, NEW)]).toEqual([{ rows: "newer", log: "wal" }, DATA]);
});

test("a restore overwrites neither a worker's volume nor one that the new machine has", async () => {
  const run = await startShop();
  const file = await backUp(run);
  run.host(MANAGER).crash("power");
  volumesOn(run, NEW).contents.set("rows", "newer");
  expect(await restore(run, file)).toEqual({
    files: "kept: node host-2 keeps its own data",
    log: "restored: on node host-3",
    rows: expect.stringMatching(/^waiting: node host-3 may have newer data.*--force/) as string,
  });
  expect(dataOn(run, NEW)).toEqual({ rows: "newer", log: "wal" });
  await restore(run, file, { force: true });
  expect(dataOn(run, NEW)).toEqual({ rows: "orders", log: "wal" });
});

test("a restore replaces an empty swarm, and a later node gets the volume that needs a worker", async () => {
  const run = await startShop("node.role==worker");
  const file = await backUp(run);
  await run.call(WORKER, ({ swarm }) => swarm.leave());
  volumesOn(run, WORKER).contents.clear();
  run.host(MANAGER).crash("power");
  const id = await run.call(NEW, ({ swarm }) => swarm.init());
  const Labels = { "waggle.ssh": "ssh://root@new" };
  await run.call(NEW, ({ nodes }) => nodes.update(id, (spec) => ({ ...spec, Labels })));
  await run.advance(10_000);
  const variables = (method: "GET" | "POST", body?: object) =>
    run.call(NEW, (client) => client.request(method, "/stacks/crm/variables", { body }));
  await variables("POST", { Set: [{ Name: "A", Value: "1" }] });
  await expect(restore(run, file, { withoutNodes: true })).rejects.toThrow("swarm");
  expect(await variables("GET")).toHaveLength(1);
  await variables("POST", { Remove: ["A"] });
  expect((await restore(run, file, { withoutNodes: true }))["files"]).toMatch(
    /^waiting: .*constraints of web/,
  );
  const [node] = await run.call(NEW, ({ nodes }) => nodes.list());
  expect(node?.Spec.Labels).toEqual(Labels);

  const { JoinTokens } = await run.call(NEW, ({ swarm }) => swarm.inspect());
  const request = { JoinToken: JoinTokens.Worker, RemoteAddrs: [node!.ManagerStatus!.Addr] };
  await run.call(WORKER, ({ swarm }) => swarm.join(request));
  await run.advance(10_000);
  expect(volumesOn(run, WORKER).contents.size).toBe(0);
  expect((await restore(run, file, { node: "host-2" }))["files"]).toBe("restored: on node host-2");
  await run.timeUntil(() => run.processes().length === 2);
  expect(dataOn(run, WORKER)).toEqual({ files: "pictures" });
});

test("changed data that are not encrypted never become a volume, although the checksum is right", async () => {
  const run = await startShop();
  const file = await backUp(run, { encryptData: false });
  run.host(MANAGER).crash("power");
  const frames: Buffer[] = [];
  for await (const frame of readFrames(Readable.from([file]))) frames.push(frame);
  const at = frames.findIndex((frame) => frame.includes("orders"));
  frames[at]!.write("O", 1);
  for (const [forged, reason] of [
    [frames, "it was changed"],
    [frames.slice(0, at + 1), "it ends too early"],
  ] as const) {
    const changed = await buffer(writeFrames(Readable.from(forged), 2));
    await expect(restore(run, changed)).rejects.toThrow(reason);
    await run.advance(10_000);
    expect(dataOn(run, NEW)).not.toHaveProperty("rows");
  }
  await expect(
    run.call(NEW, ({ swarm }) => swarm.restore(Readable.from([file]), { key, dryRun: true })),
  ).rejects.toThrow("this backup has volumes");
});

test("a standby copy comes before the backup, unless it was on the lost manager", async () => {
  const run = await startShop();
  const Labels = { "waggle.pin-volumes": "true", "waggle.standby.every": "1m" };
  for (const name of ["db", "web"]) {
    await run.call(MANAGER, ({ services }) =>
      services.update(name, (spec) => ({ ...spec, Labels })),
    );
  }
  await run.advance(30_000);
  const file = await backUp(run);
  run.kill(WORKER);
  await run.advance(60_000);
  expect(
    await run.call(MANAGER, (client) => exported(client, "files", { orStandby: true })),
  ).toMatchObject({
    text: "pictures",
    Warning: expect.stringContaining("standby copy of") as string,
  });
  expect(volumesOn(run, MANAGER).stores.copies.size).toBe(1);

  run.host(MANAGER).crash("power");
  expect((await restore(run, file))["rows"]).toMatch(/^waiting: .*host-2 .*volume failover rows/);
  await run.call(NEW, ({ nodes }) => nodes.remove("host-2", { force: true }));
  await restore(run, file);
  expect(dataOn(run, NEW)).toEqual(DATA);
});

test("a restore does not replace data that a volume has got during its upload", async () => {
  const run = await startShop();
  const file = await backUp(run, { encryptData: false });
  run.host(MANAGER).crash("power");
  const { client } = run.host(NEW);
  async function* slowly(): AsyncGenerator<Uint8Array> {
    yield file.subarray(0, file.indexOf("orders"));
    volumesOn(run, NEW).contents.set("rows", "newer");
    await client.volumes.waitForMove(await client.volumes.move("rows", "host-3", { noCopy: true }));
    yield file.subarray(file.indexOf("orders"));
  }
  await run.settle(restoreSwarm(client, slowly(), { ...optionsOf(run), force: true }));
  expect(dataOn(run, NEW)).toEqual({ rows: "newer", log: "wal" });
});

/** Longer than a transfer waits for an unavailable bucket. */
const OUTAGE_MS = 1_200_000;

const sleepIn = (run: Scenario, ms: number) =>
  new Promise<void>((resolve) => run.swarm.setTimer(ms, resolve));

/** Sends a file, and waits for `pause` before the byte at `offset`. */
async function* withPause(file: Buffer, offset: number, pause: () => Promise<void>) {
  yield file.subarray(0, offset);
  await pause();
  yield file.subarray(offset);
}

test("a backup and a restore continue after their stream has paused for an outage", async () => {
  const run = await startShop();
  const chunks: Uint8Array[] = [];
  const save = async (): Promise<void> => {
    const options = { key, say: vi.fn(), encryptData: false };
    for await (const chunk of backUpAll(run.host(MANAGER).client, options)) {
      chunks.push(chunk);
      if (Buffer.from(chunk).includes(DATA.files)) await sleepIn(run, OUTAGE_MS);
    }
  };
  const saved = save();
  await run.advance(OUTAGE_MS);
  await run.settle(saved);
  run.kill(MANAGER, WORKER);

  const file = Buffer.concat(chunks);
  const paused = withPause(file, file.indexOf(DATA.rows) - 1_000, () => sleepIn(run, OUTAGE_MS));
  const options = { ...optionsOf(run), withoutNodes: true };
  const restored = restoreSwarm(run.host(NEW).client, paused, options);
  await run.advance(OUTAGE_MS);
  await run.settle(restored);
  expect(dataOn(run, NEW)).toEqual(DATA);
});

test("a restore whose backup has stopped arriving gives way to the next command", async () => {
  const run = await startShop();
  const file = await backUpState(run);
  run.kill(MANAGER);
  const stalled = () => withPause(file, file.length - 100, () => new Promise(() => undefined));
  const { swarm } = run.host(NEW).client;
  const first = swarm.restore(stalled(), { key }).catch((error: unknown) => error);
  await run.advance(5_000);
  await expect(restore(run, file)).rejects.toThrow("already joining or leaving a swarm");

  await run.advance(30_000);
  // A dry run neither takes the node, nor preempts a restore.
  swarm.restore(stalled(), { key, dryRun: true }).catch(() => undefined);
  await run.advance(1_000);
  await restore(run, file);
  expect(String(await run.settle(first))).toContain("another command has taken over this node");
  expect(await run.info(NEW)).toMatchObject({ ControlAvailable: true });
});

async function moveTo(run: Scenario, name: string, host: number): Promise<void> {
  await run.advance(2_000);
  await run.call(MANAGER, async ({ volumes }) =>
    volumes.waitForMove(await volumes.move(name, `host-${host}`, { replace: true })),
  );
  await run.advance(5_000);
}

const backUpState = (run: Scenario) =>
  run.call(MANAGER, ({ swarm }) => buffer(swarm.backup({ key })));

test.each([
  ["with volumes", backUp],
  ["of the state", backUpState],
])(
  "after the restore of a backup %s, a volume that has moved since waits for a choice",
  async (_kind, save) => {
    const run = await startShop();
    const file = await save(run);
    await moveTo(run, "rows", WORKER);
    volumesOn(run, WORKER).contents.set("rows", "orders of today");
    run.host(MANAGER).crash("power");
    // The worker returns only while the restore waits for it.
    run.kill(WORKER);
    run.swarm.setTimer(15_000, () => void run.host(WORKER).start());
    expect((await restore(run, file))["rows"]).toMatch(
      /^waiting: node host-2 may have newer data; the copy on node host-2, last changed 20.*Z: swarm-node volume move rows host-2 --no-copy/,
    );
    await run.advance(60_000);
    expect(dataOn(run, NEW)).not.toHaveProperty("rows");
    const explained = await run.call(NEW, ({ services }) => services.explain("db"));
    expect(JSON.stringify(explained)).toMatch(
      /copy on node host-2: last changed .* UTC, may be newer.*move rows host-2 --no-copy/,
    );

    for (const name of ["rows", "log"]) {
      await run.call(NEW, async ({ volumes }) =>
        volumes.waitForMove(await volumes.move(name, "host-2", { noCopy: true })),
      );
    }
    await run.timeUntil(() => run.host(WORKER).tasks.running().length === 2);
    expect(dataOn(run, WORKER)["rows"]).toBe("orders of today");
  },
);

test("a restore waits for a worker that is away, unless the user chooses the backup", async () => {
  const run = await startShop();
  const file = await backUp(run);
  for (const host of [MANAGER, WORKER]) run.host(host).crash("power");
  const away = expect.stringMatching(/^waiting: node host-2 does not answer/) as string;
  expect(await restore(run, file)).toEqual({ rows: away, log: away, files: away });
  expect(dataOn(run, NEW)).toEqual({});
  expect(await restore(run, file, { force: true })).toMatchObject({
    rows: "restored: on node host-3",
    files: away,
  });
});

test("a copy from before the backup does not hold up a restore, and an unknown volume is named", async () => {
  const run = await startShop();
  await moveTo(run, "files", MANAGER);
  const file = await backUp(run);
  volumesOn(run, WORKER).contents.set("later", "new data");
  run.host(MANAGER).crash("power");
  expect(await restore(run, file)).toMatchObject({
    files: "restored: on node host-3",
    later: expect.stringMatching(/^unused: .*copy on node host-2, last changed/) as string,
  });
});

test("a copy from before a move is the last choice, unless it has changed since the backup", async () => {
  const run = await startShop();
  await moveTo(run, "files", MANAGER);
  const file = await backUp(run);
  run.host(MANAGER).crash("power");
  run.kill(WORKER);
  expect((await restore(run, file))["files"]).toMatch(
    /^waiting: [^;]*; the backup, [^;]*; the old copy on node host-2, from before the volume moved/,
  );
  volumesOn(run, WORKER).contents.set("files", "newer pictures");
  await run.settle(run.host(WORKER).start());
  await run.advance(60_000);
  expect((await restore(run, file))["files"]).toMatch(
    /^waiting: [^;]*; the copy on node host-2, [^;]*; the backup/,
  );
});

test("a worker's copy waits for a choice if the restored machine has newer data", async () => {
  const run = await startShop();
  // This worker does not remember that the volume has left it.
  volumesOn(run, WORKER).obstacle = "it has no GNU tar";
  const file = await backUpState(run);
  await moveTo(run, "files", MANAGER);
  run.host(MANAGER).crash("power");
  volumesOn(run, NEW).contents.set("files", "newer pictures");
  expect((await restore(run, file))["files"]).toMatch(/^waiting: node host-3 may have newer data/);
  await run.advance(60_000);
  expect(run.host(WORKER).tasks.running()).toEqual([]);
});

test("a backup with volumes fills those that a restore of the state has left without data", async () => {
  const run = await startShop();
  const [state, all] = [await backUpState(run), await backUp(run)];
  run.host(MANAGER).crash("power");
  expect((await restore(run, state))["rows"]).toMatch(/^missing/);
  expect((await restore(run, all))["rows"]).toBe("restored: on node host-3");
});

test("a late backup is an alert until the next one, and a restored backup counts as the last", async () => {
  const posted: string[] = [];
  const run = await startScenario(1, 2, undefined, {
    onWebhook: ({ json = "" }) => {
      posted.push(json);
      return Promise.resolve(200);
    },
  });
  await run.call(NEW, ({ swarm }) => swarm.leave());
  await run.call(MANAGER, ({ nodes }) => nodes.remove("host-3", { force: true }));
  await run.settle(run.control.setAlerts({ urls: { webhook: "https://chat.example.com/hook" } }));
  const record = (withVolumes: boolean) =>
    run.call(MANAGER, async ({ swarm }) => swarm.recordBackup({ withVolumes }));
  await record(true);
  await run.call(MANAGER, ({ swarm }) =>
    swarm.update((spec) => ({ ...spec, ExpectBackup: 300e9 })),
  );
  // The docker command sends only the fields that it knows.
  await run.call(MANAGER, ({ swarm }) =>
    swarm.update((spec) => ({ ...spec, ExpectBackup: undefined })),
  );
  await run.advance(300_000);
  expect(posted).toEqual([]);
  await run.timeUntil(() => posted.length === 1, 5_000);
  expect(posted[0]).toContain("The backup is late");
  await record(false);
  const explained = await run.call(MANAGER, ({ nodes }) => nodes.explain("host-1"));
  expect(JSON.stringify(explained)).toContain("it has no volumes; the last one with volumes");
  await run.timeUntil(() => posted.length === 2, 5_000);
  expect(JSON.parse(posted[1]!)).toMatchObject({ status: "ended" });

  const before = await run.call(MANAGER, ({ swarm }) => swarm.inspect());
  const file = await backUp(run);
  await restore(run, file, { withoutNodes: true });
  const { LastBackup: last } = await run.call(NEW, ({ swarm }) => swarm.inspect());
  expect(Date.parse(last!.WithVolumesTime!)).toBeGreaterThan(Date.parse(before.LastBackup!.Time));
});
