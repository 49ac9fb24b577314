import { expect, test } from "vitest";
import { z } from "zod";
import { hashPlain } from "../src/core/hash-plain.ts";
import { createLocalProposer, createSwarmStore } from "../src/index.ts";
import { createObjectStore, defineKind } from "../src/object-store/index.ts";
import { kinds, LazyLog, localStore } from "./object-store/stores.ts";
import { idOf, serviceDraft, taskDraft } from "./objects.ts";

const clock = { now: () => 1_000, setTimer: () => () => undefined };
const LONG = "ü€x🐝".repeat(5_000);

test("the hash ignores what JSON does not keep, and the order of keys", () => {
  expect(hashPlain({ a: -0, b: undefined, "": { x: 1, y: LONG } })).toBe(
    hashPlain({ "": { y: LONG, x: 1 }, a: 0 }),
  );
});

test("similar values have different hashes", () => {
  const leaves = [
    null,
    true,
    false,
    0,
    1,
    2,
    -1,
    0.5,
    2 ** 40,
    "",
    "\0",
    "a",
    "b",
    "ab",
    "ba",
    [],
    {},
  ];
  const values = [
    ...leaves,
    ...leaves.flatMap((a) => [[a], { a }, { b: a }]),
    ...leaves.flatMap((a) => leaves.flatMap((b) => [[a, b], { a, b }, { a: { a }, b: { a: b } }])),
    ...[0, 2, 5, 8_191, 8_192, 24_999].map((at) => `${LONG.slice(0, at)}!${LONG.slice(at + 1)}`),
    LONG,
  ];
  expect(new Set(values.map(hashPlain)).size).toBe(values.length);
});

test("the hash of a scheme never changes, because releases compare it", async () => {
  const store = localStore({ kinds: { any: defineKind({ schema: z.unknown() }) }, clock });
  await store.update((tx) => tx.put("any", "a", [null, true, false, 1.5, "odd", { LONG }]));
  expect(store.stateHash()).toMatchInlineSnapshot(`
    {
      "hash": "34e163ca",
      "scheme": "waggle-objects/1",
    }
  `);
});

test("the hash covers values, and forgets replaced and deleted ones", async () => {
  const stores = [localStore({ kinds, clock }), localStore({ kinds, clock })] as const;
  const empty = stores[0].stateHash();
  for (const [n, store] of stores.entries()) await store.update((tx) => tx.put("counter", "a", n));
  expect(stores[0].stateHash()).not.toEqual(stores[1].stateHash());
  for (const store of stores) await store.update((tx) => tx.put("counter", "a", 7));
  expect(stores[0].stateHash()).toEqual(stores[1].stateHash());
  await stores[0].update((tx) => tx.delete("counter", "a"));
  expect(stores[0].stateHash()).toEqual(empty);
});

test("members with other kinds and migrations agree, also after a restore", async () => {
  const log = new LazyLog();
  const later = { counter: defineKind({ schema: z.string(), migrations: [String] }) };
  const [writer, reader] = [log.member(kinds), log.member(later)];
  await writer.update((tx) => tx.put("counter", "a", 1));
  await writer.update((tx) => tx.put("user", "b", { email: "b" }));
  expect((await reader.read()).get("counter", "a")?.value).toBe("1");
  const { index } = await writer.read();
  const restored = createObjectStore({ kinds: later });
  await restored.restore(index, reader.snapshot());
  for (const store of [reader, restored]) expect(store.stateHash()).toEqual(writer.stateHash());
});

test("a swarm's leader, a follower and a restored manager agree after each entry", async () => {
  const proposer = createLocalProposer();
  const create = () => createSwarmStore({ proposer, now: clock.now });
  const [leader, follower, restored] = [create(), create(), create()];
  proposer.bind((index, data) => {
    for (const store of [leader, follower]) store.apply(index, data);
  });
  leader.startLeading();
  const writes: Parameters<typeof leader.update>[0][] = [
    (tx) => tx.create(serviceDraft("s1", "web")),
    (tx) => tx.create({ ...taskDraft("t1"), spec: tx.get("service", idOf("s1"))!.spec.task }),
    (tx) => tx.update({ ...tx.get("task", idOf("t1"))!, startAfterMs: 5 }),
    (tx) => tx.update({ ...tx.get("task", idOf("t1"))!, startAfterMs: undefined }),
    (tx) => tx.delete("service", idOf("s1")),
  ];
  for (const write of writes) {
    await leader.update(write);
    expect(restored.stateHash()).not.toEqual(leader.stateHash());
    await restored.restore(leader.view().index, leader.snapshot());
    for (const store of [follower, restored]) expect(store.stateHash()).toEqual(leader.stateHash());
  }
});
