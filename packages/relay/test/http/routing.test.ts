import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { connect } from "node:tls";
import { describe, expect, test } from "vitest";
import type { Route } from "../../src/index.ts";
import { RouteTable } from "../../src/http/routing/route-table.ts";
import { HOST, say, target, temporaryDirectory } from "../support.ts";
import {
  ask,
  askOn,
  certificateOf,
  dialTls,
  openProxy,
  openSession,
  PLAIN,
  saying,
  SHOP,
  VERSIONS,
} from "./support.ts";

describe("the table of routes", () => {
  const tableOf = (...routes: Partial<Route>[]): ((path: string) => string | undefined) => {
    const table = new RouteTable();
    for (const route of routes) table.update(route.path!, { ...SHOP, id: route.path!, ...route });
    return (path) => {
      const found = table.find("shop.test", path);
      return typeof found === "object" ? found.id : found;
    };
  };

  test.for([
    ["/", "/"],
    ["/api", "/api"],
    ["/api/", "/api"],
    ["/apis", "/"],
    ["/%61pi/x", "/api"],
    ["/api/v2/a%2Fb", "/api/v2/"],
    ["/api/v2", "/api/v2/"],
    ["/caf%C3%A9/x", "/café"],
    ["/api/.well-known/a..b/100%", "/api"],
  ])("takes the longest prefix of whole segments for %s", ([path, id]) => {
    const find = tableOf({ path: "/" }, { path: "/api" }, { path: "/api/v2/" }, { path: "/café" });
    expect(find(path!)).toBe(id);
  });

  test.for([
    "//admin",
    "/ADMIN",
    "/admin;a=b/x",
    "/;%2Fx/admin",
    "/admin%2Fx",
    "/%2Fadmin",
    "/%2561dmin",
    "/admin%20",
    "/admin%00",
    String.raw`/\admin`,
    "/./admin",
    "/x/../admin",
    "/x/%2e%2E/admin",
    "/x/..;/admin",
    "/x%2F..%2Fadmin",
    "/admin/../x",
    "/admin/open/../x",
    "//x/admin",
    "///x/admin",
    "//ann@x:80/admin/y",
    "//;x/admin",
    "//x%2Fy/admin",
    String.raw`/\x\admin`,
    String.raw`//x\y/admin`,
    "/%2Fx/admin",
    "/%09/x/admin",
    "/admin%3Fx",
    "/admin%23",
    "/ad%0Amin",
    "/x/.%09./admin",
    "/admin.",
    "/adm%C4%B1n",
    "/%EF%BD%81dmin",
  ])("refuses %s, which a server could read as a path with a password", (path) => {
    const find = tableOf({ path: "/" }, { path: "/admin", htpasswd: "" }, { path: "/admin/open" });
    expect(find(path)).toBe("unclear");
  });

  test("lets other paths pass beside one with a password", () => {
    const find = tableOf(
      { path: "/" },
      { path: "/admin", htpasswd: "" },
      { path: "/Café", htpasswd: "" },
    );
    for (const path of [
      "//x/y",
      "/x/admin",
      "/x//admin",
      "//x/y/admin",
      "/admin.css",
      "/a%3Fb/...",
    ]) {
      expect(find(path), path).toBe("/");
    }
    expect(["a", "%41"].map((part) => find(`/${part.repeat(5_000)}`))).toEqual(["/", "unclear"]);
    expect(["/admin//x/a%23", "/Caf%C3%A9", "/CAF%C3%89"].map(find)).toEqual([
      "/admin",
      "/Café",
      "unclear",
    ]);
  });

  test("uses a wildcard for one label, unless the name has a route of its own", () => {
    const table = new RouteTable();
    table.update("all", { ...SHOP, id: "all", host: "*.shop.test" });
    table.update("api", { ...SHOP, id: "api", host: "api.shop.test", path: "/v1" });
    const idOf = (host: string, path = "/") => (table.find(host, path) as Route | undefined)?.id;
    expect([idOf("a.shop.test"), idOf("api.shop.test", "/v1")]).toEqual(["all", "api"]);
    for (const host of ["shop.test", "a.b.shop.test", ".shop.test", "api.shop.test"]) {
      expect(idOf(host), host).toBeUndefined();
    }
  });

  test("opens a path below one with a password only in its plain form", () => {
    const find = tableOf({ path: "/", htpasswd: "" }, { path: "/open" });
    expect(["/open/x", "/OPEN/x", "//open", "/open%2Fx"].map(find)).toEqual([
      "/open",
      "/",
      "/",
      "/",
    ]);
    expect(find("/open/.%09./secret")).toBe("unclear");
  });

  test("uses the lowest id of routes for the same path, and follows changes", () => {
    const table = new RouteTable();
    for (const id of ["b", "a"]) table.update(id, { ...SHOP, id });
    expect(table.find("shop.test", "/")).toMatchObject({ id: "a" });
    table.update("a", { ...SHOP, id: "a", host: "other.test" });
    expect(table.find("shop.test", "/")).toMatchObject({ id: "b" });
    table.update("b", undefined);
    expect([table.has("shop.test"), table.has("other.test")]).toEqual([false, true]);
  });
});

test.for(VERSIONS)("%s: chooses the pool by host and path", async (version) => {
  const api = { ...SHOP, id: "api", path: "/api", pool: "api" };
  const proxy = await openProxy([SHOP, api], await saying("web"));
  expect(await ask(proxy, version, { path: "/api" })).toMatchObject({ status: 503 });
  proxy.apply({ targets: { put: [target("api", await saying("api"), { pool: "api" })] } });
  expect(await ask(proxy, version, { path: "/api?a=/../" })).toMatchObject({ body: "api" });
  expect(await ask(proxy, version, { host: "SHOP.test." })).toMatchObject({ body: "web" });
  expect(await ask(proxy, version, { path: "/api/../x" })).toMatchObject({ status: 400 });
  proxy.apply({ routes: { remove: ["shop"] } });
  expect(await ask(proxy, version)).toMatchObject({ status: 404 });
});

test("redirects to HTTPS and between names, with the port that the client can reach", async () => {
  const www = { id: "www", host: "www.shop.test", redirect: "shop.test" };
  const away = { id: "away", host: "away.test", redirect: "example.test" };
  const proxy = await openProxy([SHOP, www, away]);
  proxy.apply({ certificates: { put: [certificateOf("www.shop.test")] } });
  const locationOf = async (host: string, version: "plain" | "HTTP/2" = "plain") => {
    const headers = version === "plain" ? {} : { ":authority": `${host}:${proxy.https}` };
    const reply = await ask(proxy, version, { host, headers, path: "//a?b" });
    return `${reply.status} ${reply.headers.location}`;
  };
  const secure = `308 https://shop.test:${proxy.https}//a?b`;
  expect(await locationOf(`shop.test:${proxy.http}`)).toBe(secure);
  expect(await locationOf(`www.shop.test:${proxy.http}`)).toBe(secure);
  expect(await locationOf("www.shop.test", "HTTP/2")).toBe(secure);
  expect(await locationOf("shop.test")).toBe("308 https://shop.test//a?b");
  expect(await locationOf(`away.test:${proxy.http}`)).toBe("308 https://example.test//a?b");
  proxy.apply({ routes: { put: [PLAIN] } });
  expect(await locationOf("www.shop.test", "HTTP/2")).toBe(
    `308 http://shop.test:${proxy.http}//a?b`,
  );
});

test("refuses unknown names, names without a certificate, and a host that is not the name of the handshake", async () => {
  const fresh = { ...SHOP, id: "fresh", host: "fresh.test" };
  const proxy = await openProxy([SHOP, fresh], await saying("web"));
  expect(await ask(proxy, "plain", { host: "unknown.test" })).toMatchObject({ status: 404 });
  expect(await ask(proxy, "plain", { host: "fresh.test" })).toMatchObject({
    status: 503,
    body: "This host name has no certificate for HTTPS yet.\n",
  });
  for (const name of ["unknown.test", "fresh.test", ""]) {
    await expect(dialTls(proxy, name)).rejects.toThrow("handshake failure");
  }
  expect(await askOn(await openSession(proxy), { host: "fresh.test" })).toMatchObject({
    status: 421,
  });
});

test(
  "serves each routed name of a certificate on one connection",
  { tags: ["openssl"] },
  async () => {
    const file = join(temporaryDirectory(), "key");
    const request =
      "req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -subj /CN=shop -addext";
    const names = "subjectAltName=DNS:shop.test,DNS:*.shop.test,DNS:elsewhere.test";
    const chain = execFileSync("openssl", [...request.split(" "), names, "-keyout", file], {
      encoding: "utf8",
      stdio: "pipe",
    });
    const hosts = ["*.shop.test", "new.shop.test", "other.test"];
    const old = { id: "old", host: "*.old.test", redirect: "www.old.test", tls: false };
    const routes = [SHOP, old, ...hosts.map((host) => ({ ...SHOP, id: host, host }))];
    const proxy = await openProxy(routes, await saying("web"));
    proxy.apply({
      certificates: { put: [{ id: "*.shop.test", chain, key: readFileSync(file, "utf8") }] },
    });
    // This name has no certificate of its own yet.
    const session = await openSession(proxy, "new.shop.test");
    const expected = {
      "a.shop.test": 200,
      "shop.test": 200,
      "other.test": 421,
      "elsewhere.test": 421,
    };
    for (const [host, status] of Object.entries(expected)) {
      expect((await askOn(session, { host })).status, host).toBe(status);
    }
    expect((await ask(proxy, "plain", { host: "a.shop.test" })).headers.location).toBe(
      "https://a.shop.test/",
    );
    await expect(dialTls(proxy, "a.b.shop.test")).rejects.toThrow("handshake failure");
    // The wildcard must not redirect its own destination.
    expect((await ask(proxy, "plain", { host: "www.old.test" })).status).toBe(404);
  },
);

test.for(["TLSv1.2", "TLSv1.3"] as const)("serves a resumed session of %s", async (maxVersion) => {
  const { https } = await openProxy([SHOP], await saying("web"));
  const options = { maxVersion, servername: "shop.test", rejectUnauthorized: false };
  const first = connect(https, HOST, options);
  const [session] = (await once(first, "session")) as [Buffer];
  const second = connect(https, HOST, { ...options, session });
  const answer = await say(second, "GET / HTTP/1.1\r\nHost: shop.test\r\n\r\n");
  expect([second.isSessionReused(), answer.split(" ")[1]]).toEqual([true, "200"]);
  for (const socket of [first, second]) socket.destroy();
});

test("presents a new certificate at once, and keeps open connections", async () => {
  const proxy = await openProxy([SHOP], await saying("web"));
  const session = await openSession(proxy);
  proxy.apply({ certificates: { put: [certificateOf("shop.test", "renewed")] } });
  expect((await dialTls(proxy, "shop.test")).getPeerCertificate().subject.CN).toBe("renewed");
  expect(await askOn(session)).toMatchObject({ body: "web" });
});

test("answers http-01 for routed names and valid tokens, before passwords and redirects", async () => {
  const proxy = await openProxy([{ ...SHOP, host: "new.test", path: "/app", htpasswd: "" }]);
  const challenge = (token: string, host = "new.test") =>
    ask(proxy, "plain", { host, path: `/.well-known/acme-challenge/${token}` });
  expect(await challenge("a-_1")).toMatchObject({ status: 404 });
  proxy.apply({ acmeThumbprint: "print" });
  expect(await challenge("a-_1")).toMatchObject({ status: 200, body: "a-_1.print" });
  expect(await challenge("a", "other.test")).toMatchObject({ status: 404 });
  for (const token of ["", "<b>", "a/b", "a.b", "a".repeat(257)]) {
    expect(await challenge(token)).toMatchObject({ status: 404 });
  }
});

test("passes a challenge to the target if the name's certificate is not ordered", async () => {
  const route = { ...SHOP, tls: false, passesChallenges: true };
  const proxy = await openProxy([route], await saying("web"));
  proxy.apply({ acmeThumbprint: "print" });
  const path = "/.well-known/acme-challenge/token";
  expect(await ask(proxy, "plain", { path })).toMatchObject({ status: 200, body: "web" });
});
