import { createSocket } from "node:dgram";
import { once } from "node:events";
import { expect, test } from "vitest";
import { createCounts } from "../../src/node/counts.ts";
import { growReceiveBuffer, PacketSocket } from "../../src/node/packet-socket.ts";

test("a receive buffer of 2 MiB is requested, and halved until the system accepts it", () => {
  const asked: number[] = [];
  const allow = (bytesMax: number) => ({
    setRecvBufferSize: (bytes: number): void => {
      asked.push(bytes);
      if (bytes > bytesMax) throw new Error("ENOBUFS");
    },
  });
  growReceiveBuffer(allow(300_000));
  expect(asked).toEqual([2_097_152, 1_048_576, 524_288, 262_144]);
  growReceiveBuffer(allow(0));
  expect(asked.at(-1)).toBe(1024);
});

test("a system error while receiving packets is counted", async () => {
  const socket = createSocket("udp4").bind(0, "127.0.0.1");
  await once(socket, "listening");
  const counts = createCounts();
  const packets = new PacketSocket(socket, counts);
  socket.emit("error", new Error("recvmsg ENOMEM"));
  expect(counts.receiveErrors).toBe(1);
  await packets.close();
});
