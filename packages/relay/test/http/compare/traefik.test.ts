import { readFileSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";
import { expect, test } from "vitest";
import type { Address, Route } from "../../../src/index.ts";
import { ask, type Asked, decoded, openProxy, type Ports, serveHttp, SHOP } from "../support.ts";
import { openTraefik } from "./other-proxies.ts";

const PAGE = new URL("../../../../../docs/reference/PROXY-DIFFERENCES.md", import.meta.url);
const FIXED = { "Strict-Transport-Security": "max-age=1", "X-Powered-By": "", "X-Own": "fixed" };
const OFFICE = ["192.0.2.0/24"];

/** By the first segment of the path: the options of a route, and Traefik's equal middleware. */
const OPTIONS: Record<string, [Partial<Route>, object?]> = {
  cookie: [{ sticky: "cookie" }],
  address: [{ sticky: "address" }],
  strip: [{ stripPrefix: "/strip" }, { stripPrefix: { prefixes: ["/strip"] } }],
  gzip: [{ compress: true }, { compress: {} }],
  allow: [
    { allow: OFFICE },
    { ipAllowList: { sourceRange: OFFICE, ipStrategy: { excludedIPs: ["10.0.0.0/8"] } } },
  ],
  headers: [{ responseHeaders: FIXED }, { headers: { customResponseHeaders: FIXED } }],
};

/** The query names the status, the size and the headers of the response. */
function serveTask(name: string): Promise<Address> {
  return serveHttp(({ url = "", headers }, response) => {
    const {
      status = 200,
      size = 2_000,
      ...own
    } = Object.fromEntries(new URLSearchParams(url.split("?")[1]));
    const seen = { "x-url": url, "x-prefix": headers["x-forwarded-prefix"] ?? "", "x-task": name };
    response.writeHead(Number(status), {
      "content-type": "text/html",
      "content-length": size,
      ...seen,
      ...own,
    });
    response.end("a".repeat(Number(size)));
  });
}

type Probe = (proxy: Ports) => Promise<unknown>;

/** Observes the status, the body's size and these headers. */
const probe =
  (asked: Asked, ...names: string[]): Probe =>
  async (proxy) => {
    const reply = await ask(proxy, "HTTP/1.1", asked);
    const size = reply.status < 300 && asked.method !== "HEAD" && decoded(reply).length;
    return [reply.status, size, ...names.map((name) => reply.headers[name])];
  };
const stripped = (path: string): Probe => probe({ path }, "x-url", "x-prefix");
const compressed = (query: string, accepted = "gzip", header = "content-encoding"): Probe =>
  probe({ path: `/gzip?${query}`, headers: { "accept-encoding": accepted } }, header);
const from = (hops: string): Probe =>
  probe({ path: "/allow", headers: { "x-forwarded-for": hops } });
const fixed = (query: string): Probe =>
  probe({ path: `/headers?${query}` }, ...Object.keys(FIXED).map((name) => name.toLowerCase()));

/** Observes how many tasks a client meets that keeps its cookie, and how often that is set. */
const visits =
  (path: string, first = ""): Probe =>
  async (proxy) => {
    const [tasks, cookies] = [new Set<unknown>(), [first]];
    for (let visit = 0; visit < 6; visit++) {
      const cookie = cookies.at(-1)!;
      const { headers } = await ask(proxy, "HTTP/1.1", { path, headers: { cookie } });
      tasks.add(headers["x-task"]);
      cookies.push(...(headers["set-cookie"] ?? []).map((text) => text.split(";")[0]!));
    }
    return [tasks.size, cookies.length - 1];
  };

const PROBES: Record<string, Probe> = {
  "a client with cookies": visits("/cookie"),
  "an unrelated cookie": visits("/cookie", "a=b"),
  "a client without cookies": visits("/address"),
  "the attributes of the cookie": async (proxy) =>
    (await ask(proxy, "HTTP/1.1", { path: "/cookie" })).headers["set-cookie"]?.[0]
      ?.split("; ")
      .slice(1),
  "the prefix alone": stripped("/strip"),
  "the prefix and a query": stripped("/strip?a=/b"),
  "a path below the prefix": stripped("/strip/strip/a%20b/?c=d"),
  "an escaped prefix": stripped("/%73trip/a"),
  "a longer first segment": stripped("/stripped"),
  "two slashes after the prefix": stripped("/strip//a"),
  "a prefix from a proxy": probe(
    { path: "/strip/a", headers: { "x-forwarded-prefix": "/b" } },
    "x-prefix",
  ),
  "a page": compressed(""),
  "a large page": compressed("size=300000"),
  "a short page": compressed("size=1000"),
  "an error page": compressed("status=500"),
  JSON: compressed("content-type=application/json"),
  "an encoded body": compressed("content-encoding=br"),
  "an image": compressed("content-type=image/png"),
  "an event stream": compressed("content-type=text/event-stream"),
  "no-transform": compressed("cache-control=no-transform"),
  "a range": compressed("status=206&content-range=bytes+0-1999/3000"),
  "a browser": compressed("", "gzip, deflate, br, zstd"),
  "a client without gzip": compressed("", "br"),
  "a client that refuses gzip": compressed("", "gzip;q=0"),
  "a client without compression": compressed("", "identity"),
  Vary: compressed("", "gzip", "vary"),
  "a strong ETag": compressed("etag=%22a%22", "gzip", "etag"),
  "a listed client": from("192.0.2.1"),
  "a listed client behind two proxies": from("192.0.2.1, 10.0.0.1"),
  "another client": from("198.51.100.1"),
  "another client that names a listed one": from("192.0.2.1, 198.51.100.1"),
  "the proxy itself": probe({ path: "/allow" }),
  "a response without the headers": fixed(""),
  "a response with other values": fixed("x-own=task&x-powered-by=task"),
  "an error": fixed("status=500"),
};

test(
  "the options of routes act as Traefik's do, or the manual explains it",
  { tags: ["traefik"] },
  async () => {
    const tasks = await Promise.all(["a", "b"].map(serveTask));
    const all = Object.entries(OPTIONS);
    const relay = await openProxy(
      all.map(([id, [options]]) => ({ ...SHOP, id, path: `/${id}`, ...options })),
      ...tasks,
    );
    relay.apply({ proxies: { subnets: ["127.0.0.0/8", "10.0.0.0/8"] } });
    const servers = tasks.map(({ host, port }) => ({ url: `http://${host}:${port}` }));
    const traefik = await openTraefik({
      routers: Object.fromEntries(
        all.map(([id, [, middleware]]) => [
          id,
          {
            rule: `PathPrefix(\`/${id}\`)`,
            ...(middleware ? { service: "web", middlewares: [id] } : { service: id }),
          },
        ]),
      ),
      middlewares: Object.fromEntries(
        all.flatMap(([id, [, middleware]]) => (middleware ? [[id, middleware]] : [])),
      ),
      services: {
        web: { loadBalancer: { servers } },
        cookie: { loadBalancer: { servers, sticky: { cookie: { name: "sticky" } } } },
        address: { loadBalancer: { servers, strategy: "hrw" } },
      },
    });
    await expect
      .poll(async () => (await ask(traefik, "HTTP/1.1", { path: "/gzip" })).status)
      .toBe(200);
    const differences = new Map<string, unknown>();
    for (const [name, run] of Object.entries(PROBES)) {
      const [own, ofTraefik] = [await run(relay), await run(traefik)];
      if (!isDeepStrictEqual(own, ofTraefik)) differences.set(name, { own, ofTraefik });
    }
    const [, text = ""] =
      /<!-- probes of Traefik\n(.*?)\n-->/s.exec(readFileSync(PAGE, "utf8")) ?? [];
    const explained = text.split(/\n|; /);
    expect([...differences].filter(([name]) => !explained.includes(name))).toEqual([]);
    expect(explained.filter((name) => !differences.has(name))).toEqual([]);
  },
);
