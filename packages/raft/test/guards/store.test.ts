import type { RaftStore } from "@waggle/raft-storage";
import { buffer } from "node:stream/consumers";
import { expect, it, vi } from "vitest";
import { methodsOf } from "../gated-store.ts";
import { bug, hangs, List, LoneMember, rejects, streamOf } from "./lone-member.ts";

function reading(store: RaftStore, chunks: () => unknown): RaftStore {
  const openSnapshot = async () => ({ ...(await store.openSnapshot())!, chunks: chunks as never });
  return { ...methodsOf(store), openSnapshot };
}

it.each<[string, (store: RaftStore) => object]>([
  ["saveSnapshot resolved before the end", () => ({ saveSnapshot: () => Promise.resolve() })],
  [
    "does not return the snapshot at 8",
    () => ({ saveSnapshot: (_: never, chunks: never) => buffer(chunks) }),
  ],
  ["does not return the snapshot at 8", () => ({ openSnapshot: () => undefined })],
  ["gave 2 of 6 bytes", (store) => reading(store, () => [new Uint8Array(2)])],
  ["gave 7 of 6 bytes", (store) => reading(store, () => [new Uint8Array(7)])],
  ["gave other bytes", (store) => reading(store, () => [new Uint8Array(6)])],
  ["a chunk of the type String", (store) => reading(store, () => ["text"])],
  ["the node failed: bug", () => ({ saveSnapshot: rejects })],
  ["has not ended", () => ({ saveSnapshot: hangs })],
  ["the node failed: bug", () => ({ append: bug })],
  ["append or installSnapshot has not ended", () => ({ append: hangs })],
])("keeps the log of a store after: %s", async (message, mistake) => {
  const member = new LoneMember();
  const store = await member.open();
  const storage = { ...methodsOf(store) };
  const compact = vi.spyOn(store, "compact");
  await member.start({ storage });
  await member.cluster.elect();
  Object.assign(storage, mistake(store));
  await member.write();
  await member.expectWarning(message);
  expect(compact).not.toHaveBeenCalled();
  await member.expectNothingLost();
});

it.each<[string, object]>([
  ["initial returned the type Promise", { initial: hangs }],
  ["storage.installSnapshot must be a function", { installSnapshot: undefined }],
])("does not start if %s", async (message, mistake) => {
  const member = new LoneMember();
  const storage = { ...methodsOf(await member.open()), ...mistake };
  await expect(member.start({ storage })).rejects.toThrow(message);
});

it("does not start if restore swallows an error of the store", async () => {
  const member = new LoneMember();
  await member.start();
  await member.write();
  await member.cluster.stop(1);
  const storage = reading(await member.open(), () => streamOf([Uint8Array.of(1)]));
  const stateMachine = new List();
  stateMachine.restore = (...call) => new List().restore(...call).catch(() => undefined);
  await expect(member.start({ storage, stateMachine })).rejects.toThrow("gave 1 of 6 bytes");
  await member.expectNothingLost();
});
