// Backups of volumes on disks that have no space for a temporary copy.
import { Readable } from "node:stream";
import type { Client, ServiceSpecJson } from "@waggle/client";
import type { SavedVolume } from "@waggle/swarm-state";
import { expect, test, vi } from "vitest";
import { backUpAll, type BackUpAllOptions } from "../../src/internal-backups.ts";
import type { Scenario } from "../simulation/scenario.ts";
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

/** Makes a partial backup, as the leader does for a bucket. */
async function backUpPartly(run: Scenario, options: Partial<BackUpAllOptions> = {}) {
  const unreadable = new Map<string, string>();
  const [saved, split] = [[] as SavedVolume[], [] as string[]];
  const file = await backUp(run, {
    unreadable,
    onVolume: (volume) => saved.push(volume),
    onSplit: (line) => split.push(line),
    ...options,
  });
  const names = saved.map(({ name }) => name).sort();
  return { file, saved, names, split, lacks: Object.fromEntries(unreadable) };
}

function limitSpace(run: Scenario, freeBytes: number): void {
  for (const host of [MANAGER, WORKER]) volumesOn(run, host).stores.freeBytes = freeBytes;
}

async function changeDb(run: Scenario, change: (spec: ServiceSpecJson) => ServiceSpecJson) {
  await run.call(MANAGER, ({ services }) => services.update("db", change));
  await run.advance(30_000);
}

/** `db` has a standby copy on the worker, and no node has space for another copy of its rows. */
async function startFullShop(): Promise<Scenario> {
  const run = await startShop();
  const Labels = { "waggle.pin-volumes": "true", "waggle.standby.every": "10s" };
  await changeDb(run, (spec) => ({ ...spec, Labels }));
  limitSpace(run, DATA.log.length);
  return run;
}

test("a volume that cannot be saved takes no other one with it", async () => {
  const run = await startShop();
  await changeDb(run, (spec) => {
    const { ContainerSpec } = spec.TaskTemplate;
    const conf = { Type: "volume", Source: "conf", Target: "/conf" } as const;
    const Mounts = [...ContainerSpec.Mounts!, conf];
    return {
      ...spec,
      TaskTemplate: { ...spec.TaskTemplate, ContainerSpec: { ...ContainerSpec, Mounts } },
    };
  });
  const { contents, stores } = volumesOn(run, MANAGER);
  contents.set("conf", "c");
  const backUpDb = () => backUpPartly(run, { exclude: ["files"] });
  limitSpace(run, 5);
  expect(await backUpDb()).toMatchObject({
    names: ["conf", "log"],
    lacks: { rows: expect.stringContaining("disk is full") as string },
    split: [],
  });

  limitSpace(run, 6);
  const { names, split } = await backUpDb();
  expect(names).toEqual(["conf", "log", "rows"]);
  expect(split).toEqual([
    expect.stringContaining("one instant for the volumes log with conf, rows"),
  ]);
  await expect(backUp(run)).rejects.toThrow("no consistent copy");

  limitSpace(run, Infinity);
  contents.delete("conf");
  const pauses = stores.pauses;
  expect(await backUpDb()).toMatchObject({
    names: ["log", "rows"],
    lacks: { conf: expect.stringContaining("has vanished") as string },
    split: [],
  });
  expect([stores.pauses - pauses, traces(run)]).toEqual([1, []]);
});

test("without space for a copy, a backup saves the standby copy, while copies continue", async () => {
  const run = await startFullShop();
  const standbyAt = async (client: Client) =>
    Date.parse((await client.volumes.inspect("rows")).Standby!.Copy!.Time);
  const saved: SavedVolume[] = [];
  const say = vi.fn<(line: string) => void>();
  const options = { key, say, exclude: ["files"], onVolume: saved.push.bind(saved) };
  const file = await run.call(MANAGER, async (client) => {
    const parts: Uint8Array[] = [];
    let hasStalled = false;
    for await (const part of backUpAll(client, options)) {
      parts.push(part);
      if (hasStalled || !say.mock.lastCall?.[0].includes("saving its standby copy of")) continue;
      hasStalled = true;
      const beforeMs = await standbyAt(client);
      for (const name of ["rows", "log"]) volumesOn(run, MANAGER).contents.set(name, "newer");
      await optionsOf(run).pause!(30_000);
      expect(await standbyAt(client)).toBeGreaterThan(beforeMs + 15_000);
    }
    return Buffer.concat(parts);
  });
  const copiedAtMs = saved[0]?.copiedAtMs;
  expect(copiedAtMs).toBeGreaterThan(0);
  expect(saved).toMatchObject([{ copiedAtMs }, { copiedAtMs }]);
  await restore(run, file, { withoutNodes: true, availability: "pause", force: true });
  expect(dataOn(run, NEW)).toEqual({ rows: "orders", log: "wal" });
});

test("a damaged standby copy fails only its archive, and is not used again", async () => {
  const run = await startFullShop();
  const { stores } = volumesOn(run, WORKER);
  stores.damage([...stores.copies.keys()][0]!);
  stores.isFull = true;
  const error = await backUpPartly(run, { exclude: ["files"] }).catch((cause: unknown) => cause);
  expect(error).toMatchObject({
    volumes: [expect.any(String)],
    problem: expect.stringContaining("damaged") as string,
  });
  expect((await backUpPartly(run, { exclude: ["files"] })).names).toEqual(["log"]);
});

test.each<[string, (run: Scenario) => Promise<unknown>]>([
  ["is overdue", (run) => run.advance(80_000)],
  [
    "predates an import",
    (run) =>
      run.call(MANAGER, async ({ volumes }) => {
        const archive = Readable.from([Buffer.from("imported")]);
        await volumes.waitForMove(await volumes.import("rows", archive, { replace: true }));
        await optionsOf(run).pause!(5_000);
      }),
  ],
])("a backup does not save a standby copy that %s", async (_kind, change) => {
  const run = await startFullShop();
  volumesOn(run, WORKER).stores.isFull = true;
  await change(run);
  const { names, lacks } = await backUpPartly(run, { exclude: ["files"] });
  expect([names, Object.keys(lacks)]).toEqual([["log"], ["rows"]]);
});

test("a node deletes the temporary copy of an export whose manager has died", async () => {
  const run = await startShop();
  await run.call(MANAGER, async ({ volumes }) => {
    const parts = volumes.exportTogether(["files"])[Symbol.asyncIterator]();
    while (!((await parts.next()).value instanceof Uint8Array));
  });
  expect(traces(run)).toHaveLength(2);
  run.host(MANAGER).crash("power");
  await run.advance(30_000);
  expect(traces(run)).toEqual([]);
});
