import { expect, test } from "vitest";
import type { Route } from "../../../src/index.ts";
import { dial, say } from "../../support.ts";
import { ask, openProxy, PLAIN, type Reply, serveHttp, SHOP } from "../support.ts";

const YEAR = "public, max-age=31536000";
const LIFETIMES = {
  "Cache-Control": YEAR,
  "CDN-Cache-Control": YEAR,
  "Surrogate-Control": "max-age=60",
  "X-Accel-Expires": "60",
  Expires: "Thu, 31 Dec 2099 23:59:59 GMT",
};

const cachingOf = ({ headers }: Reply) =>
  Object.keys(LIFETIMES).flatMap((name) => headers[name.toLowerCase()] ?? []);

async function openWith(options: Partial<Route>, status = 200, headers = {}) {
  const server = await serveHttp((_request, response) => response.writeHead(status, headers).end());
  return openProxy([{ ...PLAIN, ...options }], server);
}

test.for<[number, Partial<Route>]>([
  [401, { htpasswd: "" }],
  [403, { allow: [] }],
  [404, { host: "other.test" }],
  [500, {}],
  [503, { pool: "empty", holdMs: 0 }],
])("no fixed header lets a cache store status %i", async ([status, options]) => {
  const proxy = await openWith({ ...options, responseHeaders: LIFETIMES }, 500);
  const reply = await ask(proxy, "plain");
  expect([reply.status, ...cachingOf(reply)]).toEqual([status, "no-store"]);
});

test("the refusal of an unreadable request is not stored", async () => {
  const socket = await dial((await openWith({})).http);
  expect(await say(socket, "BAN / HTTP/1.1\r\n\r\n")).toMatch(/ 501 .*Cache-Control: no-store/s);
});

test("without a fixed lifetime, a target decides about its own errors", async () => {
  const responseHeaders = { "X-Frame-Options": "DENY" };
  const proxy = await openWith({ responseHeaders }, 404, { "cache-control": "max-age=5" });
  expect(cachingOf(await ask(proxy, "plain"))).toEqual(["max-age=5"]);
});

test("a redirect route keeps its lifetime, and the redirect to HTTPS is private", async () => {
  const responseHeaders = { "Cache-Control": YEAR };
  const proxy = await openProxy([
    { ...SHOP, pool: undefined, redirect: "b.test", responseHeaders },
  ]);
  expect(cachingOf(await ask(proxy, "HTTP/1.1"))).toEqual([YEAR]);
  expect(cachingOf(await ask(proxy, "plain"))).toEqual(["private"]);
});

test.for([
  [200, "Public, s-maxage=9, max-age=5", "private, max-age=5"],
  [200, 'private="a, b", no-cache="c, public"', 'private, no-cache="c, public"'],
  [200, "no-store", "private, no-store"],
  [200, "", "private"],
  [304, "", "private, no-cache"],
] as const)("with a sticky cookie, status %i with %j gets %j", async ([status, own, sent]) => {
  const headers = { "cache-control": own, "cdn-cache-control": YEAR };
  const proxy = await openWith({ sticky: "cookie" }, status, headers);
  const reply = await ask(proxy, "plain");
  expect(cachingOf(reply)).toEqual([sent]);
  const cookie = reply.headers["set-cookie"]![0]!;
  expect(cachingOf(await ask(proxy, "plain", { headers: { cookie } }))).toEqual([own, YEAR]);
});

test("an allow list lets a cache store only if it lists that cache, not its clients", async () => {
  const proxy = await openWith({ allow: ["127.0.0.0/8"] }, 200, { "cache-control": YEAR });
  expect(cachingOf(await ask(proxy, "plain"))).toEqual([YEAR]);
  proxy.apply({ proxies: { subnets: ["127.0.0.0/8"] } });
  expect(cachingOf(await ask(proxy, "plain"))).toEqual(["private, max-age=31536000"]);
});

test.for([
  ["origin, cookie", "Cookie, origin"],
  ["", undefined],
] as const)("the fixed Vary %j makes %j of a target's Cookie", async ([Vary, sent]) => {
  const proxy = await openWith({ responseHeaders: { Vary } }, 200, { vary: "Cookie" });
  expect((await ask(proxy, "plain")).headers.vary).toBe(sent);
});
