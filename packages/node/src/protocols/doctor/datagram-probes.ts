import { createSocket } from "node:dgram";
import { isIPv6 } from "node:net";
import type { NodeNetwork } from "../../peer/network/node-network.ts";
import type { Datagrams } from "./messages.ts";
import { type CounterRule, countPackets, type PacketCounters } from "./packet-counters.ts";

/**
 * A probe begins with eight zeros, which are no valid header of VXLAN or WireGuard. Then follow its
 * token and index.
 */
const TOKEN_AT = 8;
const INDEX_AT = 12;
const PAYLOAD_BYTES_MIN = 14;
const UDP_HEADER_BYTES = 8;

/** The port for probes inside of an overlay network. */
export const DISCARD_PORT = 9;

function payloadOf(token: number, index: number, bytes = 0): Buffer {
  const payload = Buffer.alloc(Math.max(bytes, PAYLOAD_BYTES_MIN));
  payload.writeUInt32BE(token, TOKEN_AT);
  payload.writeUInt16BE(index, INDEX_AT);
  return payload;
}

/** Sends each datagram once. One that cannot be sent counts as lost. */
export async function sendDatagrams(
  network: Pick<NodeNetwork, "sendDatagram">,
  localAddress: string,
  { token, datagrams }: Datagrams,
): Promise<void> {
  for (const [index, { host, port, bytes, receiver, source }] of datagrams.entries()) {
    if (receiver === "node") {
      network.sendDatagram({ host, port }, payloadOf(token, index));
      continue;
    }
    const headerBytes = (isIPv6(host) ? 40 : 20) + UDP_HEADER_BYTES;
    const socket = createSocket(isIPv6(host) ? "udp6" : "udp4");
    await new Promise((done) => {
      socket.on("error", done);
      if (source !== undefined) socket.bind(0, localAddress);
      socket.send(payloadOf(token, index, bytes - headerBytes), port, host, done);
    });
    socket.close();
  }
}

function sourceMatch(source: string | undefined): string {
  return source === undefined ? "" : `${isIPv6(source) ? "ip6" : "ip"} saddr ${source} `;
}

/** Starts to count the datagrams of another node. */
export async function expectDatagrams(
  network: Pick<NodeNetwork, "interceptDatagrams">,
  { token, datagrams }: Datagrams,
): Promise<PacketCounters> {
  const field = (at: number, bits: number): string => `@th,${(UDP_HEADER_BYTES + at) * 8},${bits}`;
  const inKernel = [...datagrams.entries()].filter(([, { receiver }]) => receiver !== "node");
  const counters = await countPackets(
    inKernel.map(([index, { port, receiver, source }]): CounterRule => ({
      hook: receiver === "host" ? "input" : "prerouting",
      match: `${sourceMatch(source)}udp dport ${port} ${field(TOKEN_AT, 32)} ${token} ${field(INDEX_AT, 16)} ${index}`,
    })),
  );
  const arrived = datagrams.map(() => false);
  const stop = network.interceptDatagrams((data) => {
    if (data.length !== PAYLOAD_BYTES_MIN) return false;
    const index = datagrams.findIndex((_, at) => payloadOf(token, at).equals(data));
    if (index >= 0) arrived[index] = true;
    return index >= 0;
  });
  return {
    read: async () => {
      const counted = await counters.read();
      for (const [at, [index]] of inKernel.entries()) arrived[index] = counted[at] === true;
      return arrived;
    },
    remove: () => {
      stop();
      return counters.remove();
    },
  };
}
