import type { Dependency, Site } from "@waggle/swarm-state";
import { dependencyKey } from "@waggle/swarm-state/internal";
import { expect, test } from "vitest";
import { STORE_RETRY_MS } from "../../src/dependencies/dependency-cache.ts";
import {
  DependencyStore,
  STORE_ON_DISK_DELAY_MS,
} from "../../src/dependencies/dependency-store.ts";
import type { SecretsOnDisk } from "../../src/index.ts";
import { STORE_CLOSE_MS_MAX } from "../../src/limits.ts";
import { createManualClock } from "../support/clock.ts";
import { member, network, secret } from "../support/dependencies.ts";
import { FakeFiles } from "../support/fake-files.ts";
import { id } from "../support/tasks.ts";

function setup(allowed: SecretsOnDisk = "issued-keys") {
  const clock = createManualClock();
  const [disk, memory] = [new FakeFiles(), new FakeFiles()];
  const warnings: string[] = [];
  const settings = { allowed };
  const open = (recordFiles = disk): DependencyStore =>
    new DependencyStore({
      nodeId: id("node1"),
      directory: "/agent",
      recordFiles,
      memoryFiles: memory,
      secretsOnDisk: () => settings.allowed,
      clock,
      logger: { info: () => undefined, warn: (message) => warnings.push(message) },
    });
  const store = open();
  const common = { type: "assignments", tasks: [] } as const;
  const set = (dependencies: readonly Dependency[]): Promise<void> => {
    store.apply({ ...common, mode: "complete", dependencies }, "managers");
    return clock.advance(STORE_ON_DISK_DELAY_MS);
  };
  const change = (dependencies: readonly Dependency[], removed: readonly Dependency[] = []) => {
    const removals = { removedTaskIds: [], removedDependencies: removed.map(dependencyKey) };
    store.apply({ ...common, mode: "incremental", dependencies, ...removals }, "managers");
    return clock.advance(STORE_ON_DISK_DELAY_MS);
  };
  return { clock, disk, memory, warnings, settings, store, open, set, change };
}

const route = { path: "/", port: 80, tls: true, serviceId: id("web") };
const issued: Site = {
  kind: "site",
  id: "shop.example",
  routes: [route, { ...route, path: "/admin", htpasswd: "ann:HASH" }],
  certificate: { chain: "chain", key: "ISSUED-KEY" },
  isIssued: true,
};
const own: Site = {
  kind: "site",
  id: "own.example",
  routes: [route],
  certificate: { chain: "chain", key: "OWN-KEY" },
};
const password = secret("password", "honey");
const all = [network("front"), member("a"), issued, own, password];
const secretsIn = (files: FakeFiles): string[] =>
  ["ISSUED-KEY", "OWN-KEY", "HASH", password.spec.data].filter((text) => files.contains(text));
const members = (count: number): Dependency[] =>
  Array.from({ length: count }, (_, at) => member(`m${at}x`));

test.for([
  ["none", []],
  ["issued-keys", ["ISSUED-KEY"]],
  ["all", ["ISSUED-KEY", "OWN-KEY", "HASH", password.spec.data]],
] as const)(
  "with %s, the disk has only those secrets, and memory has all",
  async ([allowed, texts]) => {
    const { disk, open, set, change } = setup(allowed);
    await set(all);
    await change(all);
    expect(secretsIn(disk)).toEqual(texts);
    expect(await open().load("memory")).toEqual(all);
  },
);

test("a route whose password is not on the disk has no users", async () => {
  const { open, set } = setup();
  await set([issued]);
  expect(await open().load("disk")).toEqual([
    { ...issued, routes: [route, { ...route, path: "/admin", htpasswd: "" }] },
  ]);
});

test("secrets are erased when they are removed, or no longer allowed", async () => {
  const { clock, disk, memory, settings, store, set, change } = setup("all");
  await set(all);
  await change([], [password]);
  for (const files of [disk, memory]) expect(secretsIn(files)).not.toContain(password.spec.data);
  settings.allowed = "none";
  store.checkSecretsOnDisk();
  await clock.advance(STORE_ON_DISK_DELAY_MS);
  expect(secretsIn(disk)).toEqual([]);
  await set([]);
  expect([disk.texts.size, memory.texts.size]).toEqual([0, 0]);
});

test("a change writes little, and the number of files stays small", async () => {
  const { disk, open, set, change } = setup();
  const [first, ...others] = members(2_000);
  await set([first!, ...others]);
  const whole = disk.written;
  await change([], [first!]);
  expect(disk.written - whole).toBeLessThan(200);
  for (let count = 0; count < 100; count++) await change([others[count]!]);
  expect(disk.written).toBeLessThan(2.1 * whole);
  expect(disk.texts.size).toBeLessThan(70);
  expect(await open().load("disk")).toEqual(others);
});

test("a crash at any write leaves a set that the node once had", async () => {
  const { disk, open, set, change } = setup();
  const many = members(3_000);
  await set(many.slice(0, 1));
  const crashes: FakeFiles[] = [];
  disk.afterChange = () => crashes.push(disk.copy());
  await change(many);
  await change([], many.slice(0, 10));
  await set(many.slice(0, 2_500));
  const sizes: unknown[] = [];
  for (const files of crashes) sizes.push((await open(files).load("disk"))?.length);
  expect(crashes.length).toBeGreaterThan(6);
  expect([...new Set(sizes)]).toEqual([1, 3_000, 2_990, 2_500]);
});

test("a full disk keeps no outdated copy, and gets a new one later", async () => {
  const { clock, disk, warnings, open, set, change } = setup();
  await set([member("a")]);
  disk.fault = "full";
  await change([member("b")]);
  await clock.advance(STORE_RETRY_MS);
  expect(await open().load("disk")).toBeUndefined();
  expect(await open().load("memory")).toHaveLength(2);
  expect(warnings).toHaveLength(1);
  disk.fault = undefined;
  await clock.advance(STORE_RETRY_MS);
  expect(await open().load("disk")).toHaveLength(2);
});

test("a full disk keeps its copy while no manager has sent anything", async () => {
  const { clock, disk, open, set } = setup();
  await set([member("a")]);
  disk.fault = "full";
  const dependencies = [member("a")];
  open().apply({ type: "assignments", mode: "complete", tasks: [], dependencies }, "restored");
  await clock.advance(STORE_ON_DISK_DELAY_MS);
  expect(await open().load("disk")).toEqual(dependencies);
});

test("a disk that hangs holds up neither the copy in memory nor a stop", async () => {
  const { clock, disk, store, open, set, change } = setup();
  disk.fault = "hangs";
  await set([member("a")]);
  await change([member("b")]);
  const closed = store.close({ keepsMemory: true });
  await clock.advance(STORE_CLOSE_MS_MAX);
  await closed;
  expect(await open().load("memory")).toHaveLength(2);
});

test.for([
  ["cut off", (text: string) => text.slice(0, -9)],
  [
    "of a later release",
    (text: string) => text.replace('"version":1,"more"', '"version":2,"more"'),
  ],
  ["without a field", (text: string) => text.replace('"host"', '"ghost"')],
] as const)("a file that is %s is ignored with a warning", async ([, damage]) => {
  const { disk, warnings, open, set } = setup();
  await set(all);
  const path = "/agent/dependencies/networks/1/0.json";
  disk.texts.set(path, damage(disk.texts.get(path)!));
  expect(await open().load("disk")).toBeUndefined();
  expect(warnings).toEqual(["ignored the stored networks"]);
});
