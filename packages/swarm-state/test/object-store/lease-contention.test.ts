import { expect, test } from "vitest";
import { followerOf, startGroup, type Store } from "./group.ts";

const clients: Record<string, (store: Store, id: string) => Promise<unknown>> = {
  elections: async (store, id) => (await store.campaign("counter", id, 0)).release(),
  releases: async (store, id) => {
    await using lease = await store.grantLease();
    await store.update((tx) => tx.put("user", id, { email: id }, { lease }));
  },
  expiries: async (store, id) => {
    const lease = await store.grantLease({ ttlMs: 300, keepAlive: false });
    await store.update((tx) => tx.put("user", id, { email: id }, { lease })).catch(String);
  },
};

test.each(Object.keys(clients))("a slow member's transaction commits beside %s", async (name) => {
  await using group = await startGroup(1);
  const slow = followerOf(group);
  const store = group.leader!.stateMachine;
  for (const { id } of group.members) group.network.slow(slow.id, id, [150, 160]);
  const stop = new AbortController();
  let rounds = 0;
  const running = (async () => {
    while (!stop.signal.aborted) {
      await clients[name]!(store, String(rounds++));
      await group.sleep(20);
    }
  })();
  await group.advance(1_000);
  const committed = slow.stateMachine.update((tx) => {
    tx.put("counter", "sum", tx.count("counter") + tx.countBy("user", "team", "nobody"));
  });
  await group.settle(committed);
  const before = rounds;
  await group.advance(1_000);
  expect(rounds - before).toBeGreaterThan(10);
  stop.abort();
  await group.settle(running);
});
