// The folders of three members, each with a snapshot and later entries, some of which conflict.
// The backup is one transaction older.
import { defineKind, type ObjectStore, type StoredObject } from "@waggle/swarm-state/store";
import { expect, test } from "vitest";
import { acceptAll, PATIENT, unpackGroup } from "./stored-group.ts";

const kinds = {
  user: defineKind({
    schema: acceptAll<{ email: string; teams: string[] }>(),
    indexes: { email: ({ email }) => email, team: ({ teams }) => teams },
    unique: ["email"],
  }),
  note: { schema: acceptAll() },
  limit: { schema: acceptAll(), migrations: [(perSecond: number) => ({ perSecond, burst: 10 })] },
};
type Store = ObjectStore<typeof kinds>;
type Expected = Record<"backup" | "latest", StoredObject[]>;

async function expectObjects(store: Store, objects: StoredObject[]): Promise<void> {
  const view = await store.read(PATIENT);
  expect([...view.list("user"), ...view.list("note"), ...view.list("limit")]).toMatchObject(
    objects,
  );
  expect(view.countBy("user", "team", "ops")).toBe(10);
  const twin = { email: "u2@shop.test", teams: [] };
  const created = store.update((tx) => tx.create("user", "twin", twin), PATIENT);
  await expect(created).rejects.toMatchObject({ code: "exists" });
}

async function expectStoredVersionToHold(store: Store, objects: StoredObject[]): Promise<void> {
  const { version } = objects.find(({ id }) => id === "count")!;
  await store.update((tx) => tx.put("note", "count", 0, { version }), PATIENT);
  expect((await store.read(PATIENT)).get("note", "count")!.version).toBeGreaterThan(version);
}

test("three members of 4f4a008 have all their objects, and accept a write", async () => {
  const group = unpackGroup("4f4a008", kinds);
  const { latest } = group.expected as Expected;
  const members = await Promise.all([1, 2, 3].map((id) => group.start(id)));
  for (const { store } of members) await expectObjects(store, latest);
  await expectStoredVersionToHold(members[1]!.store, latest);
});

test("a Raft backup of 4f4a008 is restored with all its objects", async () => {
  const group = unpackGroup("4f4a008", kinds);
  const { backup, latest } = group.expected as Expected;
  const { store } = await group.restore();
  await expectObjects(store, backup);
  await expectStoredVersionToHold(store, latest);
});
