import { mkdir, readdir, readFile, stat, symlink, utimes } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { BundleStore } from "../../src/bundles/bundle-store.ts";
import { silentLogger } from "../../src/events.ts";
import { BUNDLE_KEPT_MS } from "../../src/limits.ts";
import { type Layer, TestArtifacts } from "../support/bundles.ts";
import { createManualClock } from "../support/clock.ts";
import { testFolder } from "../support/folder.ts";
import { never } from "../support/processes.ts";
import { id, testTask } from "../support/tasks.ts";

const DEPENDENCIES: Layer = [{ name: "node_modules/a/index.js", text: "a" }];

async function setup() {
  const options = {
    directory: await testFolder(),
    artifacts: new TestArtifacts(),
    clock: createManualClock(),
    logger: silentLogger,
  };
  return { ...options, store: new BundleStore(options), restart: () => new BundleStore(options) };
}

async function provide(store: BundleStore, bundle: string, name = "task"): Promise<string> {
  store.hold(testTask({ id: id(name) }, { bundle }));
  await store.provide(id(name), { signal: never });
  return store.pathOf(bundle);
}

test("tasks share a bundle, and bundles share their layers", async () => {
  const { store, artifacts } = await setup();
  const first = await artifacts.add(DEPENDENCIES, [
    { name: "bin/run", mode: 0o4777, text: "one" },
    { name: "bin/a", type: "symlink", linkname: "../node_modules/a" },
  ]);
  const [path] = await Promise.all([provide(store, first, "a"), provide(store, first, "b")]);
  expect(artifacts.fetched).toHaveLength(3);
  expect(await readFile(join(path, "bin/a/index.js"), "utf8")).toBe("a");
  expect((await stat(join(path, "bin/run"))).mode & 0o7777).toBe(0o555);
  await provide(store, await artifacts.add(DEPENDENCIES, [{ name: "bin/run", text: "two" }]));
  expect(artifacts.fetched).toHaveLength(5);
  expect((await stat(join(path, "node_modules/a/index.js"))).nlink).toBe(3);
});

test(
  "private files keep their owner and mode, and nobody may write",
  { tags: ["root"] },
  async () => {
    const { store, artifacts } = await setup();
    const bundle = await artifacts.add([
      { name: "keys", type: "directory", mode: 0o750, uid: 5, gid: 6 },
      { name: "keys/a", mode: 0o4640, uid: 7, gid: 8 },
      { name: "open", mode: 0o666, uid: 7, gid: 8 },
    ]);
    const path = await provide(store, bundle);
    const stats = await Promise.all(
      ["keys", "keys/a", "open"].map((name) => stat(join(path, name))),
    );
    expect(
      stats.map(({ mode, uid, gid }) => `${(mode & 0o7777).toString(8)} ${uid}:${gid}`),
    ).toEqual(["550 5:6", "440 7:8", "444 0:0"]);
  },
);

test("a folder may continue in the next layer, and gets all its small and large files", async () => {
  const { store, artifacts } = await setup();
  const files = Array.from({ length: 80 }, (_, at) => ({
    name: `files/${at}`,
    text: String(at).repeat(at % 20 === 0 ? 100_000 : at),
  }));
  const path = await provide(store, await artifacts.add(files.slice(0, 45), files.slice(45)));
  for (const { name, text } of files) expect(await readFile(join(path, name), "utf8")).toBe(text);
});

test("a bundle that is here needs no manager, unless a power failure may have damaged it", async () => {
  const { store, restart, artifacts } = await setup();
  const bundle = await artifacts.add(DEPENDENCIES);
  await provide(store, bundle);
  artifacts.blobs.clear();
  const path = await provide(restart(), bundle);
  await utimes(join(path, "../made"), 0, 0);
  await expect(provide(restart(), bundle)).rejects.toMatchObject({
    code: "temporary",
    message: expect.stringMatching(
      /^could not unpack bundle \w{12}: no manager answers$/,
    ) as string,
  });
});

const link = (name: string, linkname: string) => ({ name, type: "symlink", linkname }) as const;

test.each<[string, ...Layer[]]>([
  ["is not inside the folder", [{ name: "../a" }]],
  ["is not inside the folder", [{ name: "/a" }]],
  ["leads out of the folder", [link("a", "/")]],
  ["leads out of the folder", [link("a/b", "../..")]],
  ["leads out of the folder", [link("a", "."), link("b", "a/..")]],
  ["has a twice", [link("a", "."), link("a/b", "..")]],
  ["has a twice", [link("a", ".")], [{ name: "a/b" }]],
  ["has a twice", [{ name: "a" }], [{ name: "a", text: "other" }]],
  ["has a twice", [{ name: "a" }, link("a", "b")]],
  ["has a twice", [{ name: "a" }, { name: "a/b" }]],
  ["is no file, folder or symbolic link", [{ name: "a", type: "link", linkname: "b" }]],
])("a bundle is refused if an entry %s (%#)", async (message, ...layers) => {
  const { store, artifacts } = await setup();
  const bundle = await artifacts.add(...layers);
  await expect(provide(store, bundle)).rejects.toMatchObject({
    code: "spec-unsupported",
    message: expect.stringContaining(message) as string,
  });
  await expect(stat(store.pathOf(bundle))).rejects.toThrow("ENOENT");
});

test("a damaged layer leaves nothing behind", async () => {
  const { store, artifacts, directory } = await setup();
  const bundle = await artifacts.add(DEPENDENCIES);
  const [layer] = artifacts.blobs.values();
  layer![512] = 0;
  await expect(provide(store, bundle)).rejects.toThrow("does not match its digest");
  expect(await readdir(directory)).toEqual([]);
});

test("an image is no bundle", async () => {
  const { store, artifacts } = await setup();
  const { digest } = artifacts.put(Buffer.from('{ "layers": [] }'));
  await expect(provide(store, digest)).rejects.toThrow("not a bundle");
});

test("a bundle and its layers are removed a day after their last use", async () => {
  const { artifacts, clock, directory } = await setup();
  let nowMs = 0;
  // No timer fires, because a sync would give the folders the real time.
  const store = new BundleStore({
    directory,
    artifacts,
    logger: silentLogger,
    clock: { ...clock, now: () => nowMs },
  });
  await provide(store, await artifacts.add(DEPENDENCIES));
  const countAfter = async (ms: number): Promise<number> => {
    nowMs += ms;
    await store.sweep(never);
    return (await readdir(directory)).length;
  };
  expect(await countAfter(3 * BUNDLE_KEPT_MS)).toBe(2);
  await store.release(id("task"));
  expect(await countAfter(BUNDLE_KEPT_MS - 1_000)).toBe(2);
  expect(await countAfter(2_000)).toBe(0);
});

test("an entry that cannot be removed does not keep the others", async () => {
  const { store, directory } = await setup();
  await symlink("a", join(directory, "a"));
  await mkdir(join(directory, "b.draft"));
  await store.sweep(never);
  expect(await readdir(directory)).toEqual(["a"]);
});
