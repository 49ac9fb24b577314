import { expect, test } from "vitest";
import { SpaceConditions } from "../../src/worker/space-conditions.ts";
import { ALERT_URLS, AlertReceiver } from "../simulation/alert-receiver.ts";
import { startScenario } from "../simulation/scenario.ts";

function disk(totalBytes: number, freeBytes: number, totalInodes = 0, freeInodes = 0) {
  return { mountPoint: "/srv", room: { totalBytes, freeBytes, totalInodes, freeInodes } };
}

test.each([
  [disk(3e9, 400e6), /^$/],
  [disk(3e9, 290e6), /nearly full.* below 10%/],
  [disk(3e9, 4096), /is full/],
  [disk(4e12, 200e9), /^$/],
  [disk(4e12, 90e9), /nearly full.* below 100 GB/],
  [disk(3e9, 3e9, 4096, 300), /nearly full.* inodes/],
  [disk(3e9, 3e9, 4096, 0), /is full.* inodes/],
  [disk(0, 0), /^$/],
])("judges %j", (measured, text) => {
  expect(new SpaceConditions(10).update([measured])[0]?.message ?? "").toMatch(text);
});

test.each([
  ["is unmounted", [], undefined],
  ["hangs", [{ mountPoint: "/srv" }], "silent:/srv"],
])("a disk that %s keeps its condition for three checks", (_, disks, last) => {
  const space = new SpaceConditions(10);
  space.update([disk(100, 6)]);
  const subjects = Array.from({ length: 5 }, () => space.update(disks)[0]?.subject);
  expect(subjects).toEqual(["low:/srv", "low:/srv", "low:/srv", last, last]);
});

test("a disk near its mark gives one alert, a full one another, and the node still gets tasks", async () => {
  const receiver = new AlertReceiver((text) => expect.fail(text));
  const { messages, onWebhook } = receiver;
  const run = await startScenario(1, 0, undefined, { onWebhook });
  await run.call(1, ({ alerts }) => alerts.set({ Webhook: ALERT_URLS.webhook }));
  const leave = async (...amounts: number[]): Promise<void> => {
    for (const bytes of amounts) {
      run.host(1).disk.freeDataBytes = bytes;
      await run.advance(120_000);
    }
  };
  await leave(9e9, 11e9, 8e9);
  expect(messages).toHaveLength(1);
  expect(messages[0]!.text).toContain("the disk at /data is nearly full");
  await leave(0, 1e9, 0);
  expect(messages).toHaveLength(2);
  expect(messages[1]!.text).toContain("the disk at /data is full");
  const TaskTemplate = { ContainerSpec: { Image: "postgres" } };
  await run.call(1, ({ services }) => services.create({ Name: "db", TaskTemplate }));
  await run.advance(5_000);
  expect(run.processes()).toHaveLength(1);
  await leave(13e9);
  expect([messages.length, receiver.open.size]).toEqual([3, 0]);
});

test("a worker's read-only disk with free space gives an alert, and stays in the report", async () => {
  const receiver = new AlertReceiver((text) => expect.fail(text));
  const run = await startScenario(1, 1, undefined, { onWebhook: receiver.onWebhook });
  await run.call(1, ({ alerts }) => alerts.set({ Webhook: ALERT_URLS.webhook }));
  run.host(2).disk.isDataReadOnly = true;
  await run.advance(120_000);
  expect(receiver.messages[0]?.text).toContain("the disk at /data is read-only");
  const nodes = await run.call(1, (client) => client.disks());
  expect(nodes.map(({ Disks }) => Disks[0]!.ReadOnly)).toEqual([undefined, true]);
  run.host(2).disk.isDataReadOnly = false;
  await run.advance(120_000);
  expect(receiver.open.size).toBe(0);
});

test("the report names a node that does not answer", async () => {
  const run = await startScenario(1, 1);
  run.host(2).crash("power");
  const [answered, silent] = await run.call(1, (client) => client.disks());
  expect(answered!.Disks).toMatchObject([{ MountPoint: "/data", Room: { FreeBytes: 100e9 } }]);
  expect(silent).toMatchObject({ Hostname: "host-2", Disks: [] });
  expect(silent!.Error).toBeDefined();
});
