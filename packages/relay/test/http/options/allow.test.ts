import { expect, test } from "vitest";
import { checkRoute } from "../../../src/check-values.ts";
import { dial, say, target } from "../../support.ts";
import { ask, dialTls, openProxy, PLAIN, saying, SHOP, UPGRADE } from "../support.ts";

const OFFICE = ["192.0.2.0/24", "2001:db8::/32"];

test("only listed clients reach a target, a redirect or the password", async () => {
  const proxy = await openProxy(
    [
      { ...SHOP, allow: OFFICE },
      { ...SHOP, id: "own", path: "/own", allow: ["127.0.0.0/8"] },
      { ...SHOP, id: "both", path: "/both", allow: ["127.0.0.0/8"], htpasswd: "" },
      { ...SHOP, id: "none", path: "/none", allow: [], htpasswd: "" },
      { id: "www", host: "shop.test", path: "/www", redirect: "b.test", allow: OFFICE },
    ],
    await saying("page"),
  );
  const headers = { "x-forwarded-for": "192.0.2.1", "x-real-ip": "192.0.2.1" };
  const statusOf = async (path: string) => (await ask(proxy, "HTTP/2", { path, headers })).status;
  expect(await Promise.all(["/", "/own", "/both", "/none", "/www"].map(statusOf))).toEqual([
    403, 200, 401, 403, 403,
  ]);
  const socket = await dialTls(proxy, "shop.test");
  expect(await say(socket, `GET / HTTP/1.1\r\nHost: shop.test\r\n${UPGRADE}\r\n`)).toContain(
    " 403 ",
  );
});

test.for([
  ["192.0.2.1", 200],
  ["2001:db8::5", 200],
  ["::ffff:192.0.2.1", 200],
  ["198.51.100.1, 192.0.2.1, 10.0.0.2", 200],
  ["192.0.2.1, 198.51.100.1", 403],
  ["198.51.100.1, 10.0.0.2", 403],
  ["unknown, 10.0.0.2", 403],
] as const)("behind trusted proxies, the client in %j gets status %d", async ([hops, status]) => {
  const subnets = ["127.0.0.0/8", "10.0.0.0/8"];
  const proxy = await openProxy(
    [{ ...PLAIN, allow: [...OFFICE, ...subnets] }],
    await saying("page"),
  );
  proxy.apply({ proxies: { subnets } });
  expect((await ask(proxy, "plain", { headers: { "x-forwarded-for": hops } })).status).toBe(status);
});

test.for([
  ["TCP4 192.0.2.1 10.0.0.1 1 80", 200],
  ["TCP4 198.51.100.1 10.0.0.1 1 80", 403],
  ["UNKNOWN", 403],
] as const)("with the PROXY protocol, %s gets status %d", async ([header, status]) => {
  const subnets = ["127.0.0.0/8"];
  const proxy = await openProxy(
    [{ ...PLAIN, allow: [...OFFICE, ...subnets] }],
    await saying("page"),
  );
  proxy.apply({ proxies: { subnets, proxyProtocol: "required" } });
  const request = `PROXY ${header}\r\nGET / HTTP/1.1\r\nHost: shop.test\r\n\r\n`;
  expect(await say(await dial(proxy.http), request)).toContain(` ${status} `);
});

test("a certificate authority reaches its challenge", async () => {
  const proxy = await openProxy([{ ...SHOP, allow: OFFICE }]);
  proxy.apply({ acmeThumbprint: "print" });
  const path = "/.well-known/acme-challenge/token";
  expect((await ask(proxy, "plain", { path })).body).toBe("token.print");
});

test("a held request does not pass a list that was added meanwhile", async () => {
  const route = { ...SHOP, holdMs: 60_000 };
  const proxy = await openProxy([route]);
  const reply = ask(proxy, "HTTP/1.1");
  await expect.poll(() => proxy.forwarder.stats.routes?.[0]?.held).toBe(1);
  const put = [target("new", await saying("page"))];
  proxy.apply({ routes: { put: [{ ...route, allow: OFFICE }] }, targets: { put } });
  expect((await reply).status).toBe(503);
});

test.for([
  { allow: ["10.0.0.0/33"] },
  { allow: ["office.test"] },
  { sticky: true },
  { path: "/api", stripPrefix: "/ap" },
  { responseHeaders: { "Content-Length": "1" } },
  { responseHeaders: { A: "b\r\nC: d" } },
])("a route with %j is invalid", (options) => {
  expect(() => checkRoute({ ...SHOP, ...options } as never)).toThrow(/^route shop: /);
});
