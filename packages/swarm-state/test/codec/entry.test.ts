import * as fc from "fast-check";
import { expect, test } from "vitest";
import { decodeEntry, encodeEntry } from "../../src/swarm/store/codec/entry.ts";
import { compactChange } from "../../src/swarm/store/codec/logged-change.ts";
import { createSwarmStore } from "../../src/swarm/store/create-store.ts";
import { isStoreError } from "../../src/core/errors.ts";
import { createTables } from "../../src/core/tables.ts";
import { swarmIndexing } from "../../src/swarm/store/tables/tables.ts";
import { encodeUtf8 } from "../../src/helpers/utf8.ts";
import { TRANSACTION_BYTES_MAX } from "../../src/core/limits.ts";
import { createLocalProposer } from "../../src/swarm/store/local-proposer.ts";
import type { Node } from "../../src/swarm/objects/node.ts";
import type { Task } from "../../src/swarm/objects/task.ts";
import type { Change, SwarmStore } from "../../src/swarm/store/store.ts";
import { idOf, nodeDraft, serviceDraft, taskDraft } from "../objects.ts";

const META = { version: -3, createdAtMs: 1, updatedAtMs: 2 };

function encode(token: number, after: number, changes: readonly Change[]): Uint8Array {
  // Without stored objects, each change has its whole object.
  const logged = changes.map((change) => compactChange(change, createTables(swarmIndexing)));
  return encodeEntry({ token, after, changes: logged }, TRANSACTION_BYTES_MAX);
}

function text(json: string): Uint8Array {
  const data = encodeUtf8(json, 1);
  data[0] = 1;
  return data;
}

function empty(): SwarmStore {
  return createSwarmStore({ proposer: createLocalProposer(), now: () => 0 });
}

const node: Node = { ...nodeDraft("n1", "höst"), ...META };
const changes: readonly Change[] = [
  { type: "create", object: node },
  { type: "update", object: { ...serviceDraft("s1", "web"), ...META } },
  { type: "delete", object: { ...taskDraft("t1"), ...META } },
];

test("entries carry objects without version, and only the name of what is deleted", () => {
  const entry = decodeEntry(encode(9, 4, changes));
  expect(entry).toMatchObject({ token: 9, after: 4 });
  expect(entry.changes[0]).toEqual({
    type: "create",
    object: { ...nodeDraft("n1", "höst"), createdAtMs: 1, updatedAtMs: 2 },
  });
  expect(entry.changes[2]).toEqual({ type: "delete", kind: "task", id: idOf("t1") });
  expect(JSON.stringify(entry)).not.toContain('version":-3');
});

test("fields of a later release are kept, in the log and in the state", () => {
  const newer = { ...node, extra: { list: [1, "two"] } };
  const store = empty();
  store.apply(3, encode(1, 0, [{ type: "create", object: newer }]));
  expect(store.view().get("node", node.id)).toEqual({ ...newer, version: 3 });
});

test("an entry that does not decode or does not fit the state is damaged, and nothing of it is applied", () => {
  const store = empty();
  store.apply(1, encode(1, 0, [{ type: "create", object: node }]));
  const other: Node = { ...node, id: idOf("n2") };
  const entries: [string, Uint8Array][] = [
    ["empty", new Uint8Array()],
    ["of another format", encode(2, 1, changes).with(0, 2)],
    ["too large", new Uint8Array(TRANSACTION_BYTES_MAX + 1).fill(1)],
    ["not JSON", text("{")],
    ["no changes", text('{"token":2,"after":1,"changes":[]}')],
    ["tokens that do not grow", encode(1, 1, changes)],
    ["creates what exists", encode(2, 1, [{ type: "create", object: node }])],
    ["updates what does not exist", encode(2, 1, [{ type: "update", object: other }])],
    [
      "good, then bad",
      encode(2, 1, [
        { type: "create", object: other },
        { type: "delete", object: { ...node, id: idOf("n3") } },
      ]),
    ],
    [
      "twice the same",
      encode(2, 1, [
        { type: "create", object: other },
        { type: "create", object: other },
      ]),
    ],
    ...[{ set: { version: "1" } }, { set: { status: {} } }, { set: {}, unset: ["spec"] }].map(
      (fields): [string, Uint8Array] => {
        const change = { type: "change", kind: "node", id: node.id, ...fields };
        return [
          JSON.stringify(fields),
          text(JSON.stringify({ token: 2, after: 1, changes: [change] })),
        ];
      },
    ),
    [
      "an unknown kind",
      text(`{"token":2,"after":1,"changes":[{"type":"create","object":{"kind":"hive"}}]}`),
    ],
  ];
  for (const [name, data] of entries) {
    let error: unknown;
    try {
      store.apply(2, data);
    } catch (thrown) {
      error = thrown;
    }
    expect(isStoreError(error) && error.code, name).toBe("damaged");
    expect([store.view().index, store.view().count("node")], name).toEqual([1, 1]);
  }
  expect(() => store.apply(1, encode(2, 1, changes))).toThrow("in order");
});

test("the log has only what the managers do not have yet", async () => {
  const proposer = createLocalProposer();
  const store = createSwarmStore({ proposer, now: () => 1 });
  const follower = empty();
  const log: { readonly format: number; readonly length: number }[] = [];
  proposer.bind((index, data) => {
    log.push({ format: data[0]!, length: data.length });
    store.apply(index, data);
    follower.apply(index, data);
  });
  store.startLeading();
  await store.update((tx) => tx.create(serviceDraft("s1", "web")));
  const spec = store.view().get("service", idOf("s1"))!.spec.task;
  const runTask = async (name: string): Promise<void> => {
    const draft = taskDraft(name, { service: "s1" });
    await store.update((tx) => tx.create<Task>({ ...draft, spec }));
    await store.update((tx) => {
      const task = tx.get("task", draft.id)!;
      tx.update({ ...task, status: { ...task.status, state: "running" } });
    });
  };
  await runTask("t1");
  const [, created, started] = log;
  const wholeBytes = JSON.stringify(store.view().get("task", idOf("t1"))).length;
  expect(log.map(({ format }) => format)).toEqual([1, 2, 2]);
  expect(created!.length).toBeLessThan(wholeBytes * 0.6);
  expect(started!.length).toBeLessThan(wholeBytes * 0.4);
  const tasks = [...follower.view().list("task")];
  expect(tasks).toEqual([...store.view().list("task")]);
  // Otherwise the specs would take most of the memory.
  expect(tasks[0]!.spec).toBe(follower.view().get("service", idOf("s1"))!.spec.task);
});

test("an entry that was not built on the present state changes only the index", () => {
  const store = empty();
  const seen: number[] = [];
  store.subscribe((event) => seen.push(event.changes.length));
  store.apply(1, encode(5, 4, [{ type: "create", object: node }]));
  store.apply(2, encode(6, 0, [{ type: "create", object: node }]));
  expect(seen).toEqual([0, 1]);
  expect(store.view().get("node", node.id)?.version).toBe(2);
});

test("random and mutated bytes decode to an entry or fail with `damaged`", async () => {
  const data = encode(9, 4, changes);
  const mutated = fc
    .array(fc.tuple(fc.nat(data.length - 1), fc.nat(255)), { minLength: 1, maxLength: 6 })
    .map((edits) => {
      const copy = data.slice();
      for (const [at, byte] of edits) copy[at] = byte;
      return copy;
    });
  const json = fc.json().map((value) => text(value));
  await fc.assert(
    fc.property(fc.oneof(mutated, json, fc.uint8Array()), (bytes) => {
      try {
        decodeEntry(bytes);
      } catch (error) {
        expect(isStoreError(error) && error.code).toBe("damaged");
      }
    }),
    { numRuns: 1_000 },
  );
});
