import { describe, expect, test } from "vitest";
import { connect, followerOf, type Group, startGroup, type Store } from "./group.ts";
import { bytesOf, idsOf, kinds, LazyLog, localStore } from "./stores.ts";

/** Outlasts a test in real time. */
const LONG = { ttlMs: 3_600_000 };

describe("objects of a lease", () => {
  test("go in one event, also on a member that was restored from a snapshot", async () => {
    const [first, store] = [localStore({ kinds }), localStore({ kinds })];
    const lease = await first.grantLease(LONG);
    await first.update((tx) => {
      tx.create("user", "ann", { email: "a" }, { lease });
      for (const id of ["kept", "detached", "recreated"]) tx.put("counter", id, 0, { lease });
    });
    await first.update((tx) => {
      tx.put("counter", "kept", 1);
      tx.put("counter", "detached", 1, { lease: null });
      tx.delete("counter", "recreated");
      tx.create("counter", "recreated", 1);
    });
    await store.restore(first.view().index, first.snapshot());
    const events: string[][] = [];
    store.subscribe(({ changes }) => events.push(idsOf(changes.map(({ object }) => object))));
    expect([await store.revokeLease(lease), await store.revokeLease(lease)]).toEqual([true, false]);
    expect(events).toEqual([["kept", "ann"]]);
    expect(idsOf(store.view().list("counter"))).toEqual(["detached", "recreated"]);
    await lease.release();
  });

  test("conflict with the transactions of a member that has missed their end", async () => {
    const log = new LazyLog();
    const [holder, a, b, c] = [
      log.member(kinds),
      log.member(kinds),
      log.member(kinds),
      log.member(kinds),
    ];
    const lease = await holder.grantLease(LONG);
    await a.update((tx) => tx.put("user", "ann", { email: "a", teams: ["t"] }, { lease }));
    await Promise.all([b.read(), c.read()]);
    await lease.release();
    const ended = { code: "lease-ended" };
    await expect(a.update((tx) => tx.put("counter", "n", 1, { lease }))).rejects.toMatchObject(
      ended,
    );
    await expect(b.update((tx) => tx.assertLease(lease))).rejects.toMatchObject(ended);
    await c.update((tx) => tx.put("counter", "n", tx.countBy("user", "team", "t")));
    expect(c.view().get("counter", "n")?.value).toBe(0);
    await holder.read();
  });

  test("are limited, also when two members attach them at the same time", async () => {
    const log = new LazyLog();
    const [a, b] = [log.member(kinds), log.member(kinds)];
    const lease = await a.grantLease(LONG);
    await b.read();
    const fill = (store: Store, prefix: string) =>
      store.update((tx) => {
        for (let n = 0; n < 2_049; n++) tx.put("counter", `${prefix}${n}`, n, { lease });
      });
    await fill(a, "a");
    await expect(fill(b, "b")).rejects.toThrow("more than 4096 objects");
    await lease.release();
    expect((await b.read()).count("counter")).toBe(0);
  });
});

test("entries and snapshots keep format 1 until the first lease", async () => {
  const log = new LazyLog();
  const store = log.member(kinds);
  const formats = async () => [log.entries.at(-1)!.data[4], (await bytesOf(store))[6]];
  await store.update((tx) => tx.put("counter", "n", 1, { lease: null }));
  await store.revokeLease(7);
  await expect(store.renewLease(7)).rejects.toThrow("lease 7 has expired");
  expect(await formats()).toEqual([1, 1]);
  await (await store.grantLease(LONG)).release();
  expect(await formats()).toEqual([2, 2]);
});

test("the first lease is refused while a member runs an earlier release, or last did", async () => {
  const earlier = new Set([3]);
  await using group = await startGroup(1, { earlier });
  const lock = () => group.settle(group.member(1).stateMachine.lock("a"));
  await expect(lock()).rejects.toThrow("an earlier release runs on member 3");
  await group.stop(3);
  await expect(lock()).rejects.toMatchObject({ code: "members-too-old" });
  earlier.clear();
  connect(await group.start(3));
  expect((await lock()).signal.aborted).toBe(false);
});

const restart = async (group: Group, ids: number[]) => {
  for (const id of ids) group.crash(id);
  for (const id of ids) connect(await group.start(id));
};

describe.each([true, false])("an abandoned lease of 20 s (monotonic clock: %s)", (isMonotonic) => {
  test.each<[string, number, (group: Group) => unknown]>([
    ["nothing else happens", 20_600, () => undefined],
    [
      "the leader changes",
      21_000,
      (group) => group.settle(group.leader!.node.transferLeadership()),
    ],
    ["the leader restarts", 25_000, (group) => restart(group, [group.leader!.id])],
    ["all members restart", 35_000, (group) => restart(group, [1, 2, 3])],
  ])("expires if clocks jump and %s every 3 s", async (_name, latestMs, disturb) => {
    const skewMs = new Map<number, number>();
    await using group = await startGroup(1, { skewMs, isMonotonic });
    const startMs = group.nowMs;
    await group.settle(group.leader!.stateMachine.grantLease({ ttlMs: 20_000, keepAlive: false }));
    for (let step = 1; [...(await group.elected()).stateMachine.leases()].length > 0; step++) {
      expect(group.nowMs - startMs).toBeLessThan(latestMs);
      skewMs.set((step % 3) + 1, group.random.range(-1e9, 1e9));
      if (step % 30 === 0) await disturb(group);
      await group.advance(100);
    }
    expect(group.nowMs - startMs).toBeGreaterThan(20_000);
  });
});

test("renewals share entries and outlast the leader, and an idle store writes nothing", async () => {
  await using group = await startGroup(1);
  const store = followerOf(group).stateMachine;
  const grants = Array.from({ length: 200 }, (_, n) => store.grantLease({ ttlMs: 10_000 + n }));
  const leases = await group.settle(Promise.all(grants));
  const entriesIn = async (ms: number) => {
    const { index } = store.view();
    await group.advance(ms);
    return store.view().index - index;
  };
  group.leader!.crash("power");
  expect(await entriesIn(20_000)).toBeLessThan(40);
  expect(leases.filter(({ signal }) => signal.aborted)).toEqual([]);
  await group.settle(Promise.all(leases.map((lease) => lease.release())));
  await group.advance(100);
  expect(await entriesIn(3_000)).toBe(0);
});

test("any member can renew a lease and raise its time to live, but not lower it", async () => {
  await using group = await startGroup(1);
  const [a, b] = [group.leader!.stateMachine, followerOf(group).stateMachine];
  const { id } = await group.settle(a.grantLease({ ttlMs: 1_000, keepAlive: false }));
  for (const ttlMs of [3_000, 100]) {
    await group.settle(b.renewLease(id, { ttlMs }));
    await group.advance(2_900);
    expect([...a.leases()]).toEqual([{ id, ttlMs: 3_000 }]);
  }
  await group.advance(1_000);
  await expect(b.renewLease(id)).rejects.toMatchObject({ code: "lease-ended" });
});
