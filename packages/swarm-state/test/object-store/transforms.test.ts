import { expect, test } from "vitest";
import { z } from "zod";
import type { Validator } from "../../src/object-store/index.ts";
import { LazyLog } from "./stores.ts";

const toMs = z.number().transform((seconds) => seconds * 1_000);
const counting = () => {
  let count = 0;
  return () => ++count;
};

async function storeOf(schema: Validator<unknown, object>, first: object) {
  const log = new LazyLog();
  const store = log.member({ job: { schema } });
  await store.update((tx) => tx.create("job", "a", first));
  const change = (fields: object, id = "a") =>
    store.update((tx) => tx.put("job", id, { ...tx.get("job", "a")!.value, ...fields }));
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
])("a transform is not applied again, also not to a copy: %s", async (_name, field, first) => {
  const { change } = await storeOf(z.looseObject({ field }), { field: first });
  for (const id of ["a", "copy"]) {
    await expect(change({ worker: "w" }, id)).rejects.toThrow("the schema changes field");
  }
  await change({ worker: "w", field: first });
});

test("a schema that changes its argument is found too", async () => {
  const schema = z.custom<{ n: number }>().transform((job) => Object.assign(job, { n: job.n * 2 }));
  await expect((await storeOf(schema, { n: 1 })).change({})).rejects.toMatchObject({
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

test("a write that has not read the object may mean the stored number as a new input", async () => {
  const { store, value, errors } = await storeOf(z.object({ wait: toMs }), { wait: 1 });
  const put = (expected = {}) =>
    store.update((tx) => tx.put("job", "a", { wait: 1_000 }, expected));
  await expect(put({ version: 1 })).rejects.toMatchObject({ code: "misuse" });
  await put();
  expect([value(), errors.length]).toEqual([{ wait: 1_000_000 }, 1]);
});
