import { once } from "node:events";
import { connect, createServer, type AddressInfo, type Socket } from "node:net";
import { expect, onTestFinished, test, vi } from "vitest";
import type { Address } from "../../src/address.ts";
import type { SwimConnection } from "../../src/node/connection.ts";
import { eventually, openSockets, readAll } from "./open-sockets.ts";

const bytes = (text: string): Uint8Array => Buffer.from(text);
const read = (connection: SwimConnection): Promise<IteratorResult<Uint8Array>> =>
  connection.frames[Symbol.asyncIterator]().next();

/** A bare TCP server that does what the test says with each connection. */
async function serve(onSocket: (socket: Socket) => void): Promise<Address> {
  const sockets = new Set<Socket>();
  const server = createServer({ allowHalfOpen: true }, (socket) => {
    sockets.add(socket);
    socket.on("error", () => undefined);
    onSocket(socket);
  });
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  return { host: "127.0.0.1", port: (server.address() as AddressInfo).port };
}

test("a large message arrives whole, also when the sender closes at once", async () => {
  const a = await openSockets();
  const b = await openSockets();
  const message = Buffer.alloc(3_000_000, "0123456789");
  const stream = await a.sockets.dial(b.address);
  const sending = stream.send(message);
  const closing = stream.close();
  await eventually(() => b.connections.length).toBe(1);
  expect((await readAll(b.connections[0]!)) === message.toString()).toBe(true);
  await b.connections[0]!.close();
  await Promise.all([sending, closing]);
});

test("a peer that ends its side after the request still gets its answer", async () => {
  const a = await openSockets();
  const peer = connect({ ...a.address, allowHalfOpen: true });
  onTestFinished(() => void peer.destroy());
  peer.end("request");
  await eventually(() => a.connections.length).toBe(1);
  expect(await readAll(a.connections[0]!)).toBe("request");
  await a.connections[0]!.send(bytes("answer"));
  const closing = a.connections[0]!.close();
  const [answer] = (await once(peer, "data")) as [Buffer];
  expect(answer.toString()).toBe("answer");
  await closing;
});

test("an answer arrives although the rest of the request was never read", async () => {
  const a = await openSockets();
  const peer = connect(a.address);
  onTestFinished(() => void peer.destroy());
  const answer = once(peer, "data") as Promise<[Buffer]>;
  peer.write(Buffer.alloc(2_000_000));
  await eventually(() => a.connections.length).toBe(1);
  await read(a.connections[0]!);
  await a.connections[0]!.send(bytes("no"));
  const closing = a.connections[0]!.close();
  expect((await answer)[0].toString()).toBe("no");
  peer.end();
  await closing;
  expect(await read(a.connections[0]!)).toEqual({ done: true, value: undefined });
});

test("leaving a loop over the bytes does not end the stream", async () => {
  const a = await openSockets();
  const peer = connect(a.address);
  onTestFinished(() => void peer.destroy());
  peer.write("one");
  await eventually(() => a.connections.length).toBe(1);
  for await (const chunk of a.connections[0]!.frames) {
    expect(Buffer.from(chunk).toString()).toBe("one");
    break;
  }
  peer.end("two");
  expect(await readAll(a.connections[0]!)).toBe("two");
});

test("a stream that times out is closed on either side", async () => {
  const a = await openSockets({ streamTimeoutMs: 30 });
  const silent = await serve(() => undefined);
  // With real timers, the time could be over before the dial is.
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  const stream = await a.sockets.dial(silent);
  vi.advanceTimersByTime(30);
  vi.useRealTimers();
  await expect(read(stream)).rejects.toMatchObject({ code: "timeout" });
  await expect(stream.send(bytes("x"))).rejects.toMatchObject({ code: "timeout" });
  const peer = connect(a.address);
  onTestFinished(() => void peer.destroy());
  await eventually(() => a.connections.length).toBe(1);
  await expect(read(a.connections[0]!)).rejects.toMatchObject({ code: "timeout" });
});

test("a closed stream is released even if the peer never closes it", async () => {
  const stubborn = await serve((socket) => void socket.resume());
  const { sockets } = await openSockets();
  const stream = await sockets.dial(stubborn);
  await stream.send(bytes("x"));
  await stream.close();
  await expect(stream.send(bytes("x"))).rejects.toMatchObject({ name: "SocketError" });
});

test("a stream that the peer resets is reported as broken", async () => {
  const rude = await serve((socket) => socket.resetAndDestroy());
  const { sockets } = await openSockets();
  // The cut may come before the dial is over.
  const outcome = sockets.dial(rude).then(read);
  await expect(outcome).rejects.toMatchObject({ code: "broken" });
});

test("a failed dial reports the reason", async () => {
  const { sockets } = await openSockets();
  const gone = await openSockets();
  await gone.sockets.close();
  await expect(sockets.dial(gone.address)).rejects.toMatchObject({ code: "refused" });
  const wrong = sockets.dial({ ...gone.address, port: 70_000 });
  await expect(wrong).rejects.toMatchObject({ code: "invalid-argument" });
});

test("a dial ends when the caller's signal aborts, before and after it began", async () => {
  const { sockets, address } = await openSockets();
  const cause = new Error("enough");
  const before = sockets.dial(address, { signal: AbortSignal.abort(cause) });
  await expect(before).rejects.toMatchObject({ code: "aborted", cause });
  const abort = new AbortController();
  const dial = sockets.dial(address, { signal: abort.signal });
  abort.abort(cause);
  await expect(dial).rejects.toMatchObject({ code: "aborted", cause });
});
