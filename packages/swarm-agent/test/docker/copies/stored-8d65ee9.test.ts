import { readFileSync, readlinkSync, statSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { CopyStore } from "../../../src/docker/copies/copy-store.ts";
import { unpackStore } from "../../../src/docker/copies/unpack.ts";
import { run } from "../../support/file-kinds.ts";
import { testFolder } from "../../support/folder.ts";

/**
 * The volumes of two Engines, as that release left them. `e4` has the originals, and `e1` their
 * standby copy.
 */
const ARCHIVE = join(import.meta.dirname, "../../fixtures/volumes-8d65ee9.tgz");
const STORE = "e1/waggle-copy-9015icnam6672iitvpslenrbs/store-1";

const ignoreProgress = (): void => undefined;

test("a standby copy of 8d65ee9 is intact, and gives its files", { tags: ["root"] }, async () => {
  const root = await testFolder();
  run(root, "tar", "-xzf", ARCHIVE, "--xattrs", "--xattrs-include=*", "--numeric-owner");
  const store = await CopyStore.open(join(root, STORE), ignoreProgress);
  const { names, damage, summary } = (await store.inspect())!;
  expect(names.toSorted()).toEqual(["shop_data", "shop_db.1.cache-4f7cfe"]);
  expect(damage).toBeUndefined();
  await store.verify(summary);

  const stages = names.map((name) => ({ name, moveId: "failover", attempt: 1 }));
  const unpacked = await unpackStore(store, stages, ignoreProgress);
  const { folder } = unpacked.find(({ name }) => name === "shop_data")!;
  expect(readFileSync(join(folder, "orders"), "utf8")).toContain("3 jars of honey");
  expect(readlinkSync(join(folder, "latest"))).toBe("orders");
  expect(statSync(join(folder, "tool"))).toMatchObject({ mode: 0o104755, uid: 1000, gid: 1000 });
  const namesIn = (path: string): string[] => run(path, "find", ".").split("\n").sort();
  expect(namesIn(folder)).toEqual(namesIn(join(root, "e4/shop_data")));
});
