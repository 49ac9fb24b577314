// The folders of the members 1, 2 and 4, as a crash has left them. Member 3 was removed. They have
// two leases with objects, and a lock and an election with one waiter each. The backup is from
// before the lock had its waiter. Leases age only while a group runs, so the date does not matter.
import { nodeId } from "@waggle/raft";
import { defineKind, type ObjectStore, type StoredObject } from "@waggle/swarm-state/store";
import { expect, test } from "vitest";
import { acceptAll, PATIENT, unpackGroup } from "./stored-group.ts";

const kinds = {
  user: defineKind({
    schema: acceptAll<{ email: string }>(),
    indexes: { email: ({ email }) => email },
    unique: ["email"],
  }),
  server: { schema: acceptAll() },
  leader: { schema: acceptAll() },
  limit: { schema: acceptAll(), migrations: [(perSecond: number) => ({ perSecond, burst: 10 })] },
};
type Store = ObjectStore<typeof kinds>;

interface State {
  readonly objects: StoredObject[];
  readonly leases: { id: number; lock?: string; election?: object }[];
}

function unpack() {
  const group = unpackGroup("9127566", kinds);
  return { ...group, ...(group.expected as { groupId: string; backup: State; latest: State }) };
}

async function expectState(store: Store, { objects, leases }: State): Promise<void> {
  const view = await store.read(PATIENT);
  const names = ["user", "server", "leader", "limit"] as const;
  expect(names.flatMap((kind): object[] => [...view.list(kind)])).toMatchObject(objects);
  expect([...store.leases()]).toMatchObject(leases);
  const twin = store.update((tx) => tx.create("user", "twin", { email: "ann@shop.test" }), PATIENT);
  await expect(twin).rejects.toMatchObject({ code: "exists" });
}

async function expectLeasesToWork(store: Store, { objects, leases }: State): Promise<void> {
  await store.revokeLease(objects.find(({ id }) => id === "in-snapshot")!.lease!, PATIENT);
  expect([...(await store.read(PATIENT)).list("server")]).toMatchObject([{ id: "in-log" }]);

  await store.revokeLease(leases.find(({ election }) => election !== undefined)!.id, PATIENT);
  expect((await store.read(PATIENT)).get("leader", "scheduler")?.value).toBe("third");

  const tryLock = () => store.lock("invoices", { wait: false, ...PATIENT });
  for (const { id } of leases.filter(({ lock }) => lock === "invoices")) {
    await expect(tryLock()).rejects.toMatchObject({ code: "exists" });
    await store.revokeLease(id, PATIENT);
  }
  const lock = await tryLock();
  expect(lock.token).toBeGreaterThan(Math.max(...leases.map(({ id }) => id)));
  await lock.release();
}

test("three members of 9127566 keep their objects, leases, lock and election", async () => {
  const { start, groupId, latest } = unpack();
  const members = await Promise.all([1, 2, 4].map((id) => start(id)));
  for (const { raft, store } of members) {
    await expectState(store, latest);
    expect(raft.status().groupId).toBe(groupId);
  }
  const { raft, store } = members[1]!;
  const removed = raft.addMember(nodeId(3));
  await expect(removed).rejects.toMatchObject({ code: "unsupported-change" });
  await expectLeasesToWork(store, latest);
});

test("a Raft backup of 9127566 is restored with its leases, lock and election", async () => {
  const { restore, backup } = unpack();
  const { store } = await restore();
  await expectState(store, backup);
  await expectLeasesToWork(store, backup);
});

test("a folder of 9127566 is refused for another member", async () => {
  await expect(unpack().start(4, "data-1")).rejects.toMatchObject({ code: "wrong-store" });
});

test("an outdated copy of a folder of 9127566 is refused, from what the others have stored", async () => {
  const { start } = unpack();
  const { raft } = await start(4, "outdated-4");
  const failure = new Promise((resolve) => {
    raft.subscribe((event) => {
      if (event.type === "failed") resolve(event.error);
    });
  });
  await Promise.all([start(1), start(2)]);
  expect(await failure).toMatchObject({ code: "log-lost" });
});
