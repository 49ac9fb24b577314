import { expect, test } from "vitest";
import { WireReader } from "../src/codec/reader.ts";
import { readId, wireId } from "../src/codec/wide-ids.ts";
import { bootstrapState, nodeId } from "../src/index.ts";
import { Single } from "./paper/single.ts";

function bug(): never {
  throw new Error("bug");
}

test.each<[string, string, () => unknown]>([
  ["random", "threw Error: bug", bug],
  ["random", "gave undefined", () => undefined],
  ["random", "gave 7", () => 7],
  ["random", "gave [object Promise]", () => Promise.resolve(0)],
  ["trace", "threw Error: bug", bug],
])("after %s %s, no effect of the half step leaves the core", (option, what, mistake) => {
  const message = `${option}: ${what}`;
  expect(() => new Single([1], { [option]: mistake })).toThrow(message);
  let callback = (): unknown => 0;
  const { core } = new Single([1, 2, 3], { [option]: () => callback() });
  callback = mistake;
  expect(() => core.campaign()).toThrow(message);
  callback = () => 0;
  expect(() => core.hasReady()).toThrow(message);
  expect(() => core.ready()).toThrow(message);
});

test.each<unknown>(["text", { 0: 1 }, new ArrayBuffer(1)])("refuses %o as data", (data) => {
  const { core } = new Single([1]).tick(20);
  const before = core.status();
  expect(() => core.propose([data as never])).toThrow("must be a Uint8Array");
  expect(core.status()).toEqual(before);
  const entries = [{ kind: "normal", index: 2, term: 1, data }] as never;
  const initial = { ...bootstrapState([nodeId(1)]), entries };
  expect(() => new Single([1], { initial })).toThrow("entry 2: the data is no Uint8Array");
});

test("refuses wide ids of the wrong type", () => {
  const ids = { toWire: (id: never) => id, fromWire: (wire: never) => wire };
  expect(() => wireId(nodeId(1), ids)).toThrow("must be a bigint");
  expect(() => readId(new WireReader(Uint8Array.of(1)), ids)).toThrow("fromWire gave no node id");
});
