import { once } from "node:events";
import type { Socket } from "node:net";
import { connect } from "node:tls";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { KnownPorts } from "../../src/control/known-ports.ts";
import { Capacity } from "../../src/http/capacity.ts";
import * as limits from "../../src/limits.ts";
import { dial, HOST, say } from "../support.ts";
import {
  ask,
  askOn,
  openProxy,
  openSession,
  PLAIN,
  restOf,
  saying,
  serveHttp,
  SHOP,
  signal,
} from "./support.ts";

const MIB = 2 ** 20;
const GET = "GET / HTTP/1.1\r\nHost: shop.test\r\n";

beforeEach(() => void vi.useFakeTimers({ toFake: ["setInterval", "performance"] }));
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

function limitMemory(bytes: number): void {
  vi.spyOn(process, "constrainedMemory").mockReturnValue(bytes);
}

test("only growth above the limit lowers the connections, and they return after a flood", () => {
  limitMemory((100 * MIB) / limits.OWN_MEMORY_SHARE);
  const capacity = new Capacity();
  const after = (mebibytes: number, open: number): number => {
    capacity.measure(mebibytes * MIB, open);
    return capacity.sockets;
  };
  expect(after(99, 1_900)).toBe(limits.CONNECTIONS_MAX);
  expect(after(101, 2_000)).toBe(2_000);
  expect(after(104, 2_000)).toBe(1_800);
  // Garbage comes and goes.
  expect([after(106, 1_700), after(95, 1_700)]).toEqual([1_800, 1_800]);
  expect(after(110, 1_700)).toBe(1_530);
  // The allocator has kept the memory.
  expect(after(110, 10)).toBe(limits.CONNECTIONS_MAX);
  expect(after(120, 1_500)).toBe(limits.CONNECTIONS_MAX);
  // It has returned the memory.
  expect(after(50, 10)).toBe(limits.CONNECTIONS_MAX);
  expect(after(101, 1_900)).toBe(1_900);
});

test("repeated floods do not raise the limit without end", () => {
  limitMemory(100 * MIB);
  const capacity = new Capacity();
  let mebibytes = 30;
  for (let flood = 0; flood < 20; flood++) {
    while (capacity.sockets > 1_000) capacity.measure(++mebibytes * MIB, 1_000);
    capacity.measure(mebibytes * MIB, 0);
  }
  expect(mebibytes).toBeLessThanOrEqual(100 * limits.OWN_MEMORY_SHARE_MAX + 1);
  expect(capacity.backlogBytes()).toBeLessThan(10 * MIB);
});

test("short of memory, it refuses new connections, closes the longest idle ones, and finishes requests", async () => {
  // This process is larger than that limit.
  limitMemory(32 * MIB);
  const [hasArrived, arrive] = signal();
  const [mayAnswer, release] = signal();
  const server = await serveHttp(({ url }, response) => {
    if (url === "/slow") arrive();
    void Promise.resolve(url === "/slow" && mayAnswer).then(() => response.end("web"));
  });
  const proxy = await openProxy([PLAIN], server);
  const { forwarder } = proxy;
  const slow = ask(proxy, "plain", { path: "/slow" });
  await hasArrived;
  const [begun, oldest] = [await dial(proxy.http), await dial(proxy.http)];
  begun.write(GET);
  await say(oldest, `${GET}\r\n`);
  const session = await openSession(proxy);
  await askOn(session);
  vi.advanceTimersByTime(1_000);
  const others: Socket[] = [];
  while (others.length < limits.CONNECTIONS_MIN - 4) others.push(await dial(proxy.http));
  for (const socket of others) await say(socket, `${GET}\r\n`);
  await expect(ask(proxy, "plain")).rejects.toThrow(/ECONNRESET|EPIPE/);
  expect(forwarder.stats).toMatchObject({ connectionsRefusedTotal: 1, idleClosedTotal: 0 });
  expect(forwarder.failures.take().isFull).toBe(true);

  vi.advanceTimersByTime(1_000);
  forwarder.shedIdleConnections();
  expect(forwarder.stats.idleClosedTotal).toBe(2);
  await Promise.all([restOf(oldest), once(session, "goaway")]);
  release();
  expect((await slow).body).toBe("web");
  expect(await say(begun, "\r\n")).toContain("web");
  expect((await ask(proxy, "plain")).body).toBe("web");
});

test("the controller reports a full relay once, until a quiet minute has passed", () => {
  const logger = { info: vi.fn(), warn: vi.fn() };
  const known = new KnownPorts(logger);
  const seen: boolean[] = [];
  known.subscribe(() => seen.push(known.isFull));
  for (const isFull of [false, true, false, true, false]) {
    known.setFull(isFull);
    vi.advanceTimersByTime(limits.FULL_MS / 2);
  }
  expect(seen).toEqual([true]);
  known.setFull(false);
  expect(seen).toEqual([true, false]);
  expect([logger.warn.mock.calls.length, logger.info.mock.calls.length]).toEqual([1, 1]);
});

test("a handshake may start with several pieces, also invalid ones", async () => {
  const proxy = await openProxy([SHOP], await saying("web"));
  for (const start of ["", "\x16\x03\x01\x00\x20"]) {
    const invalid = await dial(proxy.https);
    invalid.write(start + "x".repeat(5_000), "latin1");
    await restOf(invalid);
  }
  const ALPNProtocols = [...Array.from("abcdefghijkl", (letter) => letter.repeat(250)), "http/1.1"];
  const options = { servername: "shop.test", ALPNProtocols, rejectUnauthorized: false };
  const socket = connect(proxy.https, HOST, options);
  expect(await say(socket, `${GET}\r\n`)).toContain("web");
  socket.destroy();
});

test.for(["", "\x16\x03\x01"])("a handshake that stops after %j is closed", async (start) => {
  const proxy = await openProxy([SHOP], await saying("web"));
  const timers = vi.spyOn(globalThis, "setTimeout");
  const socket = await dial(proxy.https);
  socket.write(start, "latin1");
  await ask(proxy, "plain");
  for (const [expire, ms] of timers.mock.calls) if (ms === limits.HEAD_TIMEOUT_MS) expire();
  expect(await restOf(socket)).toBe("");
});
