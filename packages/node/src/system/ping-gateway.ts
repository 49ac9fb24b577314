import { createSocket } from "node:dgram";
import { setTimeout as sleep } from "node:timers/promises";
import { PATH_PROBE_WAITS_MS } from "../protocols/paths/limits.ts";

const DNS_PORT = 53;
const IP_AND_UDP_HEADER_BYTES = 28;
/** The header of a DNS query with one question. */
const QUERY_HEADER = Buffer.from([0, 0, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0]);
/** The end of the name, the type PTR, and the class IN. */
const QUESTION_END = Buffer.from([0, 0, 12, 0, 1]);

/**
 * Implements `HostNetworkPort.pingGateway` with a DNS query. Nodes of every release answer it, and
 * open their firewall for it.
 */
export async function pingGateway(address: string, packetBytes: number): Promise<boolean> {
  const query = reverseQuery(address, packetBytes - IP_AND_UDP_HEADER_BYTES);
  const socket = createSocket("udp4").unref();
  const answered = new Promise<boolean>((resolve, reject) => {
    socket.on("error", reject).on("message", (_, sender) => {
      if (sender.address === address) resolve(true);
    });
  });
  try {
    for (const waitMs of PATH_PROBE_WAITS_MS) {
      socket.send(query, DNS_PORT, address, (error) => error && socket.emit("error", error));
      if (await Promise.race([answered, sleep(waitMs, false, { ref: false })])) return true;
    }
    return false;
  } finally {
    socket.close();
  }
}

/** A node never forwards the reverse lookup of its own address, and ignores trailing zeros. */
function reverseQuery(address: string, bytesMin: number): Buffer {
  const labels = [...address.split(".").reverse(), "in-addr", "arpa"];
  const name = labels.map((label) => String.fromCharCode(label.length) + label).join("");
  const query = Buffer.concat([QUERY_HEADER, Buffer.from(name), QUESTION_END]);
  return Buffer.concat([query], Math.max(query.length, bytesMin));
}
