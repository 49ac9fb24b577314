import { expect, test, vi } from "vitest";
import { followerOf, startGroup } from "./group.ts";
import { kinds, localStore } from "./stores.ts";

const LONG = { ttlMs: 600_000 };

test.each(["leader", "follower"])("a stop of a %s hands its election over", async (role) => {
  await using group = await startGroup(1);
  const member = role === "leader" ? group.leader! : followerOf(group);
  const store = member.stateMachine;
  const other = group.members.find((each) => each !== member)!.stateMachine;
  const { signal } = await group.settle(store.campaign("counter", "boss", 1, LONG));
  void store.campaign("counter", "boss", 2, { ...LONG, keepAlive: false }).catch(String);
  await group.advance(100);
  const wasAborted = other.campaign("counter", "boss", 3).then(() => signal.aborted);
  const events = other.watch();
  await group.advance(100);
  void store.lock("in flight", LONG).catch(String);
  const [stopped] = await group.settle(Promise.all([wasAborted, member.stop()]), {
    timeoutMs: 200,
  });
  expect(stopped).toBe(true);
  await group.advance(100);
  expect([...other.leases()]).toHaveLength(1);
  const changes = [{ type: "delete" }, { object: { value: 3 } }];
  expect((await events.next()).value).toMatchObject({ changes });
});

test("a stop keeps plain leases, and the locks that the application renews", async () => {
  await using group = await startGroup(1);
  const { id, stateMachine: store } = followerOf(group);
  const lease = await group.settle(store.grantLease());
  const delegated = await group.settle(store.lock("a", { keepAlive: false }));
  await group.settle(store.lock("b"));
  await group.stop(id);
  const leases = [...group.leader!.stateMachine.leases()];
  expect(leases).toMatchObject([{ id: lease.id }, { id: delegated.id }]);
});

test("a stop that cannot release its locks logs the reason", async () => {
  const logger = { debug: vi.fn(), info: vi.fn(), warn: vi.fn(), error: vi.fn() };
  await using group = await startGroup(1, { logger });
  const member = followerOf(group);
  await group.settle(member.stateMachine.lock("a", LONG));
  for (const { id } of group.members) group.network.cut(member.id, id);
  await group.settle(member.stop());
  expect(logger.warn.mock.calls).toMatchObject([
    [
      "a task of beforeStop failed",
      { error: { code: "unavailable", cause: { code: "stopped-in-flight" } } },
    ],
  ]);
});

test.each([1, 2, 3])("members with locks stop together within a second, seed %i", async (seed) => {
  await using group = await startGroup(seed);
  for (const { id, stateMachine } of group.members.slice(seed - 1)) {
    await group.settle(stateMachine.lock(`lock ${id}`));
  }
  await group.settle(Promise.all(group.members.map((each) => each.stop())), { timeoutMs: 1_100 });
});

test.each([
  { wait: true, isRestored: false },
  { wait: true, isRestored: true },
  { wait: true, isRestored: false, timeoutMs: 2_000 },
  { wait: false, isRestored: false },
  { wait: false, isRestored: true },
])("a grant whose answer is lost blocks nobody: %o", async ({ isRestored, ...options }) => {
  await using group = await startGroup(1);
  const { id, stateMachine: store } = followerOf(group);
  const other = group.leader!.stateMachine;
  await group.settle((await group.settle(store.lock("first"))).release());
  for (const member of group.members) group.network.cut(member.id, id);
  const lost = store.lock("a", { ...LONG, ...options }).then((lock) => lock.release(), String);
  await group.advance(12_000);
  expect([...other.leases()]).toMatchObject([{ lock: "a" }]);
  for (let n = 0; isRestored && n < 100; n++) {
    await group.settle(other.update((tx) => tx.put("counter", "n", n)));
  }
  const next = other.lock("a").then((lock) => lock.release());
  group.network.heal();
  await group.settle(Promise.all([lost, next]), { timeoutMs: 5_000 });
});

test.each([0, 1, 3, 6])("a call aborted after %i ms does not refuse the next", async (delayMs) => {
  await using group = await startGroup(1);
  const { stateMachine: store } = followerOf(group);
  await group.settle(store.grantLease());
  const stop = new AbortController();
  const first = store.campaign("counter", "a", 1, { ...LONG, signal: stop.signal });
  first.then((lock) => lock.release(), String).catch(String);
  await group.advance(delayMs);
  stop.abort();
  await group.settle(store.campaign("counter", "a", 2, { wait: false }));
});

test("await using releases a lock and a lease", async () => {
  const store = localStore({ kinds });
  {
    await using lock = await store.lock("a");
    await using lease = await store.grantLease();
    expect([...store.leases()]).toMatchObject([{ id: lock.id }, { id: lease.id }]);
  }
  expect([...store.leases()]).toEqual([]);
});
