// What users pass to the swarm's store. The store for own objects has its own file.
import { Readable } from "node:stream";
import { expect, test } from "vitest";
import { createServer } from "../src/calls.ts";
import { createLocalProposer, createSwarmStore, type SwarmStoreOptions } from "../src/index.ts";
import { nodeDraft } from "./objects.ts";

const reject = () => Promise.reject(new Error("oops"));

function leading(options: Partial<SwarmStoreOptions> = {}) {
  const proposer = createLocalProposer();
  const store = createSwarmStore({ proposer, now: Date.now, ...options });
  proposer.bind((index, data) => store.apply(index, data));
  store.startLeading();
  return { store, write: () => store.update((tx) => tx.create(nodeDraft("n1", "one"))) };
}

test.each<[string, object]>([
  ["now() must return milliseconds, not undefined", { now: () => undefined }],
  ["propose() must resolve to an index", { proposer: { propose: () => Promise.resolve() } }],
  ["could not say whether", { proposer: { propose: reject } }],
])("a wrong option confirms no write: %s", async (text, options) => {
  await expect(leading(options).write()).rejects.toThrow(text);
});

test("wrong entries, chunks and functions are named, and change nothing", async () => {
  const errors: unknown[] = [];
  const { store, write } = leading({ onListenerError: (error) => errors.push(error) });
  store.subscribe((): unknown => reject());
  await write();
  expect(errors).toEqual([new Error("oops")]);
  expect(() => store.apply(1, new Uint8Array(1))).toThrow("got 1 after 1");
  expect(() => store.apply(2, "text" as never)).toThrow("not a Uint8Array");
  await expect(store.restore(2, Readable.from(["text"]))).rejects.toThrow("not a Uint8Array");
  expect(() => store.fork({ now: Date.now }).update(reject)).toThrow("must be synchronous");
  expect(store.view().count("node")).toBe(1);
});

test("a request does not pass an async check", async () => {
  class Refused extends Error {
    constructor(code: string, message: string) {
      super(`${code}: ${message}`);
    }
  }
  const request = { check: reject as () => void, read: () => 0 };
  const serve = createServer({ get: { request } }, { get: () => "secret" }, Refused);
  await expect(serve("get", 1)).rejects.toThrow("check() must be synchronous");
});
