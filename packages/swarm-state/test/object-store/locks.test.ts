import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import type { Lock } from "../../src/object-store/index.ts";
import { followerOf, type Group, startGroup, type Store } from "./group.ts";
import { kinds, localStore } from "./stores.ts";

const storeOf = (group: Group, n: number) => group.members[n % 3]!.stateMachine;

test("each release wakes the next waiter, and skips those that have given up", async () => {
  await using group = await startGroup(1);
  const held = new Map<number, Lock>();
  const errors: string[] = [];
  const stop = new AbortController();
  for (const [n, options] of [
    {},
    { timeoutMs: 200 },
    {},
    { signal: stop.signal },
    {},
    {},
  ].entries()) {
    storeOf(group, n)
      .lock("a", options)
      .then(
        (lock) => held.set(n, lock),
        (error: unknown) => errors.push(String(error)),
      );
    await group.advance(150);
  }
  stop.abort();
  let lastToken = 0;
  for (const n of [0, 2, 4, 5]) {
    await group.advance(100);
    expect([...held.keys()]).toEqual([n]);
    const lock = held.get(n)!;
    expect(lock.token).toBeGreaterThan(lastToken);
    lastToken = lock.token;
    held.clear();
    await group.settle(lock.release());
    expect(lock.signal.reason).toMatchObject({ code: "lease-ended" });
  }
  expect(errors.join()).toMatch(/has timed out; lease \d+ holds it,.*was aborted/);
  expect([...storeOf(group, 5).leases()]).toEqual([]);
});

test.each([true, false])("an abort in flight leaves no lease behind (wait: %s)", async (wait) => {
  await using group = await startGroup(1);
  const stop = new AbortController();
  const waiting = storeOf(group, 0).lock("a", { wait, signal: stop.signal });
  stop.abort();
  await expect(waiting).rejects.toThrow("was aborted");
  await group.advance(500);
  expect([...storeOf(group, 0).leases()]).toEqual([]);
});

test.each<[string, (group: Group, id: number) => unknown]>([
  ["is cut off", (group, id) => group.partition([id])],
  ["is frozen", (group, id) => group.member(id).freeze()],
  ["stops", (group, id) => group.stop(id)],
])("the signal of a holder that %s aborts before the next one wins", async (_name, fault) => {
  await using group = await startGroup(1);
  const { id, stateMachine: store } = group.leader!;
  const { signal } = await group.settle(store.lock("a", { ttlMs: 4_000 }));
  const next = followerOf(group).stateMachine.lock("a");
  await group.advance(5_000);
  expect(signal.aborted).toBe(false);
  await fault(group, id);
  await group.settle(next, { timeoutMs: 6_000 });
  expect(() => signal.throwIfAborted()).toThrow("renewed");
});

test("an abort at any moment of a handover gives a held lock, or leaves none", async () => {
  for (let steps = 0; steps < 12; steps++) {
    const store = localStore({ kinds });
    const stop = new AbortController();
    const first = await store.lock("a");
    const second = store.lock("a", { signal: stop.signal }).catch(() => undefined);
    await setImmediate();
    void first.release();
    for (let step = 0; step < steps; step++) await Promise.resolve();
    stop.abort();
    const lock = await second;
    expect(lock?.signal.aborted).not.toBe(true);
    await lock?.release();
    await setImmediate();
    expect([...store.leases()]).toEqual([]);
  }
});

test("renewals and releases that fail in an outage are repeated right after it", async () => {
  await using group = await startGroup(1);
  const { id, stateMachine: store } = followerOf(group);
  const held = await group.settle(store.lock("a", { ttlMs: 100_000 }));
  void store.lock("a", { ttlMs: 600_000, timeoutMs: 1_000 }).catch(String);
  await group.advance(100);
  group.partition([id]);
  await group.advance(80_000);
  group.network.heal();
  await group.advance(17_000);
  expect(held.signal.aborted).toBe(false);
  expect([...store.leases()]).toMatchObject([{ id: held.id }]);
});

test("a waiter outlasts an outage, and fails when its member stops", async () => {
  await using group = await startGroup(1);
  const { id, stateMachine: store } = followerOf(group);
  const first = await group.settle(group.leader!.stateMachine.lock("a"));
  const second = store.lock("a", { ttlMs: 1_000 });
  await group.advance(100);
  group.partition([id]);
  await group.advance(15_000);
  await group.settle(first.release());
  group.network.heal();
  const { signal } = await group.settle(second);
  const third = store.lock("a").catch(String);
  await group.advance(3_000);
  expect(signal.aborted).toBe(false);
  await group.stop(id);
  expect(await group.settle(third)).toContain("this member has stopped");
});

test("the object of an election shows the winner, and deleting it elects the next", async () => {
  const store = localStore({ kinds });
  const seen: string[] = [];
  store.subscribe(({ changes }) => {
    seen.push(changes.map(({ type, object }) => `${type} ${JSON.stringify(object.value)}`).join());
  });
  const campaign = (value: number, wait = true) =>
    store.campaign("counter", "leader", value, { ttlMs: 3_600_000, wait });
  const first = await campaign(1);
  const second = campaign(2);
  await expect(campaign(3, false)).rejects.toMatchObject({ code: "exists" });
  await store.update((tx) => tx.put("counter", "leader", 10, { lease: first }));
  for (const lease of [null, undefined]) {
    const unfenced = store.update((tx) => tx.put("counter", "leader", 0, { lease }));
    await expect(unfenced).rejects.toThrow("belongs to the winner");
  }
  await store.update((tx) => tx.delete("counter", "leader"));
  expect(first.signal.aborted).toBe(true);
  expect(store.view().get("counter", "leader")?.lease).toBe((await second).token);
  await (await second).release();
  expect(seen).toEqual(["create 1", "update 10", "delete 10,create 2", "delete 2"]);
});

test.each<[string, (store: Store) => Promise<unknown>]>([
  ["is an ordinary object", (store) => store.campaign("counter", "n", 2)],
  ["has a unique index", (store) => store.campaign("user", "a", { email: "" })],
  ["counter a is invalid", (store) => store.campaign("counter", "a", "1" as never)],
  ["ttlMs must be an integer from 100", (store) => store.lock("a", { ttlMs: 10 })],
  ["ttl is not an option", (store) => store.grantLease({ ttl: 10 } as never)],
  ["a lock name must be a string", (store) => store.lock(undefined as never)],
  ["must be a lease or its id", (store) => store.revokeLease("3" as never)],
])("a mistake is named: %s", async (message, call) => {
  const store = localStore({ kinds });
  await store.update((tx) => tx.put("counter", "n", 1));
  await expect(call(store)).rejects.toThrow(message);
  expect([...store.leases()]).toEqual([]);
});
