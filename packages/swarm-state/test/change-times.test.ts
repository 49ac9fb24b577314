import { expect, test } from "vitest";
import { decodeEntry, encodeEntry } from "../src/swarm/store/codec/entry.ts";
import { createSwarmStore } from "../src/swarm/store/create-store.ts";
import { createLocalProposer } from "../src/swarm/store/local-proposer.ts";
import type { ChangeEvent } from "../src/swarm/store/store.ts";
import { idOf, nodeDraft } from "./objects.ts";

function open(nowMs: number) {
  const proposer = createLocalProposer();
  const store = createSwarmStore({ proposer, now: () => nowMs });
  const log: Uint8Array[] = [];
  const events: ChangeEvent[] = [];
  proposer.bind((_index, data) => {
    log.push(data);
    store.apply(store.view().index + 1, data);
  });
  store.subscribe((event) => events.push(event));
  store.startLeading();
  return { store, log, events, times: () => events.map(({ timeUs }) => timeUs) };
}

async function written() {
  const leader = open(50);
  await Promise.all([
    leader.store.update((tx) => {
      tx.create(nodeDraft("n1"));
      tx.create(nodeDraft("n2"));
    }),
    leader.store.update((tx) => tx.update(tx.get("node", idOf("n1"))!)),
    leader.store.update((tx) => tx.delete("node", idOf("n2"))),
  ]);
  return leader;
}

test("every change has its own time, which does not depend on the clock of a follower", async () => {
  const leader = await written();
  const follower = open(9_000);
  for (const [at, data] of leader.log.entries()) follower.store.apply(at + 1, data);
  expect(leader.times()).toEqual([50_002, 50_003, 50_004]);
  expect(follower.times()).toEqual(leader.times());
  expect(follower.events[1]?.changes).toMatchObject([
    { object: { version: 2 }, previous: { version: 1 } },
  ]);
});

test("times keep increasing after a snapshot, also with a leader whose clock is behind", async () => {
  const next = open(10);
  await next.store.restore(3, (await written()).store.snapshot());
  await next.store.update((tx) => tx.create(nodeDraft("n3")));
  expect(next.times()).toEqual([50_004, 50_005]);
});

test("entries of earlier releases get a time from their token", async () => {
  const follower = open(9_000);
  for (const [at, data] of (await written()).log.entries()) {
    follower.store.apply(at + 1, encodeEntry({ ...decodeEntry(data), timeUs: undefined }, 1e6));
  }
  expect(follower.times()).toEqual([50_000, 51_000, 52_000]);
});

test("followers get the user of an entry, and an action has an entry and a time of its own", async () => {
  const leader = open(50);
  const action = { name: "exec", attributes: { task: "web.1" } };
  await leader.store.update((tx) => {
    tx.attribute("ada");
    tx.create(nodeDraft("n1"));
  });
  await leader.store.update((tx) => tx.attribute("ada"));
  await leader.store.update((tx) => tx.attribute("bob", action));
  const follower = open(9_000);
  for (const [at, data] of leader.log.entries()) follower.store.apply(at + 1, data);
  expect(follower.events).toEqual(leader.events);
  expect(follower.events).toMatchObject([
    { user: "ada", timeUs: 50_001 },
    { user: "bob", action, changes: [], timeUs: 50_002 },
  ]);
});
