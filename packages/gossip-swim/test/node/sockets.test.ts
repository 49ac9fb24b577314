import { createSocket } from "node:dgram";
import { once } from "node:events";
import { createServer, Server, type AddressInfo } from "node:net";
import { expect, onTestFinished, test, vi } from "vitest";
import type { DatagramPort, StreamPort } from "../../src/driver/ports.ts";
import { createSwimSockets } from "../../src/node/sockets.ts";
import { eventually, hasIpv6, HOST, openSockets, readAll } from "./open-sockets.ts";

const bytes = (text: string): Uint8Array => Buffer.from(text);
const ignore = { onPacket: () => undefined, onConnection: () => undefined };

test("packets and streams use the same port", async () => {
  const a = await openSockets();
  const b = await openSockets();
  // Packets may be lost, also here.
  await eventually(() => {
    a.sockets.send(b.address, bytes("hello"));
    return b.packets[0];
  }).toEqual({ from: a.address, text: "hello" });
  // What a driver asks for.
  const ports: DatagramPort & StreamPort = a.sockets;
  const stream = await ports.dial(b.address, { signal: new AbortController().signal });
  await stream.send(bytes("request"));
  const closing = stream.close();
  await eventually(() => b.connections.length).toBe(1);
  expect(await readAll(b.connections[0]!)).toBe("request");
  await b.connections[0]!.close();
  await closing;
  expect(b.connections[0]!.remote.host).toBe("127.0.0.1");
  expect(a.sockets.counts()).toMatchObject({ packetsUnsent: 0, connectionsAccepted: 0 });
  expect(b.sockets.counts()).toMatchObject({ connectionsAccepted: 1, connectionsRefused: 0 });
  expect(b.sockets.counts().packetsReceived).toBe(b.packets.length);
});

test.runIf(hasIpv6).each(["127.0.0.1", "::1"])(
  "a node at :: and one at %s reach each other, each under its own address",
  async (host) => {
    const both = await openSockets({ host: "::" });
    const one = await openSockets({ host });
    await eventually(() => {
      one.sockets.send({ host, port: both.address.port }, bytes("to both"));
      return both.packets[0]?.from;
    }).toEqual(one.address);
    await eventually(() => {
      both.sockets.send(both.packets[0]!.from, bytes("back"));
      return one.packets[0]?.text;
    }).toBe("back");
    await one.sockets.dial({ host, port: both.address.port });
    await eventually(() => both.connections[0]?.remote.host).toBe(host);
  },
);

test("a port that is in use for packets or streams is refused, and nothing stays open", async () => {
  const server = createServer().listen(0, HOST);
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const options = { host: HOST, port, ...ignore };
  await expect(createSwimSockets(options)).rejects.toMatchObject({ code: "address-in-use" });
  const packets = createSocket("udp4");
  onTestFinished(() => void packets.close());
  packets.bind(port, HOST);
  await once(packets, "listening");
  server.close();
  await once(server, "close");
  await expect(createSwimSockets(options)).rejects.toMatchObject({ code: "address-in-use" });
  server.listen(port, HOST);
  await once(server, "listening");
});

test("when the port that the system chose is free for packets only, another one is tried", async () => {
  const listen = vi.spyOn(Server.prototype, "listen");
  onTestFinished(() => listen.mockRestore());
  const taken = Object.assign(new Error("taken"), { code: "EADDRINUSE" });
  listen.mockImplementationOnce(function (this: Server) {
    process.nextTick(() => this.emit("error", taken));
    return this;
  });
  const a = await openSockets();
  // More often if another process really has a port.
  expect(listen.mock.calls.length).toBeGreaterThanOrEqual(2);
  await a.sockets.dial(a.address);
});

test.each([
  { host: "localhost" },
  { host: "" },
  { port: -1 },
  { port: 65_536 },
  { port: 1.5 },
  { streamTimeoutMs: 0 },
  { inboundConnectionsMax: NaN },
])("%o is refused", async (wrong) => {
  const options = { host: "127.0.0.1", port: 0, ...ignore, ...wrong };
  await expect(createSwimSockets(options)).rejects.toMatchObject({ code: "invalid-argument" });
});

test("an address that is not local is reported as such", async () => {
  const options = { host: "192.0.2.1", port: 0, ...ignore };
  await expect(createSwimSockets(options)).rejects.toMatchObject({ code: "address-unavailable" });
});

test("packets that cannot be sent are counted, for any reason", async () => {
  const { sockets, address } = await openSockets();
  const wrong = [
    { ...address, port: 0 },
    { ...address, port: 70_000 },
    { ...address, host: "localhost" },
    { ...address, host: "::1" },
  ];
  for (const to of wrong) sockets.send(to, bytes("x"));
  sockets.send(address, new Uint8Array(70_000));
  await eventually(() => sockets.counts()).toMatchObject({ packetsUnsent: 5, packetsSent: 0 });
  await sockets.close();
  sockets.send(address, bytes("x"));
  expect(sockets.counts().packetsUnsent).toBe(6);
});

test("an error of a handler is reported, and the next call is served", async () => {
  const errors: unknown[] = [];
  const fail = (): never => {
    throw new Error("handler");
  };
  const onHandlerError = (error: unknown): void => void errors.push(error);
  const a = await openSockets({ onPacket: fail, onConnection: fail, onHandlerError });
  const b = await openSockets();
  await eventually(() => {
    b.sockets.send(a.address, bytes("x"));
    return errors.length >= 2;
  }).toBe(true);
  const told = errors.length;
  const stream = await b.sockets.dial(a.address);
  await readAll(stream);
  expect(errors.length).toBeGreaterThan(told);
});

test("inbound streams are limited in number, and a closed one frees its slot", async () => {
  const a = await openSockets({ inboundConnectionsMax: 2 });
  const b = await openSockets();
  await b.sockets.dial(a.address);
  await b.sockets.dial(a.address);
  await eventually(() => a.connections.length).toBe(2);
  // The system connects before this process can refuse.
  const third = await b.sockets.dial(a.address);
  await readAll(third).catch(() => undefined);
  expect(a.sockets.counts()).toMatchObject({ connectionsAccepted: 2, connectionsRefused: 1 });
  a.connections[0]!.destroy();
  await eventually(async () => {
    const stream = await b.sockets.dial(a.address);
    await stream.send(bytes("x"));
    return a.connections.length;
  }).toBe(3);
});

test("inbound streams share a byte limit, and a closed one frees its share", async () => {
  const a = await openSockets({ inboundBytesMax: 100 });
  const b = await openSockets();
  const send = async (length: number): Promise<string> => {
    const index = a.connections.length;
    const stream = await b.sockets.dial(a.address);
    await stream.send(new Uint8Array(length));
    await eventually(() => a.connections.length).toBe(index + 1);
    const next = await a.connections[index]!.frames[Symbol.asyncIterator]()
      .next()
      .catch((error: unknown) => error);
    return next instanceof Error ? String(Reflect.get(next, "code")) : "read";
  };
  expect(await send(60)).toBe("read");
  expect(await send(60)).toBe("too-busy");
  expect(await send(40)).toBe("read");
  a.connections[0]!.destroy();
  await eventually(() => send(60)).toBe("read");
  expect(a.sockets.counts().connectionsTooBusy).toBeGreaterThan(0);
});

test("close ends open streams and running dials, and frees the port", async () => {
  const a = await openSockets();
  const b = await openSockets();
  const stream = await b.sockets.dial(a.address);
  await eventually(() => a.connections.length).toBe(1);
  const reading = expect(readAll(a.connections[0]!)).rejects.toMatchObject({ code: "closed" });
  const dial = expect(a.sockets.dial(b.address)).rejects.toMatchObject({ code: "closed" });
  await Promise.all([a.sockets.close(), a.sockets.close(), reading, dial]);
  await expect(a.sockets.dial(b.address)).rejects.toMatchObject({ code: "closed" });
  await expect(b.sockets.dial(a.address)).rejects.toMatchObject({ code: "refused" });
  await readAll(stream).catch(() => undefined);
  await openSockets({ port: a.address.port });
});
