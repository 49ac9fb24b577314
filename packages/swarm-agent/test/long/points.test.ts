// @module-tag root
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { DeltaChain } from "../../src/docker/copies/points/delta-chain.ts";
import { openCopies } from "../support/copies.ts";
import { ATTRIBUTES, FILL, run, SHOW } from "../support/file-kinds.ts";

vi.setConfig({ testTimeout: 120_000 });

const KEEP = { keepMs: 86_400_000, isRunning: false };

const patch = (file: string, at: number) =>
  `head -c 9 /dev/urandom | dd of=${file} bs=1 seek=${at} conv=notrunc status=none`;
/** A change that the times and the size do not show. */
const rot = (file: string, at: number) => `${patch(file, at)}; touch -d @9 ${file}`;

/** A store with three points of a file of 3 MB. */
async function withPoints() {
  const copies = await openCopies();
  const instants: string[] = [];
  const changes = ["head -c 3000000 /dev/urandom >a/db", patch("a/db", 100), patch("a/db", 1e6)];
  for (const script of changes) {
    copies.sh(script);
    instants.push(copies.describe());
    await copies.copy(KEEP);
  }
  const all = async () => {
    const found = [];
    for (const { id } of await copies.points()) found.push(await copies.restored(id).catch(String));
    return found;
  };
  return { ...copies, instants, all };
}

test("a point costs the blocks that have changed, also if everything was sent again", async () => {
  const { sh, copy, describe, points, instants, all } = await withPoints();
  sh(`${patch("a/db", 2e6)}; rm -r work`);
  expect((await copy({ ...KEEP, name: "last" })).blockBytes).toBe(3_000_000);
  const listed = await points();
  expect(listed.map(({ name }) => name)).toEqual([undefined, undefined, undefined, "last"]);
  for (const { ownBytes } of listed.slice(0, -1)) expect(ownBytes).toBeLessThan(10_000);
  expect(await all()).toEqual([...instants, describe()]);
});

test(
  "a point keeps every kind of file, its attributes and its holes",
  { tags: ["python3"] },
  async () => {
    const { root, a, sh, copy, points, restored } = await openCopies();
    run(a, "sh", "-ec", FILL, ATTRIBUTES, "200M");
    const before = run(a, "python3", "-c", SHOW);
    await copy(KEEP);
    sh("find a -mindepth 1 -delete");
    await copy(KEEP);
    await restored((await points())[0]!.id);
    expect(run(join(root, "restored/a"), "python3", "-c", SHOW)).toBe(before);
    expect(statSync(join(root, "restored/a/sparse")).blocks).toBeLessThan(10_000);
  },
);

test("a failover leaves the points whole, whatever its tasks write", async () => {
  const { sh, store, unpack, describe, instants, all } = await withPoints();
  const out = await unpack(store, "failover", { check: "all" });
  expect(describe(out)).toBe(instants.at(-1));
  sh(patch(join(out, "a/db"), 2e6));
  expect(await all()).toEqual(instants);
});

test("a changed byte is refused unless the user accepts it, and no point hides it", async () => {
  const { sh, store, unpack, all } = await withPoints();
  sh(rot("store/data/1", 2e6));
  for (const result of await all()) expect(result).toMatch(/is damaged: a\/db differs/);
  await expect(unpack(store, "x", { check: "all" })).rejects.toMatchObject({ reason: "damaged" });
  const out = await unpack(store, "y", { check: "none" });
  expect(readFileSync(join(out, "a/db"))).toHaveLength(3_000_000);
});

test("a check finds a changed byte, and the next copy mends all points, although the file has changed", async () => {
  const { sh, copy, check, inspect, describe, instants, all } = await withPoints();
  sh(`${rot("store/data/1", 2e6)}; ${patch("a/db", 50_000)}; ${patch("a/db", 2.5e6)}`);
  await expect(check()).rejects.toMatchObject({ reason: "damaged" });
  expect(await inspect()).toMatchObject({ base: "", damage: "a/db differs from the original" });
  await copy(KEEP);
  expect(await all()).toEqual([...instants, describe()]);
});

test("a check rests after its part, and finds a damaged point in the next", async () => {
  const { sh, store, check, points, instants, all } = await withPoints();
  await check();
  const [, oldest] = await new DeltaChain(store).links();
  sh(patch(oldest!.path, 3_000));
  await check();
  expect((await points()).map(({ damage }) => damage !== undefined)).toEqual([false, false, false]);
  sh("rm store/checked");
  await check();
  expect((await points()).map(({ damage }) => damage !== undefined)).toEqual([true, false, false]);
  expect(await all()).toEqual([expect.stringContaining("is damaged"), ...instants.slice(1)]);
});

test(
  "a store on a full disk deletes its oldest points, and reports that",
  { tags: ["mount"] },
  async () => {
    const { root, sh, store, copy, describe, points, restored } = await openCopies();
    sh("mkdir store; mount -t tmpfs -o size=10m tmpfs store");
    try {
      const instants = [];
      for (let round = 0; round < 10; round++) {
        sh("head -c 1000000 /dev/urandom >a/db");
        instants.push(describe());
        await copy(KEEP);
      }
      const kept = await points();
      expect(kept.length).toBeGreaterThan(3);
      expect(kept.length).toBeLessThan(9);
      expect(await restored(kept[0]!.id)).toBe(instants.at(-kept.length));
      expect((await new DeltaChain(store).history())!.gaveUpAtMs).toBeDefined();
    } finally {
      run(root, "umount", store);
    }
  },
);

test("a copy without `keep` ends the points instead of spoiling them", async () => {
  const { sh, store, copy, describe, all } = await withPoints();
  sh(patch("a/db", 2e6));
  await copy({ isRunning: false });
  expect(await all()).toEqual([describe()]);
  expect(readdirSync(join(store, "points"))).toEqual([]);
});

test("a restored volume may have another identity, and its earlier data stay a point", async () => {
  const { sh, copy, describe, instants, all } = await withPoints();
  sh("echo restored >a/db");
  await expect(copy({ ...KEEP, identity: "new" })).rejects.toThrow("created again");
  await copy({ ...KEEP, identity: "new", restored: ["a", "b"] });
  expect(await all()).toEqual([...instants, describe()]);
});
