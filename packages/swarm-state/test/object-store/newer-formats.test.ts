// An old member meets objects that a release with one more migration has written.
import * as v from "valibot";
import { describe, expect, test } from "vitest";
import * as yup from "yup";
import { z } from "zod";
import type { Kinds, Validator } from "../../src/object-store/index.ts";
import { idsOf, LazyLog, localStore } from "./stores.ts";

type Job = Record<string, unknown>;

const indexes = { state: (job: Job) => String(job["state"]) };
const state = z.string();

/** Starts both releases on a log that has one job of the old format. */
async function members(old: Kinds[string], migration: (job: Job) => Job, first: Job) {
  const log = new LazyLog();
  const oldKinds: Kinds = { job: { indexes, ...old } };
  const store = log.member(oldKinds);
  const updated = log.member({ job: { schema: z.unknown(), migrations: [migration] } });
  const seen: unknown[] = [];
  store.subscribe(({ changes }) => {
    for (const { type, object, previous } of changes) {
      seen.push([type, object.id, object.value, previous?.value]);
    }
  });
  await store.update((tx) => tx.put("job", "old", first));
  await updated.read();
  const write = async (id: string, job: Job) => {
    await updated.update((tx) => tx.put("job", id, job));
    await store.read();
  };
  const read = async (id: string) => (await updated.read()).get("job", id);
  const waiting = async () => idsOf((await store.read()).listBy("job", "state", "waiting"));
  return { log, oldKinds, store, updated, seen, write, read, waiting };
}

const addPriority = (job: Job) => ({ ...job, priority: 0 });
const waitingJob = { state: "waiting" };

describe.each<[string, Validator]>([
  ["Zod", z.object({ state })],
  ["strict Zod", z.strictObject({ state })],
  ["Valibot", v.object({ state: v.string() })],
  ["strict Valibot", v.strictObject({ state: v.string() })],
  ["Yup", yup.object({ state: yup.string() }).noUnknown()],
])("a migration that adds a field, with %s", (_name, schema) => {
  const job = { state: "waiting", priority: 5 };

  test("indexes and watches have the new objects", async () => {
    const { log, seen, write, waiting } = await members({ schema }, addPriority, waitingJob);
    await write("new", job);
    expect(await waiting()).toEqual(["new", "old"]);
    expect([seen.at(-1), log.errors]).toEqual([["create", "new", job, undefined], []]);
  });

  test("each write keeps the format and the field", async () => {
    const { log, store, write, read } = await members({ schema }, addPriority, waitingJob);
    for (const id of ["patch", "spread", "put"]) await write(id, job);
    await store.update((tx) => {
      tx.patch("job", "patch", { state: "done" });
      tx.put("job", "spread", { ...(tx.get("job", "spread")?.value as Job), state: "done" });
      tx.put("job", "put", { state: "done" });
    });
    for (const id of ["patch", "spread", "put"]) {
      expect(await read(id)).toMatchObject({ format: 2, value: { state: "done", priority: 5 } });
    }
    expect(log.errors).toEqual([]);
  });
});

test("a patch to another variant removes its own fields, and keeps the new ones", async () => {
  const schema = z.discriminatedUnion("state", [
    z.object({ state: z.literal("running"), worker: z.string() }),
    z.object({ state: z.literal("waiting") }),
  ]);
  const { log, store, write, read } = await members({ schema }, addPriority, waitingJob);
  await write("new", { state: "running", worker: "w", priority: 5 });
  await store.update((tx) => tx.patch("job", "new", waitingJob));
  expect([(await read("new"))?.value, log.errors]).toEqual([{ ...waitingJob, priority: 5 }, []]);
});

test("a stored value is not transformed again", async () => {
  const schema = z.object({ state, wait: z.number().transform((seconds) => seconds * 1_000) });
  const toInput = (job: Job) => ({ ...job, priority: 0 });
  const { store, write, read } = await members({ schema }, toInput, { ...waitingJob, wait: 1 });
  await write("new", { ...waitingJob, wait: 2_000, priority: 5 });
  await store.update((tx) => tx.patch("job", "new", { state: "done" }));
  for (const job of [store.view().get("job", "new"), await read("new")]) {
    expect(job?.value).toEqual({ state: "done", wait: 2_000, priority: 5 });
  }
});

test("new fields of array items move with them, or the write is refused", async () => {
  const schema = z.object({ steps: z.array(z.object({ run: z.string() })) });
  const { store, write, read } = await members({ schema }, addPriority, { steps: [] });
  const steps = [{ run: "a", note: "x" }, { run: "b" }];
  const patch = (items: unknown) => store.update((tx) => tx.patch("job", "new", { steps: items }));
  await write("new", { steps });
  await patch(steps.toReversed());
  expect((await read("new"))?.value).toEqual({ steps: steps.toReversed() });
  await expect(patch([{ run: "a" }, { run: "b" }])).rejects.toThrow("drops the field steps.note");
});

test("a put that drops a field which the schema would pass on warns", async () => {
  const schema = z.looseObject({ state });
  const { log, store, write } = await members({ schema }, addPriority, waitingJob);
  await write("new", { ...waitingJob, priority: 5 });
  await store.update((tx) => tx.put("job", "new", waitingJob));
  expect(log.errors).toEqual([expect.stringContaining("drops the field priority")]);
});

const priced = z.object({ state, price: z.number() });
const first = { ...waitingJob, price: 1 };

describe.each<[string, (job: Job) => Job, Job]>([
  ["the schema rejects", addPriority, { ...waitingJob, price: "free" }],
  ["has another unit", (job) => ({ ...job, price: 100 }), { ...waitingJob, price: 200 }],
])("an object that %s", (_name, migration, job) => {
  test("is reported, and blocks no other, also after a restore", async () => {
    const { log, oldKinds, store, updated, write, waiting } = await members(
      { schema: priced },
      migration,
      first,
    );
    await write("new", job);
    expect(await waiting()).toEqual(["old"]);
    expect(log.errors).toEqual([expect.stringContaining("job new has format 2")]);

    const restored = localStore({ kinds: oldKinds, onError: () => undefined });
    await restored.restore(updated.view().index, updated.snapshot());
    for (const view of [store.view(), restored.view()]) {
      expect([view.count("job"), view.countBy("job", "state", "waiting")]).toEqual([2, 1]);
      expect(() => view.get("job", "new")?.value).toThrow("has format 2");
    }
  });

  test("cannot be replaced, and may have any unique key", async () => {
    const { store, write } = await members({ schema: priced, unique: ["state"] }, migration, first);
    await write("new", job);
    for (const id of ["new", "other"]) {
      const put = store.update((tx) => tx.put("job", id, { state: "done", price: 1 }));
      await expect(put).rejects.toMatchObject({ code: "unreadable" });
    }
  });

  test("stays for a watch as it last was, until it is deleted", async () => {
    const { store, seen, write } = await members({ schema: priced }, migration, first);
    for (const id of ["old", "old", "new"]) await write(id, job);
    await store.update((tx) => ["old", "new"].map((id) => tx.delete("job", id)));
    expect(seen).toEqual([
      ["create", "old", first, undefined],
      ["delete", "old", first, undefined],
    ]);
  });

  test("stops the indexes with strictSchemas", async () => {
    const { log, oldKinds, write } = await members({ schema: priced }, migration, first);
    await write("new", job);
    const view = await log.member(oldKinds, { strictSchemas: true }).read();
    expect(() => view.countBy("job", "state", "waiting")).toThrow("has format 2");
  });
});
