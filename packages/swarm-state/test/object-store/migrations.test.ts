import { expect, test } from "vitest";
import { z } from "zod";
import { createObjectStore } from "../../src/object-store/index.ts";
import { LazyLog, localStore } from "./stores.ts";

const release = (
  key: () => number,
  migration: (name: string) => object = (name) => ({ name }),
) => ({
  user: {
    schema: z.object({ name: z.string(), key: z.number().default(key) }),
    migrations: [migration],
  },
});

async function oldLog() {
  const log = new LazyLog();
  await log.member({ user: { schema: z.string() } }).update((tx) => tx.put("user", "a", "Ann"));
  return log;
}

test("a generated default warns, or makes the object unreadable on request", async () => {
  const log = await oldLog();
  let count = 0;
  const random = release(() => ++count);
  expect((await log.member(random).read()).get("user", "a")?.value.name).toBe("Ann");
  expect(log.errors).toEqual([expect.stringContaining("another value in each run")]);

  const view = await log.member(random, { strictSchemas: true }).read();
  expect(() => view.get("user", "a")?.value).toThrow("another value in each run");
  const constant = release(
    () => ++count,
    (name) => ({ name, key: 0 }),
  );
  const corrected = await log.member(constant, { strictSchemas: true }).read();
  expect(corrected.get("user", "a")?.value.key).toBe(0);
});

test("a value from the time or the machine is reported by the next member, and after a restore", async () => {
  const log = await oldLog();
  const first = log.member(release(() => 1));
  await first.read();
  const onError = (error: unknown) => void log.errors.push(String(error));
  const restored = localStore({ kinds: release(() => 2), onError });
  await restored.restore(first.view().index, first.snapshot());
  for (const store of [log.member(release(() => 2)), restored]) {
    expect((await store.read()).get("user", "a")?.value.key).toBe(2);
  }
  const warning: unknown = expect.stringContaining("than on another member");
  expect(log.errors).toEqual([warning, warning]);
  const view = await log
    .member(
      release(() => 2),
      { strictSchemas: true },
    )
    .read();
  expect(() => view.get("user", "a")?.value).toThrow("than on another member");
});

test("a read succeeds although the samples cannot be published", async () => {
  const store = createObjectStore({ kinds: release(() => 1) });
  store.apply((await oldLog()).entries);
  store.connect({ submit: () => Promise.reject(new Error("full")), read: () => Promise.resolve() });
  expect((await store.read()).get("user", "a")?.value.name).toBe("Ann");
});

test("members that agree publish once, and a migration can still be corrected", async () => {
  const log = await oldLog();
  for (const store of [1, 2].map(() => log.member(release(() => 1)))) {
    await Promise.all([store.read(), store.read()]);
  }
  expect(log.entries).toHaveLength(2);
  const view = await log
    .member(
      release(
        () => 1,
        (name) => ({ name: name.toLowerCase() }),
      ),
    )
    .read();
  expect(view.get("user", "a")).toMatchObject({ version: 1, value: { name: "ann" } });
});
