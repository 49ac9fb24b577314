import { once } from "node:events";
import { connect, createServer } from "node:net";
import type { AddressInfo, Socket } from "node:net";
import { expect, test } from "vitest";
import { encodeFrame, FrameKind } from "../../src/index.ts";
import { eventually } from "../eventually.ts";
import { issue } from "./certificates.ts";
import { afterTest, credentialsFrom, listenOn, rawTlsClient, transportOf } from "./nodes.ts";
import { untilClosed } from "./until-closed.ts";
import { HOST } from "../host.ts";

const root = issue({ name: "authority", ca: true });
const good = credentialsFrom(root);
/**
 * Both sides share one event loop, so on a busy machine the default timeouts end waiting
 * handshakes.
 */
const patient = { connectTimeoutMs: 60_000, handshakeTimeoutMs: 60_000, idleTimeoutMs: 60_000 };
const hello = encodeFrame(FrameKind.hello, Buffer.from("WGTR\u0001test/1", "latin1"));

async function rawTcpClient(port: number): Promise<Socket> {
  const socket = connect({ host: HOST, port });
  socket.on("error", () => undefined);
  afterTest(() => socket.destroy());
  await once(socket, "connect");
  return socket.resume();
}

/** The start of a TLS record that announces 512 bytes. */
const halfClientHello = Buffer.from("1603010200010001fc0303", "hex");

test("a client without ALPN is cut", async () => {
  const server = transportOf(good);
  const { listener, accepted } = await listenOn(server);
  const { certificate, key } = good;
  const client = await rawTlsClient(listener.address.port, {
    cert: certificate,
    key,
    ALPNProtocols: [],
  });
  client.resume().write(hello);
  await untilClosed(client);
  await eventually(() => server.stats()).toMatchObject({
    connections: 0,
    pendingHandshakes: 0,
    handshakesFailed: 1,
  });
  expect(accepted).toEqual([]);
});

const rubbish: Record<string, Uint8Array> = {
  "plain frames": hello,
  "a broken TLS record": Buffer.concat([halfClientHello, Buffer.alloc(600, 0xff)]),
};

for (const [name, bytes] of Object.entries(rubbish)) {
  test(`a listener cuts ${name}`, async () => {
    const server = transportOf(good);
    const { listener } = await listenOn(server);
    const client = await rawTcpClient(listener.address.port);
    client.write(bytes);
    await untilClosed(client);
    await eventually(() => server.stats()).toMatchObject({
      pendingHandshakes: 0,
      handshakesFailed: 1,
    });
  });
}

for (const [name, bytes] of Object.entries({
  nothing: Buffer.alloc(0),
  "half a ClientHello": halfClientHello,
})) {
  test(`a listener gives up a client that sends ${name}`, async () => {
    const server = transportOf(good, { handshakeTimeoutMs: 50 });
    const { listener } = await listenOn(server);
    const client = await rawTcpClient(listener.address.port);
    client.write(bytes);
    await untilClosed(client);
    await eventually(() => server.stats()).toMatchObject({
      pendingHandshakes: 0,
      handshakesFailed: 1,
    });
  });
}

test("clients that fall silent in the handshake do not block others", async () => {
  const server = transportOf(good, { ...patient, concurrentHandshakesMax: 1 });
  const { listener } = await listenOn(server);
  for (let at = 0; at < 4; at += 1) {
    (await rawTcpClient(listener.address.port)).write(halfClientHello);
  }
  await eventually(() => server.stats().pendingHandshakes).toBe(4);
  await transportOf(good).dial(listener.address, { protocol: "test/1" });
  expect(server.stats().pendingHandshakes).toBe(4);
});

test("a dial times out if the listener does not answer, and can be aborted meanwhile", async () => {
  const silent = createServer((socket) => socket.on("error", () => undefined).resume()).listen(
    0,
    HOST,
  );
  afterTest(() => silent.close());
  await once(silent, "listening");
  const listener = { address: { host: HOST, port: (silent.address() as AddressInfo).port } };
  const hasty = transportOf(good, { answerTimeoutMs: 20 });
  await expect(hasty.dial(listener.address, { protocol: "test/1" })).rejects.toMatchObject({
    code: "timeout",
    limit: 20,
  });
  const controller = new AbortController();
  const dial = transportOf(good).dial(listener.address, {
    protocol: "test/1",
    signal: controller.signal,
  });
  controller.abort();
  await expect(dial).rejects.toMatchObject({ code: "aborted" });
});

test("hundreds of dials at once all succeed, though few handshakes run at the same time", async () => {
  const server = transportOf(good, { ...patient, concurrentHandshakesMax: 2 });
  const { listener, accepted } = await listenOn(server);
  const client = transportOf(good, patient);
  const dials = Array.from({ length: 300 }, () =>
    client.dial(listener.address, { protocol: "test/1" }),
  );
  await Promise.all(dials);
  await eventually(() => accepted.length).toBe(300);
  expect(server.stats()).toMatchObject({ connections: 300, connectionsRefused: 0 });
});

test("closing a listener ends the handshakes that wait", async () => {
  const server = transportOf(good, { ...patient, concurrentHandshakesMax: 1 });
  const { listener } = await listenOn(server);
  const clients = await Promise.all([1, 2, 3].map(() => rawTcpClient(listener.address.port)));
  for (const client of clients) client.write(halfClientHello);
  await eventually(() => server.stats().pendingHandshakes).toBe(3);
  const closed = clients.map((client) => untilClosed(client));
  await listener.close();
  await Promise.all(closed);
  await eventually(() => server.stats().pendingHandshakes).toBe(0);
});
