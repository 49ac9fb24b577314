import { expect, test } from "vitest";
import { z } from "zod";
import { Quota } from "../../src/object-store/quota.ts";
import { localStore } from "./stores.ts";

const kinds = { file: { schema: z.string() } };
const text = "é".repeat(500);

test("concurrent writes stop at the quota, and a deletion frees space", async () => {
  const store = localStore({ kinds, quotaBytes: 3_500 });
  const put = (id: string) => store.update((tx) => tx.put("file", id, text));
  const results = await Promise.allSettled(["a", "b", "c", "d"].map(put));
  expect(results[3]).toMatchObject({ reason: { code: "quota-exceeded" } });
  expect(store.view().count("file")).toBe(3);
  await store.update((tx) => tx.delete("file", "a"));
  await put("d");
  await store.update((tx) => ["b", "c", "d"].map((id) => tx.delete("file", id)));
  expect(store.usage()).toEqual({ bytes: 0, quotaBytes: 3_500 });
});

test("a store beyond its quota opens, and takes writes that do not grow it", async () => {
  const [large, store] = [localStore({ kinds }), localStore({ kinds, quotaBytes: 10 })];
  await large.update((tx) => ["a", "b"].forEach((id) => tx.put("file", id, text)));
  await store.restore(1, large.snapshot());
  expect(store.usage().bytes).toBe(large.usage().bytes);
  await expect(store.update((tx) => tx.put("file", "c", ""))).rejects.toThrow("raise quotaBytes");
  await store.update((tx) => tx.put("file", "a", "shorter"));
  await store.update((tx) => tx.delete("file", "b"));
});

test("the default quota spares a store that has outgrown it already", () => {
  const refusalAt = (bytes: number) => new Quota({ bytes } as never, undefined).findRefusal(1);
  expect(refusalAt(2 ** 31)).toBeDefined();
  expect(refusalAt(3e9)).toBeUndefined();
});
