import * as packet from "dns-packet";
import { expect, test } from "vitest";
import { decodeQuery, encodeAnswer } from "../../src/dns/message.ts";
import { ResponseCache } from "../../src/dns/response-cache.ts";
import { DNS_CACHED_MAX } from "../../src/limits.ts";

const queryOf = (id: number, name = "tasks.web"): Buffer =>
  packet.encode({ type: "query", id, questions: [{ type: "A", name }] });

function cacheWith(addresses: readonly string[]): ResponseCache {
  const cache = new ResponseCache();
  const response = encodeAnswer(decodeQuery(queryOf(1))!, { kind: "addresses", addresses }, 512);
  cache.put("client", queryOf(1), response);
  return cache;
}

test.for([
  ["10.0.0.1", "10.0.0.2", "10.0.0.3"],
  ["fd00::1", "fd00::2", "fd00::3"],
])("a repeated response has the new id, and begins with the next address: %s", (addresses) => {
  const cache = cacheWith(addresses);
  for (const rotation of [1, 2, 3]) {
    const rotated = [...addresses.slice(rotation), ...addresses.slice(0, rotation)];
    expect(packet.decode(cache.get("client", queryOf(rotation + 7))!)).toMatchObject({
      id: rotation + 7,
      answers: rotated.map((data) => ({ name: "tasks.web", data })),
    });
  }
});

test("other clients, other names and truncated responses are looked up", () => {
  const cache = cacheWith(["10.0.0.1"]);
  expect(cache.get("stranger", queryOf(1))).toBeUndefined();
  expect(cache.get("client", queryOf(1, "web"))).toBeUndefined();
  expect(cache.get("client", Buffer.alloc(1))).toBeUndefined();
  const many = Array.from({ length: 100 }, (_, at) => `10.0.0.${at}`);
  expect(cacheWith(many).get("client", queryOf(1))).toBeUndefined();
});

test("it does not grow beyond its limit", () => {
  const cache = cacheWith(["10.0.0.1"]);
  const response = cache.get("client", queryOf(1))!;
  for (let at = 0; at < DNS_CACHED_MAX; at += 1) cache.put(String(at), queryOf(1), response);
  expect(cache.get("client", queryOf(1))).toBeUndefined();
});
