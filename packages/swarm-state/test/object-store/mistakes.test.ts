import { Readable } from "node:stream";
import { afterEach, expect, onTestFinished, test, vi } from "vitest";
import { z } from "zod";
import { Table } from "../../src/core/table.ts";
import { OBJECT_BYTES_MAX, SNAPSHOT_OBJECTS_MAX } from "../../src/core/limits.ts";
import {
  createLocalLog,
  createObjectStore,
  type ObjectTransaction,
} from "../../src/object-store/index.ts";
import { bytesOf, kinds, localStore } from "./stores.ts";

type Tx = ObjectTransaction<typeof kinds>;

const fail = () => {
  throw new Error("oops");
};
const reject = () => Promise.reject(new Error("oops"));
const hang = () => new Promise<never>(() => undefined);
const validator = (validate: unknown) => ({ "~standard": { validate } });
const schema = z.unknown();

afterEach(() => void vi.useRealTimers());

test.each<[string, unknown]>([
  ["expected { schema }", schema],
  ["follows Standard Schema", { schema: { parse: fail } }],
  ["index is not one of", { schema, index: {} }],
  ["indexes must be an object of functions", { schema, indexes: { name: "name" } }],
  ["unique must be a list of names", { schema, unique: ["name"] }],
  ["migrations must be a list", { schema, migrations: { 1: fail } }],
  ["the schema threw: oops", { schema: validator(fail) }],
  ["the schema threw: oops", { schema: validator(reject) }],
  ["retired must be a list", { schema, retired: "name" }],
  ["toInput must be a function", { schema, toInput: {} }],
  ["must return a value or issues", { schema: validator(() => true) }],
  ["is not JSON data", { schema: schema.transform(() => new Date()) }],
  ["has no value", { schema: schema.transform(() => undefined) }],
  ["the index name threw: oops", { schema, indexes: { name: fail } }],
  ["the index name must be synchronous", { schema, indexes: { name: reject } }],
  ["must return strings", { schema, indexes: { name: () => ({}) } }],
])("a wrong kind is named: %s", async (text, kind) => {
  const use = async () =>
    localStore({ kinds: { a: kind as never } }).update((tx) => tx.put("a", "1", 1 as never));
  await expect(use()).rejects.toThrow(text);
});

test.each<[string, (tx: Tx) => unknown]>([
  ["oops", fail],
  ["must be synchronous", reject],
  ["must be synchronous", hang],
  ["users is not a kind", (tx) => tx.get("users" as never, "a")],
  ["an id must be a string", (tx) => tx.get("user", 1 as never)],
  ["an id has 1 to", (tx) => tx.put("counter", "", 1)],
  ["a key must be", (tx) => tx.countBy("user", "team", undefined as never)],
  ["offset is not an option", (tx) => tx.list("user", { offset: 1 } as never)],
  ["a condition must be", (tx) => tx.put("counter", "n", 1, 5 as never)],
  ["ifVersion is not an option", (tx) => tx.put("counter", "n", 1, { ifVersion: 5 } as never)],
  ["version must be an integer", (tx) => tx.delete("counter", "n", { version: NaN })],
  ["user a does not exist", (tx) => tx.patch("user", "a", {})],
  ["the fields must be a plain object", (tx) => tx.patch("user", "a", [] as never)],
  ["has no fields to patch", (tx) => tx.patch("counter", "before", {} as never)],
  ["is larger than", (tx) => tx.put("user", "a", { email: "a".repeat(OBJECT_BYTES_MAX) })],
])("a wrong transaction changes nothing: %s", async (text, write) => {
  const store = localStore({ kinds });
  const update = store.update((tx) => {
    tx.put("counter", "before", 1);
    return write(tx);
  });
  await expect(update).rejects.toThrow(text);
  expect(store.view().index).toBe(0);
});

test("a transaction cannot start another one, read past itself, or write after its end", async () => {
  const store = localStore({ kinds });
  const { result } = await store.update((tx) => ({ tx, nested: store.update(fail) }));
  await expect(result.nested).rejects.toThrow("inside a transaction");
  expect(() => result.tx.put("counter", "n", 1)).toThrow("has ended");
  await expect(store.update(() => store.view())).rejects.toThrow("inside a transaction");
});

test("a reused value and an index whose answer changes damage nothing", async () => {
  const list = [0];
  const store = localStore({ kinds: { a: { schema, indexes: { any: () => list } } } });
  await store.update((tx) => {
    for (const id of ["1", "2"]) tx.put("a", id, list.fill(Number(id)));
  });
  list.fill(3);
  await store.update((tx) => tx.delete("a", "2"));
  expect(JSON.parse(JSON.stringify(store.view().list("a")))).toMatchObject([{ value: [1] }]);
});

test.each<[string, () => unknown]>([
  ["oops", fail],
  ["oops", reject],
  ["must return a promise", () => undefined],
  ["did not end in time", hang],
])("a wrong log confirms no write and no read: %s", async (text, method) => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  const store = createObjectStore({ kinds });
  store.connect({ submit: method, read: method } as never);
  const calls = Promise.allSettled([store.update((tx) => tx.put("counter", "n", 1)), store.read()]);
  await vi.runAllTimersAsync();
  const message: unknown = expect.stringContaining(text);
  expect(await calls).toMatchObject([
    { reason: { code: "unknown-outcome", message } },
    { reason: { code: "unavailable", message } },
  ]);
});

test.each<[string, unknown]>([
  ["not a value of the type Promise", Promise.resolve()],
  [
    "must resolve to { index, result }",
    { submit: () => Promise.resolve({ index: 1 }), read: fail },
  ],
  ["did not apply it to this store", createLocalLog(createObjectStore({ kinds }))],
])("a log that is wrongly connected is named: %s", async (text, log) => {
  const store = createObjectStore({ kinds });
  await expect(store.read()).rejects.toThrow("call connect() first");
  const use = async () => {
    store.connect(log as never);
    await store.update((tx) => tx.put("counter", "n", 1));
  };
  await expect(use()).rejects.toThrow(text);
});

test("failing listeners and foreign entries are reported, and the store continues", async () => {
  const errors: string[] = [];
  const store = localStore({ kinds, onError: (error) => errors.push(String(error)) });
  store.apply([{ index: 1, data: Buffer.from("hello") }]);
  for (const listener of [fail, reject, hang]) store.subscribe((): unknown => listener());
  await store.update((tx) => tx.put("counter", "n", 1));
  expect(errors).toEqual([
    expect.stringContaining("entry 1 is no transaction"),
    "Error: oops",
    "Error: oops",
  ]);
});

test("a snapshot that is cut, changed or text is refused; one in a reused buffer is read", async () => {
  const source = localStore({ kinds });
  await source.update((tx) => tx.put("counter", "n", 1));
  const bytes = await bytesOf(source);
  const store = localStore({ kinds });
  const wrong = [...bytes.keys()].flatMap((at) => [
    bytes.subarray(0, at),
    bytes.with(at, bytes[at]! ^ 1),
  ]);
  for (const chunk of [...wrong, bytes.toString()]) {
    await expect(store.restore(1, Readable.from([chunk]))).rejects.toMatchObject({
      code: "damaged",
    });
  }
  expect(store.view().count("counter")).toBe(0);
  async function* reusing() {
    const buffer = new Uint8Array(1);
    for (const byte of bytes) yield await Promise.resolve(buffer.fill(byte));
  }
  await store.restore(1, reusing());
  expect(await bytesOf(store)).toEqual(bytes);
});

test("a store refuses new objects before its snapshot has too many to be restored", async () => {
  const store = localStore({ kinds });
  await store.update((tx) => tx.put("counter", "old", 1));
  const count = vi.spyOn(Table.prototype, "count").mockReturnValue(SNAPSHOT_OBJECTS_MAX - 1);
  onTestFinished(() => count.mockRestore());
  await expect(store.update((tx) => tx.put("counter", "new", 1))).rejects.toThrow("is full");
  await store.update((tx) => tx.put("counter", "old", 2));
});
