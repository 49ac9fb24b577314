import { setImmediate } from "node:timers/promises";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import * as yup from "yup";
import { z } from "zod";
import { defineKind, type Validator } from "../../src/object-store/index.ts";
import { idsOf, LazyLog, localStore } from "./stores.ts";

describe.each<[string, Validator<unknown, { name: string; n: number }>]>([
  ["Yup", yup.object({ name: yup.string().trim().required(), n: yup.number().default(0) })],
  [
    "Zod",
    z
      .object({ name: z.string().trim(), n: z.number().default(0) })
      .refine(({ name }) => setImmediate(name !== "")),
  ],
])("%s", (_name, schema) => {
  const user = defineKind({ schema, indexes: { name: ({ name }) => name }, unique: ["name"] });

  test("a transaction that only writes runs once, and may reuse its input", async () => {
    const store = localStore({ kinds: { user } });
    const input = { name: "" };
    await store.update((tx) => {
      for (const id of ["a", "b", "c"]) {
        tx.create("user", id, Object.assign(input, { name: input.name + id }));
      }
      tx.delete("user", "c");
    });
    expect([...store.view().list("user")].map(({ value }) => value)).toEqual([
      { name: "a", n: 0 },
      { name: "ab", n: 0 },
    ]);
  });

  test("a transaction reads the output of its writes, and catches their errors", async () => {
    const { result } = await localStore({ kinds: { user } }).update((tx) => {
      const codes = [" a", "", "a ", "b"].map((name, id) => {
        try {
          tx.put("user", String(id), { name });
          return tx.get("user", String(id))?.value.name;
        } catch (error) {
          return (error as { code: string }).code;
        }
      });
      return [...codes, ...idsOf(tx.listBy("user", "name", "b"))];
    });
    expect(result).toEqual(["a", "invalid-object", "exists", "b", "3"]);
  });

  test.each([
    ["", "is invalid"],
    ["a", "the same in each run"],
  ])("generated ids cause no endless runs: %j", async (name, text) => {
    const store = localStore({ kinds: { user } });
    let id = 0;
    const update = store.update((tx) => {
      tx.put("user", String(++id), { name });
      return tx.get("user", String(id));
    });
    await expect(update).rejects.toThrow(text);
    expect(store.view().index).toBe(0);
  });

  test("concurrent transactions lose no update, and share no unique key", async () => {
    const log = new LazyLog();
    const members = [log.member({ user }), log.member({ user })];
    const stores = Array.from({ length: 10 }, () => members).flat();
    await Promise.all(
      stores.map((store) =>
        store.update((tx) =>
          tx.put("user", "a", { name: "a", n: (tx.get("user", "a")?.value.n ?? 0) + 1 }),
        ),
      ),
    );
    await Promise.allSettled(
      stores.map((store, id) => store.update((tx) => tx.put("user", String(id), { name: "b" }))),
    );
    const view = await members[0]!.read();
    expect([view.get("user", "a")?.value.n, view.count("user")]).toEqual([20, 2]);
  });

  test("reads, transactions, watches and restores wait for migrated objects", async () => {
    const log = new LazyLog();
    const old = log.member({ user: { schema: z.string() } });
    await old.update((tx) => tx.put("user", "a", "Ann"));
    const kinds = { user: { ...user, migrations: [(name: string) => ({ name })] } };
    const [store, restored] = [log.member(kinds), localStore({ kinds })];
    const seen: unknown[] = [];
    store.subscribe(({ changes }) => seen.push(changes[0]?.object.value));
    await restored.restore(1, old.snapshot());
    for (const view of [restored.view(), await store.read()]) {
      expect(view.countBy("user", "name", "Ann")).toBe(1);
    }
    expect(seen).toEqual([{ name: "Ann", n: 0 }]);
    await expect(
      log.member(kinds).update((tx) => tx.put("user", "b", { name: "Ann" })),
    ).rejects.toMatchObject({ code: "exists" });
  });
});

test("a schema that never answers blocks neither a write nor a start for ever", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  const old = localStore({ kinds: { a: { schema: z.string() } } });
  await old.update((tx) => tx.put("a", "1", ""));
  const schema = z.string().refine(() => new Promise(() => undefined));
  const store = localStore({ kinds: { a: { schema, migrations: [String] } } });
  const outcome = store
    .restore(1, old.snapshot())
    .then(() => store.update((tx) => tx.put("a", "2", "")))
    .catch(String);
  await vi.runAllTimersAsync();
  expect(await outcome).toContain("the schema did not answer");
  expect(() => store.view().get("a", "1")?.value).toThrow("still checking");
});

test("a Zod transform that throws on a stored value does not make a put asynchronous", async () => {
  const tags = z.preprocess((text: string) => text.split(","), z.array(z.string()));
  const store = localStore({
    kinds: { post: { schema: z.object({ tags, note: z.string().optional() }) } },
  });
  await store.update((tx) => tx.put("post", "1", { tags: "a", note: "x" }));
  let runs = 0;
  const { result } = await store.update((tx) => {
    tx.put("post", "1", { tags: `a,${++runs}` });
    return tx.get("post", "1")?.value;
  });
  expect(result).toEqual({ tags: ["a", "1"] });
});
