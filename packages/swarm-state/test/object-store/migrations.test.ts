import { expect, test } from "vitest";
import { z } from "zod";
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

test("a generated default makes a migrated object unreadable, unless the migration sets the field", async () => {
  const log = await oldLog();
  let count = 0;
  const view = await log.member(release(() => ++count)).read();
  expect(() => view.get("user", "a")?.value).toThrow("another value in each run");
  const mended = await log
    .member(
      release(
        () => ++count,
        (name) => ({ name, key: 0 }),
      ),
    )
    .read();
  expect(mended.get("user", "a")?.value.key).toBe(0);
});

test("a value from the time or the machine is found by the next member, and after a restore", async () => {
  const log = await oldLog();
  const first = log.member(release(() => 1));
  await first.read();
  const restored = localStore({ kinds: release(() => 2), onError: () => undefined });
  await restored.restore(first.view().index, first.snapshot());
  for (const store of [log.member(release(() => 2)), restored]) {
    await expect(store.update((tx) => tx.get("user", "a")?.value)).rejects.toThrow(
      "than on another member",
    );
  }
  expect(log.errors).toHaveLength(1);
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
