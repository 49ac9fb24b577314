import { expect, test } from "vitest";
import { createNonceSource } from "../../src/security/nonce.ts";

const take = (next: () => Uint8Array, count: number): string[] =>
  Array.from({ length: count }, () => Buffer.from(next()).toString("hex"));

test("nonces of one source have a random prefix and a counter", () => {
  const nonces = take(createNonceSource(), 300);
  expect(new Set(nonces.map((nonce) => nonce.slice(0, 16))).size).toBe(1);
  expect(nonces.map((nonce) => parseInt(nonce.slice(16), 16))).toEqual([...nonces.keys()]);
});

test("a new prefix is drawn before the counter wraps", () => {
  const nonces = take(createNonceSource(3), 9);
  expect(new Set(nonces).size).toBe(9);
  expect(new Set(nonces.map((nonce) => nonce.slice(0, 16))).size).toBe(3);
});

test("two sources have different prefixes", () => {
  const [a] = take(createNonceSource(), 1);
  const [b] = take(createNonceSource(), 1);
  expect(a!.slice(0, 16)).not.toBe(b!.slice(0, 16));
});
