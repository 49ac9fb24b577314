// Members whose schemas or unique indexes differ, without a migration.
import * as v from "valibot";
import { expect, test } from "vitest";
import * as yup from "yup";
import { z } from "zod";
import type { Kinds, Validator } from "../../src/object-store/index.ts";
import { kinds, LazyLog } from "./stores.ts";

const refused = { code: "unreadable" };

function members(...releases: [Kinds[string], Kinds[string]]) {
  const log = new LazyLog();
  const start = (kind: Kinds[string], strictSchemas = false) => {
    const store = log.member({ a: kind }, { strictSchemas });
    const put = (value: unknown, id = "1") => store.update((tx) => tx.put("a", id, value));
    const change = (edit: (value: object) => object) =>
      store.update((tx) => tx.put("a", "1", edit(tx.get("a", "1")!.value as object)));
    return { store, put, change, read: async () => (await store.read()).get("a", "1")?.value };
  };
  return { log, start, old: start(releases[0]), updated: start(releases[1]) };
}

const any = { schema: z.unknown() };
const schema = z.object({ n: z.number(), steps: z.array(z.object({ run: z.string() })) });
const steps = [{ run: "a", note: "x" }, { run: "b" }];

test("a put stores the output of the schema, and warns of each unknown field", async () => {
  const { old, updated, log } = members({ schema }, any);
  await updated.put({ n: 1, owner: { id: 7 }, steps });
  await old.change((job) => ({ ...job, n: 2, typo: 1, steps: steps.toReversed() }));
  expect(await updated.read()).toEqual({ n: 2, steps: [{ run: "b" }, { run: "a" }] });
  expect(log.errors).toEqual([
    expect.stringContaining("drops the field owner"),
    expect.stringContaining("drops the field steps.note"),
  ]);
});

test("a nested field may go with its parent, or when it is retired", async () => {
  const { updated, start } = members(any, any);
  const strict = start({ schema }, true);
  const rebuild = () => ({ n: 1, steps: [{ run: "a" }, { run: "b" }] });
  await updated.put({ n: 1, steps });
  await expect(strict.change(rebuild)).rejects.toThrow("drops the field steps.note");
  await start({ schema, retired: ["steps.note"] }, true).change(rebuild);
  await updated.put({ n: 1, steps });
  await strict.change(() => ({ n: 1, steps: [{ run: "b" }] }));
});

test.each<[string, Validator, unknown]>([
  ["Zod", z.object({ n: z.number() }), 2],
  ["strict Zod", z.strictObject({ n: z.number() }), 2],
  ["Valibot", v.object({ n: v.number() }), 2],
  ["strict Valibot", v.strictObject({ n: v.number() }), 2],
  ["Yup", yup.object({ n: yup.number() }).noUnknown(), 2],
  ["a transform of the type", z.object({ n: z.string().transform(Number) }), "2"],
])(
  "a write that leaves out an unknown field warns, or is refused on request: %s",
  async (_name, older, n) => {
    const { old, updated, start, log } = members({ schema: older }, any);
    await updated.put({ n: 1, note: "x" });
    await expect(start({ schema: older }, true).change(() => ({ n }))).rejects.toMatchObject(
      refused,
    );
    await old.change(() => ({ n }));
    expect(log.errors).toEqual([expect.stringContaining("drops the field note")]);
  },
);

const text = z.string().transform(Number);
const union = z.discriminatedUnion("is", [
  z.object({ is: z.literal("a"), by: z.string(), n: text }),
  z.object({ is: z.literal("b"), n: text }),
]);

test.each<[string, Validator, object, object]>([
  ["an optional field", z.object({ n: z.number().optional() }), { n: 1 }, {}],
  ["a transformed field", z.object({ n: text.optional() }), { n: "1" }, {}],
  ["a key of a record", z.record(z.string(), z.number()), { a: 1 }, { b: 1 }],
  ["a field of another variant", union, { is: "a", by: "w", n: "1" }, { is: "b", by: "w", n: "1" }],
])("a member can remove %s without a warning", async (_name, own, first, second) => {
  const { old, log } = members({ schema: own }, any);
  await old.put(first);
  await old.change(() => second);
  expect(log.errors).toEqual([]);
});

test("a member that is behind does not replace a newer format", async () => {
  const { old, updated } = members(any, { ...any, migrations: [String] });
  await updated.put("new");
  await expect(old.put(1)).rejects.toMatchObject(refused);
});

test("writes of one release that read nothing do not conflict", async () => {
  const { old, log } = members(any, any);
  await old.put(0);
  await Promise.all([1, 2, 3].map((n) => old.put(n)));
  expect(log.entries).toHaveLength(4);
});

test.each([any, { ...kinds.user, unique: [] }])(
  "a member that lacks a unique index warns, or on request only deletes",
  async (older) => {
    const { old, updated, start, log } = members(older, kinds.user);
    await old.put({ email: "a" });
    await updated.read();
    const strict = start(older, true);
    await expect(strict.put({ email: "a" }, "2")).rejects.toThrow("has the unique index email");
    await strict.store.update((tx) => tx.delete("a", "1"));
    await old.put({ email: "a" }, "2");
    expect(log.errors).toEqual([expect.stringContaining("has the unique index email")]);
  },
);

test.each([{ retired: ["email"] }, { migrations: [(user: never) => user] }])(
  "a unique index ends with %o",
  async (ending) => {
    const { updated, start } = members(any, kinds.user);
    const strict = start(any, true);
    await updated.put({ email: "a" });
    await expect(strict.put({ email: "a" }, "2")).rejects.toMatchObject(refused);
    await start({ ...any, ...ending }, true).put({ email: "a" }, "2");
    await strict.put({ email: "a" }, "3");
  },
);
