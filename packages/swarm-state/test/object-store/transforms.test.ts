import { expect, test } from "vitest";
import { z } from "zod";
import type { Validator } from "../../src/object-store/index.ts";
import { LazyLog } from "./stores.ts";

const toMs = z.number().transform((seconds) => seconds * 1_000);
const counting = () => {
  let count = 0;
  return () => ++count;
};

async function storeOf(schema: Validator<unknown, object>, first: object, strictSchemas = false) {
  const log = new LazyLog();
  const store = log.member({ job: { schema } }, { strictSchemas });
  await store.update((tx) => tx.create("job", "a", first));
  const change = (fields: object) =>
    store.update((tx) => tx.put("job", "a", { ...tx.get("job", "a")!.value, ...fields }));
  return { store, change, errors: log.errors, value: () => store.view().get("job", "a")!.value };
}

const salt = counting();

test.each<[string, z.ZodType, unknown]>([
  ["a unit", toMs, 30],
  ["a unit with a limit", z.number().max(50_000).pipe(toMs), 30],
  ["a nested unit", z.array(z.object({ wait: toMs })), [{ wait: 1 }]],
  ["an added item", z.array(z.string()).transform((list) => [...list, "x"]), []],
  ["an order", z.array(z.number()).transform((list) => list.toReversed()), [1, 2]],
  ["a salted hash", z.string().transform((text) => `${salt()}:${text}`), "secret"],
  ["an asynchronous one", z.number().transform((n) => Promise.resolve(n * 2)), 1],
])("a repeated transform warns once, or is refused on request: %s", async (_name, field, first) => {
  const schema = z.looseObject({ field });
  const { change, errors } = await storeOf(schema, { field: first });
  await change({ worker: "w" });
  await change({ worker: "w", field: first });
  await change({ worker: "x" });
  expect(errors).toEqual([expect.stringContaining("the schema changes field")]);

  const strict = await storeOf(schema, { field: first }, true);
  await expect(strict.change({ worker: "w" })).rejects.toThrow("the schema changes field");
  await strict.change({ worker: "w", field: first });
});

test("a schema that changes its argument is found too", async () => {
  const schema = z.custom<{ n: number }>().transform((job) => Object.assign(job, { n: job.n * 2 }));
  await expect((await storeOf(schema, { n: 1 }, true)).change({})).rejects.toMatchObject({
    code: "misuse",
  });
});

test("coercion, generated defaults and derived fields pass without a warning", async () => {
  const schema = z
    .object({ title: z.string().trim(), n: z.coerce.number(), key: z.number().default(counting()) })
    .transform((job) => ({ ...job, slug: job.title.toLowerCase() }));
  const { change, value, errors } = await storeOf(schema, { title: " A", n: "1" });
  await change({ title: "B " });
  expect([value(), errors]).toEqual([{ title: "B", n: 1, key: 1, slug: "b" }, []]);
});

test("a stamp that the schema sets at each write passes, with one warning", async () => {
  const now = counting();
  const { change, errors } = await storeOf(
    z.object({}).transform(() => ({ at: now() })),
    {},
  );
  await change({});
  await change({});
  expect(errors).toHaveLength(1);
});

test("an input that happens to equal the stored output is written", async () => {
  const { store, value } = await storeOf(z.object({ wait: toMs }), { wait: 1 });
  await store.update((tx) => tx.put("job", "a", { wait: 1_000 }, { version: 1 }));
  expect(value()).toEqual({ wait: 1_000_000 });
});
