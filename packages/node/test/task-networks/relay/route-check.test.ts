import { once } from "node:events";
import { createServer } from "node:http";
import { createServer as createH2cServer } from "node:http2";
import { type AddressInfo, connect, createServer as createTcpServer, type Server } from "node:net";
import { pipeline } from "node:stream/promises";
import { TaskAccessError } from "@waggle/swarm-state";
import { routeChecksOf, routePagesOf } from "@waggle/swarm-state/internal";
import { describe, expect, onTestFinished, test } from "vitest";
import type { Clock } from "../../../src/base/clock.ts";
import { httpProbe } from "../../../src/system/http-probe.ts";
import { systemClock } from "../../../src/system/clock.ts";
import {
  checkFirstPage,
  requestPage,
  runRouteCheck,
} from "../../../src/task-networks/relay/route-check.ts";

async function listen(server: Server) {
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return { host: "127.0.0.1", port: (server.address() as AddressInfo).port };
}

async function check(server: Server, isH2c = false, clock = systemClock) {
  return runRouteCheck(
    { askTask: httpProbe, clock },
    [{ port: 80, address: await listen(server) }],
    {
      url: "https://shop.test/up?key=1",
      port: 80,
      isH2c,
      routes: [],
    },
  );
}

const failing = (result: string) => ({
  failure: `failing the check of its route: GET /up ${result}`,
});

test.each([false, true])("the request looks like one of the route (h2c: %s)", async (isH2c) => {
  let seen: unknown[] = [];
  const create = (isH2c ? createH2cServer : createServer) as typeof createServer;
  const server = create(({ url, headers }, response) => {
    seen = [url, headers[isH2c ? ":authority" : "host"], headers["x-forwarded-proto"]];
    response.write("an endless body");
  });
  expect(await check(server, isH2c)).toBeUndefined();
  expect(seen).toEqual(["/up?key=1", "shop.test", "https"]);
});

test.each([
  [204, "", undefined],
  [404, "", "got status 404"],
  [500, "", "got status 500"],
  [302, "https://shop.test/200", undefined],
  [302, "/500", "got status 500 at /500"],
  [302, "/up?key=1", "got status 302, too many redirects"],
  [301, "https://other.test/200", "got status 301, a redirect to https://other.test"],
])("status %i with the location %j", async (status, location, result) => {
  const server = createServer(({ url = "" }, response) =>
    response.writeHead(Number(url.slice(1)) || status, { location }).end(),
  );
  expect(await check(server)).toEqual(result && failing(result));
});

test.each([false, true])("a closed connection is no failure yet (h2c: %s)", async (isH2c) => {
  const server = createTcpServer((socket) => socket.destroy());
  expect(await check(server, isH2c)).toBe("waiting for the task to answer GET /up on port 80");
});

test.each([false, true])("a hanging answer is a failure (h2c: %s)", async (isH2c) => {
  const clock: Clock = { ...systemClock, setTimer: (_, fire) => systemClock.setTimer(50, fire) };
  const server = isH2c ? createH2cServer() : createServer();
  expect(await check(server, isH2c, clock)).toEqual(failing("got no answer within 5 s"));
});

test.each([false, true])("a server error is quoted (h2c: %s)", async (isH2c) => {
  const create = (isH2c ? createH2cServer : createServer) as typeof createServer;
  const server = create((_, response) => response.writeHead(500).end("<p>No database</p>"));
  expect(await check(server, isH2c)).toEqual(failing("got status 500 (No database)"));
});

const ROUTES = {
  stats: { host: "shop.test", path: "/stats", "strip-prefix": "true", port: "80", check: "/a/up" },
  login: { host: "shop.test", path: "/stats/login", port: "81" },
  old: { host: "old.test", redirect: "shop.test" },
  tenants: { host: "*.shop.test", port: "81", tls: "false" },
};

test.each([
  ["/stats/home?a=b", "80 https://shop.test /stats /home?a=b"],
  ["/stats", "80 https://shop.test /stats /"],
  ["/stats//home", "80 https://shop.test /stats //home"],
  ["home", "80 https://shop.test /stats /a/home"],
  ["../../stats/home", "80 https://shop.test /stats /home"],
  ["http://shop.test/stats/home", "80 https://shop.test /stats /home"],
  ["https://old.test/stats/home", "80 https://shop.test /stats /home"],
  ["/stats/login", "81 https://shop.test - /stats/login"],
  ["http://ann.shop.test/", "81 http://ann.shop.test - /"],
  ["/statsd", "80 https://shop.test /stats /statsd"],
  ["https://ann.shop.test/", undefined],
  ["https://shop.test:8443/stats/", undefined],
  ["ftp://shop.test/stats/", undefined],
])("a redirect to %s leads to the request %j, with its cookie", async (location, expected) => {
  const seen: string[] = [];
  const serve = async (port: number) => ({
    port,
    address: await listen(
      createServer(({ url, headers }, response) => {
        const { "x-forwarded-proto": scheme, "x-forwarded-prefix": prefix = "-" } = headers;
        seen.push(`${port} ${String(scheme)}://${headers.host} ${String(prefix)} ${url}`);
        const status = headers.cookie === "seen=1" ? 200 : 302;
        response.writeHead(status, { location, "set-cookie": "seen=1; Path=/" }).end();
      }),
    ),
  });
  const labels = Object.fromEntries(
    Object.entries(ROUTES).flatMap(([name, keys]) =>
      Object.entries(keys).map(([key, value]) => [`waggle.route.${name}.${key}`, value]),
    ),
  );
  const why = await runRouteCheck(
    { askTask: httpProbe, clock: systemClock },
    [await serve(80), await serve(81)],
    routeChecksOf({ name: "web", labels })[0]!,
  );
  expect([why === undefined, seen[0], seen[1]]).toEqual([
    expected !== undefined,
    "80 https://shop.test /stats /a/up",
    expected,
  ]);
});

function pageOf(keys: Readonly<Record<string, string>> = {}) {
  const entries = Object.entries({ host: "shop.test", port: "80", ...keys });
  const labels = Object.fromEntries(entries.map(([key, value]) => [`waggle.route.${key}`, value]));
  return [...routePagesOf({ name: "web", labels }).values()][0]!;
}

type Page = ReturnType<typeof pageOf>;

async function askAsNode(server: Server, page: Page, clock = systemClock) {
  const addresses = [{ port: 80, address: await listen(server) }];
  return (await checkFirstPage({ askTask: httpProbe, clock }, addresses, page)) ?? "works";
}

async function askAsLeader(server: Server, page: Page) {
  const address = await listen(server);
  const { signal } = new AbortController();
  return requestPage(
    (_port, request) => {
      const socket = connect(address);
      onTestFinished(() => void socket.destroy());
      const send = (input: AsyncIterable<Uint8Array>) => pipeline(input, socket);
      return httpProbe({ output: socket, send }, { ...request, signal });
    },
    page,
    signal,
  );
}

describe.each([askAsNode, askAsLeader])("the first page of a route, %o", (ask) => {
  const error = (text: string, reason = "server-error-start") => ({
    failure: `answering GET shop.test/ with a server error: status ${text}`,
    reason,
  });

  test.each([
    [200, "", "works"],
    [401, "", "works"],
    [404, "", "works"],
    [302, "/", "works"],
    [302, "https://other.test/500", "works"],
    [302, "/500", error("500 at /500 (Oops)")],
    [500, "", error("500 (Oops)")],
    [503, "", error("503 (Oops)", "unavailable-start")],
  ])("status %i with the location %j", async (status, location, result) => {
    const server = createServer(({ url = "" }, response) =>
      response.writeHead(Number(url.slice(1)) || status, { location }).end("Oops"),
    );
    expect(await ask(server, pageOf())).toEqual(result);
  });

  test("may end its lines with a line feed, and have large headers", async () => {
    const response = `HTTP/1.0 500 No\nSet-Cookie: a=${"b".repeat(30_000)}\n\nOops`;
    const server = createTcpServer((socket) => socket.once("data", () => socket.end(response)));
    expect(await ask(server, pageOf())).toEqual(error("500 (Oops)"));
  });

  test.each([
    [{ path: "/api" }, "https shop.test/api"],
    [{ path: "/api", "strip-prefix": "true", tls: "false" }, "http shop.test/"],
    [{ protocol: "h2c", password: "staff", allow: "192.0.2.1" }, "https shop.test/"],
  ])("is requested as a visitor of %j would", async (keys, expected) => {
    let seen = "";
    const create = ("protocol" in keys ? createH2cServer : createServer) as typeof createServer;
    const server = create(({ url, headers }, response) => {
      seen = `${String(headers["x-forwarded-proto"])} ${String(headers[":authority"] ?? headers.host)}${url}`;
      response.write("an endless body");
    });
    expect(await ask(server, pageOf(keys))).toBe("works");
    expect(seen).toBe(expected);
  });
});

test("a first page that is slow passes, and a closed connection is no server error", async () => {
  const clock: Clock = { ...systemClock, setTimer: (_, fire) => systemClock.setTimer(50, fire) };
  const closing = () => createTcpServer((socket) => socket.destroy());
  expect(await askAsNode(createServer(), pageOf(), clock)).toBe("works");
  expect(await askAsNode(closing(), pageOf())).toMatch(/^waiting for the task/);
  expect(await askAsLeader(closing(), pageOf())).toBe("down");
  expect(await askAsLeader(closing(), pageOf({ protocol: "h2c" }))).toBe("down");
});

test.each([
  ["not-found", "down"],
  ["unavailable", "unknown"],
] as const)("a forwarded port that fails with %s is %s", async (code, result) => {
  const ask = () => Promise.reject(new TaskAccessError(code, "no"));
  expect(await requestPage(ask, pageOf(), new AbortController().signal)).toBe(result);
});
