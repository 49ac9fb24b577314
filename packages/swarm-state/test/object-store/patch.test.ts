import * as v from "valibot";
import { describe, expect, expectTypeOf, test } from "vitest";
import * as yup from "yup";
import { z } from "zod";
import { defineKind } from "../../src/object-store/index.ts";
import type { Kinds, PatchOf, Validator } from "../../src/object-store/index.ts";
import { idsOf, kinds, LazyLog, localStore } from "./stores.ts";

const toMs = z.number().transform((seconds) => seconds * 1_000);
const worker = z.string().optional();
let salt = 0;
const hashed = z.string().transform((text) => `${++salt}:${text}`);

async function objectOf(kind: Kinds[string], first: object, writer = kind) {
  const log = new LazyLog();
  await log.member({ a: writer }).update((tx) => tx.create("a", "1", first));
  const store = log.member({ a: kind });
  const value = async () => (await store.read()).get("a", "1")?.value as object;
  const patch = (fields: Record<string, unknown>) =>
    store.update((tx) => tx.patch("a", "1", fields)).then(value);
  return { value, patch, errors: log.errors };
}

test.each<[string, Validator, unknown]>([
  ["a unit", z.object({ field: toMs, worker }), 30],
  ["a unit with a limit", z.object({ field: z.number().max(60).pipe(toMs), worker }), 30],
  ["a salted hash", z.object({ field: hashed, worker }), "secret"],
  ["another type", z.object({ field: z.string().transform(Number), worker }), "7"],
  [
    "an asynchronous transform",
    z.object({ field: z.number().transform((n) => Promise.resolve([n])), worker }),
    1,
  ],
  [
    "another type in Valibot",
    v.object({
      field: v.pipe(v.string(), v.transform(Number)),
      worker: v.optional(v.string()),
    }),
    "7",
  ],
  [
    "a field that may be absent, but not undefined",
    v.object({ field: v.number(), worker: v.exactOptional(v.string()) }),
    1,
  ],
  ["Yup", yup.object({ field: yup.number(), worker: yup.string().strict() }), "7"],
])("a patch sets and clears a field, and keeps the others: %s", async (_name, schema, field) => {
  const { value, patch, errors } = await objectOf({ schema }, { field });
  const before = await value();
  expect(await patch({ worker: "w" })).toEqual({ ...before, worker: "w" });
  await expect(patch({ worker: 1 })).rejects.toThrow("is invalid: worker");
  expect(await patch({ worker: undefined })).toStrictEqual(before);
  expect(errors).toEqual([]);
});

test("a patched field is transformed once, gets its default, and cannot be cleared if required", async () => {
  const schema = z.object({ wait: toMs, tries: z.int().default(3) });
  const { patch, errors } = await objectOf({ schema }, { wait: 1, tries: 9 });
  expect(await patch({ wait: 1_000, tries: undefined })).toEqual({ wait: 1_000_000, tries: 3 });
  await expect(patch({ wait: undefined })).rejects.toMatchObject({ code: "invalid-object" });
  expect(errors).toEqual([]);
});

test.each<[string, Validator]>([
  ["Zod", z.object({ n: z.number() })],
  ["strict Zod", z.strictObject({ n: z.number() })],
  ["strict Zod with a rule", z.strictObject({ n: z.number() }).refine(({ n }) => n > 0)],
  [
    "strict Valibot with a rule",
    v.pipe(
      v.strictObject({ n: v.number() }),
      v.check(({ n }) => n > 0),
    ),
  ],
  ["Yup", yup.object({ n: yup.number() }).noUnknown()],
])("a patch keeps the fields of a newer release: %s", async (_name, schema) => {
  const newer = { n: 1, note: "x", owner: { id: 7 } };
  const { patch, errors } = await objectOf({ schema }, newer, { schema: z.unknown() });
  expect([await patch({ n: 2 }), errors]).toEqual([{ ...newer, n: 2 }, []]);
  expect([await patch({ ...newer, n: 3 }), errors]).toEqual([{ ...newer, n: 3 }, []]);
});

test("a strict schema refuses a misspelt field", async () => {
  const { patch } = await objectOf({ schema: z.strictObject({ worker }) }, {});
  await expect(patch({ wroker: "w" })).rejects.toMatchObject({ code: "invalid-object" });
});

test("a patch warns of stored items that lose a field, or are transformed again", async () => {
  const schema = z.object({ steps: z.array(z.object({ wait: toMs })) });
  const first = { steps: [{ wait: 1_000, note: "x" }] };
  const { patch, errors } = await objectOf({ schema }, first, { schema: z.unknown() });
  await patch(first);
  expect(errors).toEqual([
    expect.stringContaining("the schema changes steps.wait"),
    expect.stringContaining("drops the field steps.note"),
  ]);
});

describe("a schema with logic across fields", () => {
  test.each<Validator>([
    z.object({ min: z.number(), max: z.number() }).refine(({ min, max }) => min <= max),
    v.pipe(
      v.object({ min: v.number(), max: v.number() }),
      v.check(({ min, max }) => min <= max),
    ),
  ])("checks its rules", async (schema) => {
    const { patch } = await objectOf({ schema }, { min: 1, max: 5 });
    await expect(patch({ min: 6 })).rejects.toMatchObject({ code: "invalid-object" });
    expect(await patch({ min: 5 })).toEqual({ min: 5, max: 5 });
  });

  test("updates and removes derived fields", async () => {
    const schema = z
      .object({ title: z.string().optional() })
      .transform(({ title }) => (title === undefined ? {} : { title, slug: title.toLowerCase() }));
    const { patch, errors } = await objectOf({ schema }, { title: "A" });
    expect(await patch({ title: "B" })).toEqual({ title: "B", slug: "b" });
    expect([await patch({ title: undefined }), errors]).toEqual([{}, []]);
  });

  test("keeps, sets and clears a renamed field", async () => {
    const schema = z
      .object({ worker, avatar_url: z.string().optional() })
      .transform(({ avatar_url: avatarUrl, ...rest }) => ({ ...rest, avatarUrl }));
    const { patch, errors } = await objectOf({ schema }, { avatar_url: "a" });
    expect(await patch({ worker: "w" })).toEqual({ worker: "w", avatarUrl: "a" });
    expect(await patch({ avatar_url: "b" })).toEqual({ worker: "w", avatarUrl: "b" });
    expect(errors).toEqual([]);
    await patch({ avatar_url: undefined });
    expect(errors).toEqual([expect.stringContaining("clear it by its stored name")]);
    expect(await patch({ avatarUrl: undefined })).toEqual({ worker: "w" });
  });

  const due = z.date().transform((date) => date.getTime());
  const retried = z
    .object({ due: due.optional(), max_tries: z.int().default(3) })
    .transform(({ max_tries: maxTries, ...rest }) => ({ ...rest, maxTries }));

  test("refuses to lose a patch that sets a renamed field to its default", async () => {
    const { patch } = await objectOf({ schema: retried }, { max_tries: 5 });
    expect(await patch({ max_tries: 4 })).toEqual({ maxTries: 4 });
    await expect(patch({ max_tries: 3 })).rejects.toThrow("max_tries is stored as maxTries");
  });

  test("warns if a renamed field may get its default", async () => {
    const { patch, errors } = await objectOf(
      { schema: retried },
      { due: new Date(1), max_tries: 5 },
    );
    await patch({ due: new Date(2) });
    expect(errors).toEqual([expect.stringContaining("the patch also changes maxTries")]);
  });

  test("keeps transformed fields and stamps, and warns that its rules see other values", async () => {
    const schema = z
      .object({ wait: toMs, password: hashed, worker })
      .transform((job) => ({ ...job, stamp: ++salt }));
    const { value, patch, errors } = await objectOf({ schema }, { wait: 1, password: "p" });
    const before = await value();
    expect(await patch({ worker: "w" })).toEqual({ ...before, worker: "w" });
    expect(errors).toHaveLength(3);
    expect(await patch({ stamp: undefined })).not.toMatchObject(before);
  });

  const line = z
    .object({ price: z.number().transform((dollars) => dollars * 100), count: z.number() })
    .transform((each) => ({ ...each, total: each.price * each.count }));

  test("refuses to derive a field from a repeated transform", async () => {
    const { patch } = await objectOf({ schema: line }, { price: 2, count: 1 });
    await expect(patch({ count: 3 })).rejects.toThrow("cannot compute total");
    expect(await patch({ price: 2, count: 3 })).toEqual({ price: 200, count: 3, total: 600 });
  });

  test("is exact with toInput", async () => {
    const kind = defineKind({
      schema: line.refine(({ total }) => total < 1_000),
      toInput: ({ price, count }) => ({ price: price / 100, count }),
    });
    const { patch, errors } = await objectOf(kind, { price: 2, count: 1 });
    expect([await patch({ count: 3 }), errors]).toEqual([{ price: 200, count: 3, total: 600 }, []]);
    await expect(patch({ count: 5 })).rejects.toMatchObject({ code: "invalid-object" });
  });

  test("needs toInput for a field of another type", async () => {
    const schema = z.object({ n: z.string().transform(Number), worker }).refine(() => true);
    const { patch } = await objectOf({ schema }, { n: "1" });
    await expect(patch({ worker: "w" })).rejects.toThrow("add toInput to the kind");
  });
});

test("a patch keeps indexes, unique keys, versions and leases", async () => {
  const store = localStore({ kinds });
  const lease = await store.grantLease({ keepAlive: false });
  const { index: version } = await store.update((tx) => {
    for (const email of ["a", "b"]) tx.create("user", email, { email });
  });
  const patch = (fields: PatchOf<typeof kinds, "user">, expected = {}) =>
    store.update((tx) => tx.patch("user", "a", fields, expected));
  await patch({ teams: ["ops"] }, { version, lease });
  await expect(patch({}, { version })).rejects.toMatchObject({ code: "out-of-sequence" });
  await expect(patch({ email: "b" })).rejects.toMatchObject({ code: "exists" });
  await patch({ email: "c" });
  expect(idsOf(store.view().listBy("user", "team", "ops"))).toEqual(["a"]);
  await lease.release();
  expect(idsOf(store.view().list("user"))).toEqual(["b"]);
});

test.each([toMs, toMs.refine(() => Promise.resolve(true))])(
  "patches build on each other, in one transaction and from several members",
  async (field) => {
    const log = new LazyLog();
    const schema = z.object({ a: field.optional(), b: field.optional(), c: field.optional() });
    const [first, second] = [log.member({ job: { schema } }), log.member({ job: { schema } })];
    await first.update((tx) => {
      tx.create("job", "1", { a: 1, b: 1, c: 1 });
      tx.patch("job", "1", { a: 2 });
      tx.patch("job", "1", {});
      tx.patch("job", "1", { c: undefined });
    });
    await second.read();
    await first.update((tx) => tx.patch("job", "1", { b: 3 }));
    await second.update((tx) => tx.patch("job", "1", { a: 4 }));
    expect((await first.read()).get("job", "1")?.value).toEqual({ a: 4_000, b: 3_000 });
  },
);

test("the fields have the types of the schema's input", () => {
  type Patch<Input, Output> = PatchOf<{ a: { schema: Validator<Input, Output> } }, "a">;
  type Renamed = Patch<{ n: string; in_name?: string }, { n: number; name?: string }>;
  expectTypeOf<{ n: string }>().toExtend<Renamed>();
  expectTypeOf<{ name: undefined }>().toExtend<Renamed>();
  expectTypeOf<{ n: number }>().not.toExtend<Renamed>();
  expectTypeOf<{ name: string }>().not.toExtend<Renamed>();
  expectTypeOf<Patch<number, number>>().toBeNever();
});
