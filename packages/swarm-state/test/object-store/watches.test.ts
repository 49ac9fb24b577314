import { expect, test } from "vitest";
import { kinds, LazyLog, localStore } from "./stores.ts";

test("a watch resumes on another member, whether that is ahead or behind", async () => {
  const log = new LazyLog();
  const [ahead, behind] = [log.member(kinds), log.member(kinds)];
  for (const id of ["a/1", "b/1", "a/1"]) {
    await ahead.update((tx) => tx.put("counter", id, tx.index));
  }
  await ahead.update((tx) => tx.put("user", "a/1", { email: "a" }));
  const watches = [ahead, behind].map((store) =>
    store.watch({ after: 1, kind: "counter", prefix: "a/" }),
  );
  await ahead.update((tx) => tx.delete("counter", "a/1"));
  await behind.read();
  for (const watch of watches) {
    const changes = [{ type: "update", object: { value: 2 }, previous: { value: 0 } }];
    expect((await watch.next()).value).toMatchObject({ index: 3, changes });
    expect((await watch.next()).value).toMatchObject({ index: 5, changes: [{ type: "delete" }] });
  }
});

test("a watch is told when events are missing: too old, read too slowly, or before a snapshot", async () => {
  const store = localStore({ kinds, watchEventsMax: 2 });
  const slow = store.watch();
  for (const value of [1, 2, 3]) await store.update((tx) => tx.put("counter", "n", value));
  const other = localStore({ kinds });
  const early = other.watch({ kind: "user" });
  await other.restore(3, store.snapshot());
  for (const watch of [slow, early, store.watch({ after: 0 }), other.watch({ after: 2 })]) {
    expect((await watch.next()).value).toEqual({ index: 3, changes: [], restored: true });
  }
  expect((await store.watch({ after: 1 }).next()).value).toMatchObject({
    index: 2,
    restored: false,
  });
});

test("a signal ends a watch that waits", async () => {
  const stop = new AbortController();
  const next = localStore({ kinds }).watch({ signal: stop.signal }).next();
  stop.abort();
  expect((await next).done).toBe(true);
});
