import { isIP, type Socket, SocketAddress } from "node:net";
import { PROXY_HEADER_BYTES_MAX, PROXY_HEADER_TIMEOUT_MS } from "../limits.ts";
import { SIGNATURE, TCP_OVER, VERSION_AND_COMMAND } from "./proxy-header.ts";

/** A header of the PROXY protocol that has arrived. */
export interface ProxyHeader {
  readonly length: number;
  /** The client's address. Absent if the proxy names none, as in its health checks. */
  readonly source?: string | undefined;
}

type ProxyHeaderResult = ProxyHeader | "absent" | "incomplete" | "invalid";

const TEXT_START = Buffer.from("PROXY ");
const TEXT_LINE = /^PROXY (?:UNKNOWN(?: .*)?|TCP([46]) ([\d.:A-Fa-f]+) \S+ \d{1,5} \d{1,5})$/;
const TEXT_BYTES_MAX = 107;
const BINARY_HEAD_BYTES = 16;
/** Version 2, and the command for a connection of the proxy itself. */
const LOCAL = 0x20;

/**
 * Reads the header at the start of a connection, if it has one. The socket is then paused, and
 * still has all other bytes. Closes the connection, without a call of `done`, if the header is
 * invalid, too large or late.
 */
export function readProxyHeader(socket: Socket, done: (header?: ProxyHeader) => void): void {
  const timer = setTimeout(() => socket.destroy(), PROXY_HEADER_TIMEOUT_MS).unref();
  let bytes: Buffer = Buffer.alloc(0);
  const receive = (chunk: Buffer): void => {
    bytes = Buffer.concat([bytes, chunk]);
    const header = parseProxyHeader(bytes);
    if (header === "invalid") socket.destroy();
    if (header === "invalid" || header === "incomplete") return;
    clearTimeout(timer);
    const found = header === "absent" ? undefined : header;
    socket.off("data", receive).pause().unshift(bytes.subarray(found?.length));
    done(found);
  };
  socket.on("data", receive).once("close", () => clearTimeout(timer));
}

/**
 * Reads version 1 or 2 from the first bytes of a connection. No valid start of HTTP or TLS looks
 * like either.
 */
export function parseProxyHeader(bytes: Buffer): ProxyHeaderResult {
  const mayStartWith = (start: Buffer): boolean =>
    bytes.subarray(0, start.length).equals(start.subarray(0, bytes.length));
  if (mayStartWith(TEXT_START)) return parseText(bytes);
  return mayStartWith(SIGNATURE) ? parseBinary(bytes) : "absent";
}

function parseText(bytes: Buffer): ProxyHeaderResult {
  const end = bytes.subarray(0, TEXT_BYTES_MAX).indexOf("\r\n");
  if (end < 0) return bytes.length < TEXT_BYTES_MAX ? "incomplete" : "invalid";
  const [line, family, source] = TEXT_LINE.exec(bytes.toString("latin1", 0, end)) ?? [];
  if (line === undefined || (source !== undefined && isIP(source) !== Number(family))) {
    return "invalid";
  }
  return { length: end + 2, source: family === "6" ? shortIpv6(source) : source };
}

/** Parses a version 2 header, skipping the TLVs after the addresses. */
function parseBinary(bytes: Buffer): ProxyHeaderResult {
  if (bytes.length < BINARY_HEAD_BYTES) return "incomplete";
  const [command, transport] = bytes.subarray(SIGNATURE.length);
  const length = BINARY_HEAD_BYTES + bytes.readUInt16BE(BINARY_HEAD_BYTES - 2);
  if (length > PROXY_HEADER_BYTES_MAX || (command !== LOCAL && command !== VERSION_AND_COMMAND)) {
    return "invalid";
  }
  if (bytes.length < length) return "incomplete";
  const addressBytes = transport === TCP_OVER.ipv4 ? 4 : transport === TCP_OVER.ipv6 ? 16 : 0;
  if (command === LOCAL || addressBytes === 0) return { length };
  // Two addresses, and two ports.
  if (length < BINARY_HEAD_BYTES + 2 * addressBytes + 4) return "invalid";
  const address = bytes.subarray(BINARY_HEAD_BYTES, BINARY_HEAD_BYTES + addressBytes);
  if (addressBytes === 4) return { length, source: address.join(".") };
  return { length, source: shortIpv6(address.toString("hex").match(/.{4}/g)?.join(":")) };
}

/**
 * Normalizes an IPv6 address to the form that sockets report, so that each client has one spelling.
 */
function shortIpv6(address = "::"): string {
  return new SocketAddress({ address, family: "ipv6" }).address;
}
