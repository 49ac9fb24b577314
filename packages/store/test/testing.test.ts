import { buffer } from "node:stream/consumers";
import { expect, test } from "vitest";
import { z } from "zod";
import { startTestStore } from "../src/testing.ts";

const kinds = { note: { schema: z.string() } };

test("a test store has the whole interface, and shares nothing with another", async () => {
  await using store = await startTestStore({ kinds });
  await using other = await startTestStore({ kinds });
  await store.update((tx) => tx.put("note", "a", "text"));
  await store.lock("job");
  await store.setMembers(["test"]);

  expect((await store.read()).get("note", "a")?.value).toBe("text");
  expect((await other.read()).count("note")).toBe(0);
  await expect(store.lock("job", { wait: false })).rejects.toMatchObject({ code: "exists" });
  expect(store.members()).toMatchObject([{ name: "test", isVoter: true, isLeader: true }]);
  expect((await buffer(store.raft.backup())).length).toBeGreaterThan(0);
});

test("close ends the locks, the watches and later calls", async () => {
  const store = await startTestStore({ kinds });
  const [lock, watch] = [await store.lock("job"), store.watch()];
  await Promise.all([store.close(), store.close()]);

  expect(await store.closed).toBeUndefined();
  expect(lock.signal.aborted).toBe(true);
  expect(await watch.next()).toMatchObject({ done: true });
  await expect(store.read()).rejects.toMatchObject({ code: "unavailable" });
});
