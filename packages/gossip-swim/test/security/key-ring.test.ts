import { inspect } from "node:util";
import { expect, test } from "vitest";
import { createKeyRing } from "../../src/security/key-ring.ts";
import { ringKeysMax } from "../../src/security/limits.ts";

const a = new Uint8Array(16).fill(1);
const b = new Uint8Array(24).fill(2);
const c = new Uint8Array(32).fill(3);
const text = (key: Uint8Array): string => Buffer.from(key).toString("base64");

test("a new key is added last, and the primary key moves to the front", () => {
  const ring = createKeyRing([a, b]);
  ring.add(c);
  ring.add(b);
  expect(ring.list()).toEqual([a, b, c].map(text));
  ring.use(c);
  expect(ring.list()).toEqual([c, a, b].map(text));
  ring.use(c);
  expect(ring.list()).toEqual([c, a, b].map(text));
});

test("all keys but the primary one can be removed", () => {
  const ring = createKeyRing([a, b, c]);
  expect(() => ring.remove(a)).toThrow(expect.objectContaining({ code: "primary-key" }));
  ring.remove(b);
  ring.remove(b);
  expect(ring.list()).toEqual([a, c].map(text));
});

test("only a key of the ring can be used", () => {
  const ring = createKeyRing([a]);
  expect(() => ring.use(b)).toThrow(expect.objectContaining({ code: "unknown-key" }));
  expect(ring.list()).toEqual([text(a)]);
});

test("keys are also accepted in serf's format", () => {
  const ring = createKeyRing([text(a), `${text(c)}\n`]);
  expect(ring.list()).toEqual([a, c].map(text));
  ring.use(text(c));
  expect(ring.list()).toEqual([c, a].map(text));
});

test.each([new Uint8Array(0), new Uint8Array(17), "", "AAAA", "not base64", `${text(a)}=`, "é"])(
  "%s is refused as a key",
  (key) => {
    expect(() => createKeyRing([key])).toThrow(
      expect.objectContaining({ code: "invalid-argument" }),
    );
  },
);

test("a ring has at least one key and at most its limit", () => {
  expect(() => createKeyRing([])).toThrow(expect.objectContaining({ code: "invalid-argument" }));
  const ring = createKeyRing(
    Array.from({ length: ringKeysMax }, (_, at) => new Uint8Array(16).fill(at)),
  );
  expect(() => ring.add(c)).toThrow(expect.objectContaining({ code: "too-many-keys" }));
  ring.add(new Uint8Array(16));
  expect(ring.keys).toHaveLength(ringKeysMax);
});

test("a ring hides its keys when it is printed, and copies the caller's bytes", () => {
  const bytes = c.slice();
  const ring = createKeyRing([bytes]);
  bytes.fill(0);
  expect(ring.list()).toEqual([text(c)]);
  const printed = inspect(ring.keys, { depth: 9, showHidden: true });
  expect(printed).not.toMatch(/03|3, 3/);
});
