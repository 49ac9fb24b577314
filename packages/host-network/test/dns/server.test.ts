import { createSocket } from "node:dgram";
import type { Socket } from "node:dgram";
import { once } from "node:events";
import { connect } from "node:net";
import * as packet from "dns-packet";
import { afterEach, expect, test } from "vitest";
import { finish } from "../../src/core/steps.ts";
import { Forwarder } from "../../src/dns/forwarder.ts";
import { frame, readFrames } from "../../src/dns/frames.ts";
import { NameServer } from "../../src/dns/server.ts";
import { createCore } from "../support/core.ts";

const open: { close(): unknown }[] = [];
afterEach(async () => {
  for (const each of open.splice(0)) await each.close();
});

/** A name server of this test, on this machine alone. */
async function otherServer(answer: (socket: Socket, query: packet.Packet, port: number) => void) {
  const socket = createSocket("udp4");
  socket.on("message", (bytes, { port }) => answer(socket, packet.decode(bytes), port));
  socket.bind(0, "127.0.0.1");
  await once(socket, "listening");
  open.push(socket);
  return `127.0.0.1:${socket.address().port}`;
}

async function startServer(others: readonly string[]): Promise<number> {
  const { model } = createCore();
  const network = { id: "front", vxlanId: 1, subnet: "10.20.0.0/24", address: "10.20.0.1" };
  const names = Array.from({ length: 100 }, (_, index) => index + 10);
  finish(
    model.apply({
      networks: { put: [{ ...network, internal: false }] },
      services: {
        put: [{ id: "web", addresses: [{ networkId: "front", names: ["web"] }], ports: [] }],
      },
      members: {
        put: names.map((number) => ({
          id: String(number),
          host: undefined,
          addresses: [{ networkId: "front", address: `10.20.0.${number}` }],
          names: [],
          serviceId: "web",
          ready: true,
        })),
      },
    }),
  );
  const server = new NameServer(
    { model, isReady: ({ ready }) => ready },
    new Forwarder(() => others),
  );
  open.push(server);
  return server.listen(0);
}

const question = (name: string): Buffer =>
  packet.encode({ type: "query", id: 7, questions: [{ type: "A", name }] });

async function askOverUdp(port: number, name: string): Promise<packet.DecodedPacket> {
  const socket = createSocket("udp4");
  open.push(socket);
  socket.send(question(name), port, "127.0.0.1");
  const [bytes] = (await once(socket, "message")) as [Buffer];
  return packet.decode(bytes);
}

async function askOverTcp(port: number, name: string): Promise<packet.DecodedPacket> {
  const socket = connect(port, "127.0.0.1");
  const answer = new Promise<Buffer>((resolve) => readFrames(socket, resolve));
  // In pieces, as networks deliver it.
  const bytes = frame(question(name));
  socket.write(bytes.subarray(0, 1));
  socket.write(bytes.subarray(1));
  const decoded = packet.decode(await answer);
  socket.destroy();
  return decoded;
}

test("an answer that is too long for a datagram is whole over TCP", async () => {
  const port = await startServer([]);
  expect(await askOverUdp(port, "web")).toMatchObject({ id: 7, flag_tc: true });
  const whole = await askOverTcp(port, "web");
  expect(whole).toMatchObject({ id: 7, flag_tc: false, answers: { length: 100 } });
});

test("other questions go to the next server when one is silent, and answers come back as they are", async () => {
  const asked: packet.Packet[] = [];
  const silent = await otherServer((_socket, query) => asked.push(query));
  const speaking = await otherServer((socket, { id = 0, questions = [] }, port) => {
    const [{ name }] = questions as [packet.Question];
    const answers: packet.Answer[] = [{ type: "A", name, data: "192.0.2.7", ttl: 300 }];
    // Whoever guesses the port must guess the id too.
    const lie = packet.encode({ type: "response", id: (id + 1) % 65_536, questions });
    socket.send(lie, port, "127.0.0.1");
    socket.send(packet.encode({ type: "response", id, questions, answers }), port, "127.0.0.1");
  });
  const port = await startServer([silent, speaking]);
  expect(await askOverUdp(port, "example.test")).toMatchObject({
    id: 7,
    answers: [{ name: "example.test", data: "192.0.2.7", ttl: 300 }],
  });
  expect(asked).toHaveLength(1);
});

test("SERVFAIL and REFUSED lead to the next server, and NXDOMAIN is final", async () => {
  const saying = (flags: number): Promise<string> =>
    otherServer((socket, { id = 0, questions = [] }, port) => {
      socket.send(packet.encode({ type: "response", id, flags, questions }), port, "127.0.0.1");
    });
  const port = await startServer(await Promise.all([2, 5, 3, 0].map(saying)));
  expect(await askOverUdp(port, "example.test")).toMatchObject({
    rcode: "NXDOMAIN",
    flag_aa: true,
  });
});

test("without another server, other questions fail at once", async () => {
  const port = await startServer([]);
  const answer = await askOverUdp(port, "example.test");
  expect(Reflect.get(answer, "rcode")).toBe("SERVFAIL");
});
