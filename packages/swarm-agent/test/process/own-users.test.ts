import { expect, test } from "vitest";
import { claimId } from "../../src/process/own-users.ts";
import { testFolder } from "../support/folder.ts";

test("services keep their ids, and never share one", async () => {
  const folder = await testFolder();
  const range = { first: 2_100_000_000, count: 3 };
  const claimAll = (names: string[]) => Promise.all(names.map((n) => claimId(folder, n, range)));
  const ids = await claimAll(["a", "b", "c", "a"]);
  expect(new Set(ids).size).toBe(3);
  expect(await claimAll(["a", "c", "b", "a"])).toEqual(ids.toReversed());
  await expect(claimId(folder, "d", range)).rejects.toThrow("no free id");
});

test("all nodes choose the same id", async () => {
  const range = { first: 2_100_000_000, count: 1_000_000 };
  const [one, other] = [await testFolder(), await testFolder()];
  await claimId(one, "db", range);
  expect(await claimId(one, "web", range)).toBe(await claimId(other, "web", range));
});
