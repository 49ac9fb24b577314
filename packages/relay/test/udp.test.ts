import type { RemoteInfo, Socket } from "node:dgram";
import { once } from "node:events";
import { describe, expect, test } from "vitest";
import { Balancer } from "../src/forward/balancer.ts";
import { UdpFlowTable, serveUdp } from "../src/forward/udp-listener.ts";
import type { Target } from "../src/index.ts";
import { Backlogs } from "../src/forward/backlogs.ts";
import { Model } from "../src/model.ts";
import { HOST, openRoute, target, UDP, udpSocket } from "./support.ts";

async function udpTarget(id: string): Promise<{ socket: Socket; target: Target }> {
  const socket = await udpSocket();
  const address = { host: HOST, port: socket.address().port };
  return { socket, target: target(id, address, { protocol: "udp" }) };
}

async function answering(id: string, answer: (data: Buffer) => Buffer | string): Promise<Target> {
  const { socket, target } = await udpTarget(id);
  socket.on("message", (data, from) => socket.send(answer(data), from.port, from.address));
  return target;
}

async function next(socket: Socket): Promise<[Buffer, RemoteInfo]> {
  return (await once(socket, "message")) as [Buffer, RemoteInfo];
}

async function ask(client: Socket, port: number, data: Buffer | string = "?"): Promise<Buffer> {
  client.send(data, port, HOST);
  return (await next(client))[0];
}

describe.each([1, 2] as const)("UDP through %i relays", (hops) => {
  test("each client keeps its target", async () => {
    const { udpPort, put } = await openRoute(hops);
    await put(await answering("a", () => "a"), await answering("b", () => "b"));
    const [one, two] = [await udpSocket(), await udpSocket()];
    const texts: string[] = [];
    for (const client of [one, two, two, one]) texts.push(String(await ask(client, udpPort)));
    expect(texts).toEqual(["a", "b", "b", "a"]);
  });

  test("datagrams keep their size", async () => {
    const { udpPort, put } = await openRoute(hops);
    await put(await answering("echo", (data) => data));
    const client = await udpSocket();
    for (const size of [0, 1, 9_000, 60_000, 0]) {
      const data = Buffer.alloc(size, "datagram");
      expect((await ask(client, udpPort, data)).equals(data)).toBe(true);
    }
  });

  test("a client moves when its target is no longer ready, and still gets its answers", async () => {
    const { udpPort, put } = await openRoute(hops);
    const old = await udpTarget("old");
    await put(old.target);
    const client = await udpSocket();
    client.send("slow question", udpPort, HOST);
    const [, asker] = await next(old.socket);
    await put({ ...old.target, ready: false }, await answering("new", () => "new"));
    expect(String(await ask(client, udpPort))).toBe("new");
    old.socket.send("late answer", asker.port, asker.address);
    expect(String((await next(client))[0])).toBe("late answer");
  });
});

test("with too many flows, a new client replaces the one that has been silent longest", async () => {
  const balancer = new Balancer(new Model(), new Backlogs(() => Infinity));
  balancer.apply({ targets: { put: [await answering("echo", (data) => data)] } });
  const [socket, flows] = [await udpSocket(), new UdpFlowTable(2)];
  serveUdp(socket, { listener: () => UDP, balancer, flows });
  const [busy, silent, late] = [await udpSocket(), await udpSocket(), await udpSocket()];
  for (const client of [busy, silent, busy, late, busy]) await ask(client, socket.address().port);
  expect([balancer.counts.connectionsTotal, flows.size]).toEqual([3, 2]);
  await ask(silent, socket.address().port);
  expect([balancer.counts.connectionsTotal, flows.size]).toEqual([4, 2]);
});
