import { expect, test } from "vitest";
import { z } from "zod";
import { followerOf, startGroup } from "./group.ts";
import { idsOf, kinds, LazyLog, localStore } from "./stores.ts";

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

test("each watch gets the changes of its kind and prefix, also after others have closed", async () => {
  const store = localStore({ kinds });
  const open = () => ["", "a", "a/", "a/1", "b"].map((prefix) => store.watch({ prefix }));
  const watches = [...open(), store.watch({ kind: "user", prefix: "a" })];
  for (const closed of open()) await closed.return!();
  await store.update((tx) => {
    for (const id of ["a", "a/1", "b/1"]) tx.put("counter", id, 0);
    tx.put("user", "a/2", { email: "" });
  });
  const seen = [];
  for (const watch of watches) {
    for await (const { changes } of watch) {
      seen.push(idsOf(changes.map(({ object }) => object)).join(" "));
      break;
    }
  }
  expect(seen).toEqual(["a a/1 b/1 a/2", "a a/1 a/2", "a/1 a/2", "a/1", "b/1", "a/2"]);
});

test("watches that match a whole transaction share its event", async () => {
  const store = localStore({ kinds });
  const watches = ["", "a/", "a/1"].map((prefix) => store.watch({ prefix }));
  await store.update((tx) => ["a/1", "a/2"].forEach((id) => tx.put("counter", id, 0)));
  const [all, folder, one] = await Promise.all(watches.map((watch) => watch.next()));
  expect(folder!.value).toBe(all!.value);
  expect(one!.value).toMatchObject({ changes: [{ object: { id: "a/1" } }] });
});

test("the queue of a stalled watch and the history count deleted objects too", async () => {
  const store = localStore({ kinds: { file: { schema: z.string() } } });
  const ids = Array.from({ length: 26 }, (_, n) => String(n));
  const [writes, unrelated] = [store.watch(), store.watch({ prefix: "25" })];
  for (const id of ids) await store.update((tx) => tx.put("file", id, "x".repeat(1_400_000)));
  const deletions = store.watch();
  for (const id of ids) await store.update((tx) => tx.delete("file", id));
  for (const watch of [writes, deletions, store.watch({ after: 26 })]) {
    expect((await watch.next()).value).toEqual({ index: 52, changes: [], restored: true });
  }
  expect((await unrelated.next()).value).toMatchObject({ index: 26, restored: false });
});

test("a watch ends after its last event when the member stops, and cannot be reopened", async () => {
  await using group = await startGroup(1);
  const { id, stateMachine: store } = followerOf(group);
  const watch = store.watch();
  await group.settle(store.update((tx) => tx.put("counter", "n", 1)));
  await group.stop(id);
  expect([(await watch.next()).done, (await watch.next()).done]).toEqual([false, true]);
  await expect(store.watch().next()).rejects.toThrow("this member has stopped");
  const shutdown = new AbortController();
  const late = store.watch({ signal: shutdown.signal }).next();
  shutdown.abort();
  expect((await late).done).toBe(true);
});

test("a watch throws when its member is removed", async () => {
  await using group = await startGroup(1);
  const { id, stateMachine: store } = followerOf(group);
  const both = Promise.all([store.watch().next(), group.leader!.node.removeMember(id)]);
  await expect(group.settle(both)).rejects.toThrow("this member was removed");
});

test.each(["leader", "follower", "learner"])(
  "requireLeader fails on a cut-off %s",
  async (role) => {
    await using group = await startGroup(1);
    const { id, node, stateMachine: store } = role === "leader" ? group.leader! : followerOf(group);
    if (role === "learner") await group.settle(node.demoteMember(id));
    const options = { requireLeader: true };
    const [strict, patient] = [store.watch(options), store.watch()];
    await group.advance(5_000);
    await group.settle(store.update((tx) => tx.put("counter", "n", 1)));
    await Promise.all([strict.next(), patient.next()]);

    group.partition([id]);
    await expect(group.settle(strict.next(), { timeoutMs: 4_000 })).rejects.toThrow("no leader");
    await expect(store.watch(options).next()).rejects.toThrow("no leader");
    await expect(store.read(options)).rejects.toThrow("no leader");
    expect(() => store.view(options)).toThrow("no leader");

    group.network.heal();
    await group.elected();
    await group.settle(store.update((tx) => tx.put("counter", "n", 2)));
    expect((await patient.next()).done).toBe(false);
    expect(store.view(options).count("counter")).toBe(1);
  },
);

/** A store with the counter `b`, a function that writes more, and one that drains a watch. */
async function storeToWatch() {
  const store = localStore({ kinds });
  const put = (id: string) => store.update((tx) => tx.put("counter", id, tx.index));
  await put("b");
  const drain = async (watch: ReturnType<typeof store.watch>) => {
    await put("end");
    const seen = [];
    for await (const { changes, restored } of watch) {
      if (restored) return [...seen, "restored"];
      if (changes[0]!.object.id === "end") break;
      seen.push(changes[0]!.object.id);
    }
    return seen;
  };
  return { store, put, drain };
}

test("a watch from a view's index gets the writes since the view was read", async () => {
  const { store, put, drain } = await storeToWatch();
  for (const view of [await store.read(), store.view()]) {
    for (const { id } of view.list("counter", { prefix: "b" })) await put(`a${id}`);
    const watches = [store.watch({ after: view.index }), store.watch({ after: view.index })];
    for (const watch of watches) expect(await drain(watch)).toEqual(["ab"]);
  }
});

test("a view that was read both before and after a write starts its watch with restored, once", async () => {
  const { store, put, drain } = await storeToWatch();
  const view = store.view();
  view.count("counter");
  await put("a");
  for (const expected of [["restored"], []]) {
    view.get("counter", "b");
    expect(await drain(store.watch({ after: view.index }))).toEqual(expected);
  }
  expect(await drain(store.watch({ after: view.index }))).toEqual([]);
});

test("the index of a kept view advances, and its reads affect no other watch", async () => {
  const { store, put, drain } = await storeToWatch();
  const view = store.view();
  view.count("counter");
  const { index } = await put("a");
  expect(view.index).toBe(index);
  const watches = [store.watch(), store.watch({ after: store.view().index })];
  expect(view.index).toBe(index);
  await Promise.resolve();
  watches.push(store.watch({ after: index }));
  for (const watch of watches) expect(await drain(watch)).toEqual([]);
});
