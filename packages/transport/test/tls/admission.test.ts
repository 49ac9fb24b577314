import { once } from "node:events";
import { type AddressInfo, connect, createServer, Socket } from "node:net";
import { expect, test } from "vitest";
import { HandshakeLimiter } from "../../src/tls/handshake-limiter.ts";
import type { DialPriority } from "../../src/tls/index.ts";
import { LOW_PRIORITY_HANDSHAKES_MIN } from "../../src/tls/limits.ts";
import { LowPriorityGate } from "../../src/tls/low-priority-gate.ts";
import { encodeRetryAlert } from "../../src/tls/priority.ts";
import { HOST } from "../host.ts";
import { issue } from "./certificates.ts";
import { afterTest, credentialsFrom, listenOn, transportOf } from "./nodes.ts";

const good = credentialsFrom(issue({ name: "authority", ca: true }));

/** Dials a plain TCP server, which passes the ClientHello to `answer`. */
async function dialRaw(priority: DialPriority, answer: (socket: Socket, hello: Buffer) => void) {
  const server = createServer((socket) => {
    socket.on("error", () => undefined).once("data", (hello: Buffer) => answer(socket, hello));
  });
  afterTest(() => server.close());
  await once(server.listen(0, HOST), "listening");
  const address = { host: HOST, port: (server.address() as AddressInfo).port };
  return transportOf(good)
    .dial(address, { protocol: "test/1", priority })
    .catch((error: unknown) => error);
}

/** What a limiter needs of a socket. */
function socketFrom(remoteAddress: string): Socket {
  return Object.defineProperty(new Socket(), "remoteAddress", { value: remoteAddress });
}

test("a dialer that has closed its connection gets no handshake", async () => {
  let hello: Buffer = Buffer.alloc(0);
  await dialRaw("high", (socket, sent) => {
    hello = sent;
    socket.destroy();
  });
  const { listener } = await listenOn(transportOf(good));
  const socket = connect(listener.address).end(hello).resume();
  await once(socket, "close");
  expect(socket.bytesRead).toBe(0);
});

test("a dialer makes one key for its handshake, which resists quantum computers", async () => {
  let hello: Buffer = Buffer.alloc(0);
  await dialRaw("low", (socket, sent) => {
    hello = sent;
    socket.destroy();
  });
  // The extension `key_share` has 1,222 bytes: its list is one key of X25519MLKEM768.
  expect(hello.toString("hex")).toContain("003304c604c411ec04c0");
});

test("a listener that is not ready turns away only dialers of low priority", async () => {
  let isReady = false;
  const server = transportOf(good);
  const { listener } = await listenOn(server, { isReady: () => isReady });
  const client = transportOf(good);
  const dial = (priority?: DialPriority) =>
    client.dial(listener.address, { protocol: "test/1", priority });
  const busy = { code: "refused", reason: "busy", retryAfterMs: 1_000 };
  await expect(dial("low")).rejects.toMatchObject(busy);
  await Promise.all([dial("high"), dial()]);
  isReady = true;
  await dial("low");
  expect(server.stats()).toMatchObject({ connectionsRefused: 1, handshakesFailed: 0 });
  await expect(dial("top" as DialPriority)).rejects.toMatchObject({ code: "invalid-argument" });
});

test.each([
  [1_000, 1_000],
  [1_001, 2_000],
  [3_000, 4_000],
  [8_000, 8_000],
])("a retry after %i ms reaches a dialer of low priority as %i ms", async (ms, retryAfterMs) => {
  const answer = (socket: Socket): void => void socket.end(encodeRetryAlert(ms));
  expect(await dialRaw("low", answer)).toMatchObject({ retryAfterMs });
  expect(await dialRaw("high", answer)).toMatchObject({ retryAfterMs: undefined });
});

test("urgent dialers get every second slot, and closed ones none", async () => {
  const limiter = new HandshakeLimiter(
    () => 1,
    () => 60_000,
  );
  const served: string[] = [];
  const release = await limiter.acquire(socketFrom("first"));
  const turns = ["a", "closed", "b", "c", "urgent 1", "urgent 2"].map(async (name) => {
    const socket = socketFrom(name);
    const slot = limiter.acquire(socket, { isUrgent: name.startsWith("urgent") });
    if (name === "closed") socket.destroy();
    (await slot)();
    served.push(name);
  });
  await expect(turns[1]).rejects.toMatchObject({ code: "broken" });
  release();
  await Promise.allSettled(turns);
  expect(served).toEqual(["urgent 1", "a", "urgent 2", "b", "c"]);
});

test("dialers beyond the queue are told when to return, and one address cannot fill it", async () => {
  const options = { isReady: () => true, waitMs: () => 60_000, pendingHandshakesMax: 100 };
  const gate = new LowPriorityGate(options);
  const pass = (address: string) =>
    gate.pass(socketFrom(address), () => Promise.resolve({ address, authorized: true }));
  const room = LOW_PRIORITY_HANDSHAKES_MIN + 75;
  const greedy = Array.from({ length: room + 5 }, () => pass("greedy"));
  const results = await Promise.allSettled([...greedy, pass("other")]);
  expect(results.at(-1)).toMatchObject({ value: { address: "other" } });
  expect(results.filter(({ status }) => status === "rejected")).toMatchObject(
    Array(6).fill({ reason: { retryAfterMs: 1_000 } }),
  );
});
