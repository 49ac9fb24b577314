import { once } from "node:events";
import type { ServerResponse } from "node:http";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import * as limits from "../../src/limits.ts";
import { dial, say, serve, target } from "../support.ts";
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
  restOf,
  saying,
  serveH2c,
  serveHttp,
  SHOP,
  signal,
  VERSIONS,
} from "./support.ts";

beforeEach(() => void vi.useFakeTimers({ toFake: ["setInterval", "performance"] }));
afterEach(() => void vi.useRealTimers());

const GET = "GET / HTTP/1.1\r\nHost: shop.test\r\n";

/** Lets the relay's time pass, and a little more. */
function exceed(ms: number): void {
  vi.advanceTimersByTime(ms + 2_000);
}

/** Resolves when the relay has read what was sent before. */
async function settle(proxy: Proxy): Promise<void> {
  await ask(proxy, "plain", { host: "unknown.test" });
}

test("closes a connection without a whole head, also after a first request", async () => {
  const proxy = await openProxy([PLAIN], await saying("web"));
  const [silent, slow, later, idle] = [
    await dial(proxy.http),
    await dialTls(proxy, "shop.test"),
    await dial(proxy.http),
    await dial(proxy.http),
  ];
  for (const socket of [later, idle]) await say(socket, `${GET}\r\n`);
  for (const socket of [slow, later]) socket.write(GET);
  await settle(proxy);
  exceed(limits.HEAD_TIMEOUT_MS);
  expect(await Promise.all([silent, slow, later].map(restOf))).toEqual(["", "", ""]);
  expect(await say(idle, `${GET}\r\n`)).toContain("web");
  exceed(limits.CLIENT_IDLE_MS);
  expect(await restOf(idle)).toBe("");
});

test("asks an idle HTTP/2 client to leave", async () => {
  const proxy = await openProxy([SHOP], await saying("web"));
  const session = await openSession(proxy);
  await askOn(session);
  await settle(proxy);
  exceed(limits.CLIENT_IDLE_MS);
  expect((await once(session, "goaway"))[0]).toBe(0);
});

test("refuses a body that arrives too slowly, and then closes the connection", async () => {
  const [started, start] = signal<unknown>();
  const proxy = await openProxy([PLAIN], await serveHttp(start));
  const socket = await dial(proxy.http);
  socket.write(`${GET}Content-Length: 100000\r\n\r\n`);
  await started;
  const sendSlowly = async (bytes: number): Promise<void> => {
    for (let step = 0; step < 3; step++) {
      socket.write("x".repeat(bytes));
      await settle(proxy);
      vi.advanceTimersByTime(limits.BODY_TIMEOUT_MS / 2);
    }
  };
  await sendSlowly(limits.BODY_BYTES_MIN);
  expect(proxy.forwarder.stats.routes).toContainEqual(
    expect.objectContaining({ id: "shop", statusCounts: [0, 0, 0, 0, 0] }),
  );
  await sendSlowly(1);
  expect(await restOf(socket)).toMatch(/^HTTP\/1.1 408 /);
});

test.for(VERSIONS)("%s: answers 504 if the target does not", async (version) => {
  const [started, start] = signal<unknown>();
  const reply = ask(await openProxy([SHOP], await serveHttp(start)), version);
  await started;
  exceed(limits.TARGET_TIMEOUT_MS);
  expect(await reply).toMatchObject({ status: 504 });
});

test("repeats only an idempotent request whose target has left its pool and stays silent", async () => {
  const held = new Map<string | undefined, ServerResponse>();
  const old = await serveHttp(({ method }, response) => held.set(method, response));
  const proxy = await openProxy([PLAIN], old);
  const [get, post] = [ask(proxy, "plain"), ask(proxy, "plain", { method: "POST" })];
  await expect.poll(() => held.size).toBe(2);
  exceed(limits.LEFT_TARGET_TIMEOUT_MS);
  proxy.apply({ targets: { remove: ["t0"] } });
  // Without another target, it waits.
  exceed(limits.LEFT_TARGET_TIMEOUT_MS);
  proxy.apply({ targets: { put: [target("new", await saying("new"))] } });
  exceed(0);
  expect(await get).toMatchObject({ body: "new" });
  held.get("POST")!.end("old");
  expect(await post).toMatchObject({ body: "old" });
});

test.for(VERSIONS)("%s: aborts an answer that the client does not take", async (version) => {
  const [started, start] = signal<ServerResponse>();
  const proxy = await openProxy([SHOP], await serveHttp((_request, response) => start(response)));
  if (version === "HTTP/2") (await openSession(proxy)).request().on("error", () => undefined);
  else (await dialTls(proxy, "shop.test")).write(`${GET}\r\n`);
  const response = await started;
  response.write(Buffer.alloc(50_000_000));
  await expect.poll(() => (exceed(limits.READER_TIMEOUT_MS), response.closed)).toBe(true);
});

test("one client gets only half of the places for slow readers", async () => {
  const proxy = await openProxy([SHOP]);
  const share = limits.SLOW_READERS_MAX / 2;
  for (let opened = 0; opened <= share; opened += limits.STREAMS_MAX) {
    const session = await openSession(proxy);
    await new Promise((resolve) => session.settings({ initialWindowSize: 0 }, resolve));
    const streams = Array.from({ length: limits.STREAMS_MAX }, () => session.request());
    await Promise.all(
      streams.map((each) =>
        once(
          each.on("error", () => undefined),
          "response",
        ),
      ),
    );
  }
  await expect
    .poll(() => (vi.advanceTimersByTime(1_000), proxy.forwarder.stats.routes))
    .toMatchObject([{ open: share }]);
});

test("stops an HTTP/2 client that keeps sending after its answer", async () => {
  const proxy = await openProxy([SHOP], await serve(() => undefined));
  const stream = (await openSession(proxy)).request({ ":method": "POST", ":path": "/.." });
  await once(stream.resume(), "end");
  await expect.poll(() => (exceed(limits.LINGER_MS), stream.closed)).toBe(true);
  expect(stream.rstCode).toBe(0);
});

test.for(VERSIONS)(
  "%s: a request waits a short time for the replacement of the last target",
  async (version) => {
    const proxy = await openProxy([SHOP], await saying("old"));
    const open = () => proxy.forwarder.stats.routes?.find(({ id }) => id === SHOP.id)?.open;
    proxy.apply({ targets: { remove: ["t0"] } });
    const first = ask(proxy, version, { method: "POST", body: "order" });
    await expect.poll(open).toBe(1);
    proxy.apply({ targets: { put: [target("t1", await mirror())] } });
    exceed(0);
    expect(JSON.parse((await first).body)).toMatchObject({ body: "order" });

    proxy.apply({ targets: { remove: ["t1"] } });
    await expect.poll(open).toBe(0);
    const second = ask(proxy, version);
    await expect.poll(open).toBe(1);
    exceed(limits.REPLACEMENT_WAIT_MS);
    expect([(await second).status, (await ask(proxy, version)).status]).toEqual([503, 503]);
  },
);

test("WebSockets and gRPC streams have no deadline", async () => {
  const [started, start] = signal<() => void>();
  const grpc = await serveH2c((stream) => start(() => stream.end("late")));
  const route = { ...SHOP, id: "grpc", path: "/grpc", pool: "grpc", protocol: "h2c" } as const;
  const proxy = await openProxy([SHOP, route], await saying("web"));
  proxy.apply({
    targets: { put: [{ id: "grpc", protocol: "tcp", pool: "grpc", ready: true, address: grpc }] },
  });
  const socket = await openWebSocket(proxy);
  const call = { ":method": "POST", ":path": "/grpc", "content-type": "application/grpc" };
  const stream = (await openSession(proxy)).request(call).on("error", () => undefined);
  const answer = await started;
  exceed(2 * limits.TARGET_TIMEOUT_MS);
  answer();
  expect(String(await once(stream, "data"))).toBe("late");
  expect(await say(socket, "ping")).toBe("ping");
});
