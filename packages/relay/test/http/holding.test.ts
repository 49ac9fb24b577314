import { once } from "node:events";
import type { ServerResponse } from "node:http";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { Route } from "../../src/index.ts";
import * as limits from "../../src/limits.ts";
import { dial, HOST, say, target } from "../support.ts";
import {
  ask,
  askOn,
  dialTls,
  mirror,
  openProxy,
  openSession,
  openWebSocket,
  PLAIN,
  type Proxy,
  saying,
  serveHttp,
  UPGRADE,
  VERSIONS,
} from "./support.ts";

beforeEach(() => void vi.useFakeTimers({ toFake: ["setInterval", "performance"] }));
afterEach(() => void vi.useRealTimers());

const HOLD_MS = 60_000;
const ROUTE: Route = { ...PLAIN, holdMs: HOLD_MS };

const statsOf = ({ forwarder }: Proxy) => forwarder.stats.routes?.find(({ id }) => id === ROUTE.id);
const untilHeld = (proxy: Proxy, count: number) =>
  expect.poll(() => statsOf(proxy)?.held, { interval: 5 }).toBe(count);

/** A relay whose only target has just left. */
async function openEmptied(): Promise<Proxy> {
  const proxy = await openProxy([ROUTE], await saying("old"));
  vi.advanceTimersByTime(10 * HOLD_MS);
  proxy.apply({ targets: { remove: ["t0"] } });
  return proxy;
}

test.for(VERSIONS)(
  "%s: an upload waits for the next target, and arrives whole",
  async (version) => {
    const proxy = await openEmptied();
    const body = "0123456789".repeat(300_000);
    const reply = ask(proxy, version, { method: "POST", body });
    await untilHeld(proxy, 1);
    vi.advanceTimersByTime(HOLD_MS - 10_000);
    proxy.apply({ targets: { put: [target("t1", await mirror())] } });
    expect(statsOf(proxy)).toMatchObject({ held: 0, holdCounts: { released: 1 } });
    expect((JSON.parse((await reply).body) as { body: string }).body === body).toBe(true);
  },
);

test("a WebSocket waits for the next target", async () => {
  const proxy = await openEmptied();
  const socket = openWebSocket(proxy);
  await untilHeld(proxy, 1);
  proxy.apply({ targets: { put: [target("t1", await mirror())] } });
  expect(await say(await socket, "ping")).toBe("ping");
});

test("the requests of clients that leave are dropped", async () => {
  const proxy = await openEmptied();
  const [plain, upgrade] = [await dial(proxy.http), await dialTls(proxy, "shop.test")];
  plain.write("POST / HTTP/1.1\r\nHost: shop.test\r\nContent-Length: 2\r\n\r\nhi");
  upgrade.write(`GET / HTTP/1.1\r\nHost: shop.test\r\n${UPGRADE}\r\n`);
  const stream = (await openSession(proxy)).request().on("error", () => undefined);
  await untilHeld(proxy, 3);
  for (const client of [plain, upgrade, stream]) client.destroy();
  await untilHeld(proxy, 0);
  expect(statsOf(proxy)).toMatchObject({ open: 0, holdCounts: { abandoned: 3 } });
});

test("after the time of the route, held and new requests get 503 with Retry-After", async () => {
  const proxy = await openEmptied();
  const held = ask(proxy, "plain");
  await untilHeld(proxy, 1);
  vi.advanceTimersByTime(HOLD_MS + 1_000);
  const refused = { status: 503, headers: { "retry-after": "5" } };
  expect([await held, await ask(proxy, "plain")]).toMatchObject([refused, refused]);
  expect(statsOf(proxy)?.holdCounts).toMatchObject({ expired: 1 });
});

test("a route holds requests only while it expects a target", async () => {
  const proxy = await openEmptied();
  const held = ask(proxy, "plain");
  await untilHeld(proxy, 1);
  proxy.apply({ routes: { put: [{ ...ROUTE, holdMs: 0 }] } });
  vi.advanceTimersByTime(1_000);
  expect([(await held).status, (await ask(proxy, "plain")).status]).toEqual([503, 503]);
  vi.advanceTimersByTime(10 * HOLD_MS);
  proxy.apply({ routes: { put: [ROUTE] } });
  const later = ask(proxy, "plain");
  await untilHeld(proxy, 1);
  proxy.apply({ targets: { put: [target("t1", await saying("new"))] } });
  expect((await later).body).toBe("new");
});

test("a held request follows its route to another pool, but not past a new password", async () => {
  const proxy = await openProxy([ROUTE]);
  const other = { ...target("t1", await saying("other")), pool: "other" };
  const moved = ask(proxy, "plain");
  await untilHeld(proxy, 1);
  proxy.apply({ routes: { put: [{ ...ROUTE, pool: "other" }] }, targets: { put: [other] } });
  expect((await moved).body).toBe("other");
  proxy.apply({ routes: { put: [ROUTE] } });
  const stopped = ask(proxy, "plain");
  await untilHeld(proxy, 1);
  proxy.apply({ routes: { put: [{ ...ROUTE, pool: "other", htpasswd: "" }] } });
  vi.advanceTimersByTime(1_000);
  expect((await stopped).status).toBe(503);
});

test("a request to a target that has crashed waits until that returns with the same id", async () => {
  const proxy = await openProxy([ROUTE], { host: HOST, port: 1 });
  const refused = ask(proxy, "plain");
  await untilHeld(proxy, 1);
  vi.advanceTimersByTime(limits.UNREACHABLE_WAIT_MS + 1_000);
  expect((await refused).status).toBe(502);
  const reply = ask(proxy, "plain", { method: "POST", body: "order" });
  await untilHeld(proxy, 1);
  proxy.apply({ targets: { remove: ["t0"] } });
  vi.advanceTimersByTime(HOLD_MS / 2);
  proxy.apply({ targets: { put: [target("t0", await saying("again"))] } });
  expect((await reply).body).toBe("again");
});

test("a new target gets the held requests a few at a time, also if it answers none", async () => {
  const proxy = await openEmptied();
  const session = await openSession(proxy);
  const count = 30;
  const replies = Array.from({ length: count }, () => askOn(session));
  await untilHeld(proxy, count);
  const open: ServerResponse[] = [];
  const slow = await serveHttp((_request, response) => open.push(response));
  proxy.apply({ targets: { put: [target("t1", slow)] } });
  expect(statsOf(proxy)?.held).toBe(count - limits.RELEASED_AT_FIRST);
  await expect.poll(() => open.length).toBe(limits.RELEASED_AT_FIRST);
  open[0]!.flushHeaders();
  await untilHeld(proxy, count - limits.RELEASED_AT_FIRST - 1);
  replies.push(askOn(session));
  await untilHeld(proxy, count - limits.RELEASED_AT_FIRST);
  await expect
    .poll(() => (vi.advanceTimersByTime(1_000), open.length), { interval: 10 })
    .toBe(count + 1);
  for (const response of open) response.end();
  expect(new Set((await Promise.all(replies)).map(({ status }) => status))).toEqual(new Set([200]));
});

test("a target that is slow to accept connections gets no further held requests", async () => {
  const proxy = await openEmptied();
  const session = await openSession(proxy);
  const replies = Array.from({ length: 30 }, () => askOn(session));
  await untilHeld(proxy, 30);
  proxy.apply({ targets: { put: [target("t1", await saying("new"))] } });
  // The connections have begun. They cannot open before the next event-loop iteration.
  await Promise.resolve();
  vi.advanceTimersByTime(5_000);
  expect(statsOf(proxy)?.held).toBe(30 - limits.RELEASED_AT_FIRST);
  expect(new Set((await Promise.all(replies)).map(({ body }) => body))).toEqual(new Set(["new"]));
});

test("uploads beyond a client's share of the memory get 503 at once", async () => {
  const proxy = await openEmptied();
  // Over HTTP/2, an upload also fills its window.
  const share =
    limits.HELD_BYTES_MAX / 2 / (limits.HELD_REQUEST_BYTES + 2 * limits.BUFFER_BYTES_MAX);
  const upload = async () => {
    const session = await openSession(proxy);
    return Array.from({ length: limits.STREAMS_MAX }, () =>
      session.request({ ":method": "POST" }).on("error", () => undefined),
    );
  };
  const streams = [...(await upload()), ...(await upload()), ...(await upload())];
  const [headers] = (await once(streams.at(-1)!, "response")) as [object];
  expect(headers).toMatchObject({ ":status": 503, "retry-after": "5" });
  await untilHeld(proxy, Math.ceil(share));
  expect(statsOf(proxy)?.holdCounts?.refused).toBe(streams.length - Math.ceil(share));
  for (const stream of streams) stream.destroy();
  await untilHeld(proxy, 0);
  await upload();
  await untilHeld(proxy, limits.STREAMS_MAX);
});
