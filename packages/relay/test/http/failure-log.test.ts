import { afterEach, expect, test, vi } from "vitest";
import { type Failure, FailureLog } from "../../src/http/failure-log.ts";
import type { Address } from "../../src/index.ts";
import * as limits from "../../src/limits.ts";
import { credentialsOf, HOST, openRelay, openRoute, refusing, serve, target } from "../support.ts";
import {
  ask,
  LISTENERS,
  openProxy,
  PLAIN,
  replying,
  serveH2c,
  serveHttp,
  SHOP,
  signal,
} from "./support.ts";

afterEach(() => void vi.useRealTimers());

const resetting = (): Promise<Address> =>
  serve((socket) => socket.once("data", () => socket.resetAndDestroy()));
const destroying = (): Promise<Address> =>
  serveH2c((stream) => stream.destroy(new Error("failed")));

test.for([
  [502, "connect ECONNREFUSED", refusing, {}],
  [502, "connect ECONNREFUSED", refusing, { holdMs: 1 }],
  [502, "was reset", resetting, {}],
  [502, "closed the connection", () => replying(""), {}],
  [502, "the status line is invalid", () => replying("SSH-2.0\r\n"), {}],
  [502, "the name of a field", () => replying("HTTP/1.1 200 OK\r\nA b: c\r\n\r\n"), {}],
  [502, "NGHTTP2_INTERNAL_ERROR", destroying, { protocol: "h2c" }],
  [
    "aborted",
    "closed the connection",
    () => replying("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n"),
    {},
  ],
] as const)("logs %s with the cause %j", async ([status, cause, open, route]) => {
  const proxy = await openProxy([{ ...PLAIN, ...route }], await open());
  await ask(proxy, "plain", { path: "/a?token=secret" }).catch(() => undefined);
  expect(proxy.forwarder.failures.take().failures).toEqual([
    {
      at: expect.stringMatching(/^20.*Z$/) as string,
      status,
      cause: expect.stringContaining(cause) as string,
      route: "shop",
      target: "t0",
      method: "GET",
      path: "/a",
      client: expect.stringMatching(/^127\./) as string,
    },
  ]);
});

test("logs the relay's own 503 and 504, but no refusal of a client and no status of a target", async () => {
  vi.useFakeTimers({ toFake: ["setInterval"] });
  const [started, start] = signal();
  const server = await serveHttp(({ url }, response) =>
    url === "/slow" ? start() : response.writeHead(502).end(),
  );
  const empty = { ...PLAIN, id: "empty", host: "empty.test", pool: "empty" };
  const proxy = await openProxy([PLAIN, empty, { ...SHOP, id: "new", host: "new.test" }], server);
  for (const host of ["shop.test", "unknown.test", "empty.test", "new.test"]) {
    await ask(proxy, "plain", { host });
  }
  const slow = ask(proxy, "plain", { path: "/slow" });
  await started;
  vi.advanceTimersByTime(limits.TARGET_TIMEOUT_MS + 2_000);
  await slow;
  expect(proxy.forwarder.failures.take().failures).toMatchObject([
    { status: 503, route: "empty", cause: "This route has no server that is ready." },
    { status: 503, route: "new", cause: "This host name has no certificate for HTTPS yet." },
    { status: 504, route: "shop", target: "t0", path: "/slow" },
  ]);
});

test("counts a flood, leaves room for other causes, and logs again later", () => {
  vi.useFakeTimers({ toFake: ["performance"] });
  const [worker, primary] = [new FailureLog(), new FailureLog()];
  const failure = { status: 502, route: "shop", cause: "flood", path: "/" } as Failure;
  for (const log of [worker, primary]) for (let count = 0; count < 1_000; count++) log.add(failure);
  worker.add({ ...failure, cause: "other" });
  primary.merge(worker.take());
  const { failures, leftOut } = primary.take();
  const share = limits.FAILURE_LINES_MAX / 2;
  expect([failures.length, failures.at(-1)?.cause]).toEqual([share + 1, "other"]);
  expect(leftOut).toEqual({ 502: 2_000 - share });
  vi.advanceTimersByTime(limits.FAILURE_LINES_MS);
  expect(primary.take()).toEqual({ failures: [], leftOut: {} });
  primary.add(failure);
  expect(primary.take().failures).toHaveLength(1);
});

test("the controller's logger gets a line or a count for each failure of all processes", async () => {
  const counts = { lines: 0, leftOut: 0 };
  const warn = (message: string, fields: Record<string, unknown> = {}): void => {
    if (message === "a request failed") counts.lines++;
    else counts.leftOut += (fields["byStatus"] as Record<number, number>)[502]!;
  };
  const logger = { info: () => undefined, warn };
  const relay = await openRelay({ processesMin: 2, processesMax: 2, logger });
  const targets = [target("web", await refusing())];
  await relay.replaceAll({ listeners: LISTENERS, routes: [PLAIN], targets, peers: [] });
  await expect.poll(async () => (await relay.stats()).processes).toBe(2);
  const ports = { http: relay.portOf("http")!, https: 0 };
  const share = limits.FAILURE_LINES_MAX / 2;
  await Promise.all(Array.from({ length: share + 20 }, () => ask(ports, "plain")));
  await expect.poll(() => counts).toEqual({ lines: share, leftOut: 20 });
});

test("tells a peer that cannot be reached from a target that the peer cannot reach", async () => {
  const { entry, exit, put } = await openRoute(2);
  await put(target("web", await refusing()));
  const proxy = await openProxy([PLAIN]);
  await entry.close({ keep: false });
  proxy.forwarder.setCredentials(credentialsOf("entry"));
  proxy.apply({
    peers: { put: [{ id: "exit", address: { host: HOST, port: exit.peerPort! } }] },
    targets: { put: [{ id: "web", protocol: "tcp", pool: "web", ready: true, peer: "exit" }] },
  });
  await ask(proxy, "plain");
  await exit.close({ keep: false });
  await ask(proxy, "plain");
  expect(proxy.forwarder.failures.take().failures.map(({ cause }) => cause)).toEqual([
    "the relay of exit could not connect to the target",
    "the relay of exit is not reachable, or did not connect to the target in time",
  ]);
});
