import { expect, test, vi } from "vitest";
import { createKeyRing } from "../../src/node/index.ts";
import { startSerfMember } from "../../src/serf/index.ts";

const start = (name: string, options: object = {}) =>
  startSerfMember({ name, listen: { host: "127.0.0.1", port: 0 }, ...options });
const key = Buffer.alloc(16);

test.each([
  ["keyRing must be the result of createKeyRing", { keyRing: [key] }],
  ["keyRing must be the result of createKeyRing", { keyRing: key }],
  ["the tag port must be a string, not 80", { tags: { port: 80 } }],
])("the start fails: %s", async (message, options) => {
  await expect(start("a", options)).rejects.toThrow(message);
});

test.each([
  ["an array of keys", key],
  ["an array of keys", key.toString("base64")],
  ["a key must be a Uint8Array", [undefined]],
])("createKeyRing says: %s", (message, keys) => {
  expect(() => createKeyRing(keys as never)).toThrow(message);
});

test("hooks can be methods of a class", async () => {
  class Hooks {
    readonly #allowed = "c";
    mayJoin({ name }: { name: string }): boolean {
      return name === this.#allowed;
    }
  }
  await using a = await start("a", { hooks: new Hooks() });
  await using b = await start("b");
  await using c = await start("c");
  await a.join([b, c].map(({ address }) => `127.0.0.1:${address.port}`));
  expect(a.members().map(({ name }) => name)).toEqual(["a", "c"]);
});

test.each([
  ["must be a Uint8Array, not a promise", () => Promise.resolve(key)],
  ["must be a Uint8Array, not an object", () => ({})],
  ["must have at most", () => new Uint8Array(2000)],
])("a query gets no response: the result of answerQuery %s", async (message, answerQuery) => {
  const onListenerError = vi.fn<(error: unknown) => void>();
  await using a = await start("a", { answerQuery, onListenerError });
  const answers = a.query("q", undefined, { acks: false, signal: AbortSignal.abort() });
  expect((await answers.next()).done).toBe(true);
  expect(String(onListenerError.mock.calls)).toContain(`answerQuery ${message}`);
});

test("buffers of events and responses can be reused", async () => {
  const buffer = Buffer.of(1);
  await using a = await start("a", { answerQuery: () => buffer });
  const seen: unknown[] = [];
  a.subscribe((event) => seen.push(event));
  a.sendEvent("e", buffer);
  seen.push((await a.query("q", undefined, { acks: false }).next()).value);
  buffer.fill(2);
  expect(seen).toMatchObject([{ payload: Uint8Array.of(1) }, { payload: Uint8Array.of(1) }]);
});
