import { isIPv4 } from "node:net";
import type { Address } from "../types.ts";

export const SIGNATURE: Buffer = Buffer.from("\r\n\r\n\0\r\nQUIT\n", "latin1");
/** Version 2, and the command for a forwarded connection. */
export const VERSION_AND_COMMAND = 0x21;
export const TCP_OVER = { ipv4: 0x11, ipv6: 0x21 } as const;

/** The header of HAProxy's PROXY protocol for a TCP connection from `client` to `server`. */
export function proxyHeader(version: 1 | 2, client: Address, server: Address): Buffer {
  const from = plainHost(client.host);
  const to = plainHost(server.host);
  if (version === 1) {
    const family = isIPv4(from) ? "TCP4" : "TCP6";
    return Buffer.from(`PROXY ${family} ${from} ${to} ${client.port} ${server.port}\r\n`);
  }
  const body = [...bytesOf(from), ...bytesOf(to), ...uint16(client.port), ...uint16(server.port)];
  const family = isIPv4(from) ? TCP_OVER.ipv4 : TCP_OVER.ipv6;
  return Buffer.from([...SIGNATURE, VERSION_AND_COMMAND, family, ...uint16(body.length), ...body]);
}

/** Strips the zone from an address, and unwraps an IPv4-mapped one. */
function plainHost(host: string): string {
  return host.replace(/%.*$/, "").replace(/^::ffff:(?=\d+\.)/, "");
}

function bytesOf(host: string): number[] {
  if (isIPv4(host)) return host.split(".").map(Number);
  const [head = [], tail = []] = host.split("::").map((half) => half.split(":").flatMap(groupOf));
  return [...head, ...new Array<number>(16 - head.length - tail.length).fill(0), ...tail];
}

function groupOf(text: string): number[] {
  if (text === "") return [];
  return isIPv4(text) ? bytesOf(text) : uint16(Number.parseInt(text, 16));
}

function uint16(value: number): number[] {
  return [value >> 8, value & 0xff];
}
