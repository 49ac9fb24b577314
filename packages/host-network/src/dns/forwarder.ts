import { randomInt } from "node:crypto";
import { createSocket } from "node:dgram";
import { connect, isIPv6 } from "node:net";
import { DNS_FORWARDED_MAX, DNS_FORWARD_TIMEOUT_MS } from "../limits.ts";
import { frame, readFrames } from "./frames.ts";

const HEADER_BYTES = 12;
const AUTHORITATIVE = 0x04;
const [SERVFAIL, NXDOMAIN, REFUSED] = [2, 3, 5];

/**
 * Forwards queries to other DNS servers, one after the other, and returns the first response that
 * is not SERVFAIL or REFUSED.
 */
export class Forwarder {
  readonly #servers: () => readonly string[];
  #inFlight = 0;

  /** @param servers Returns the addresses, with `:PORT` unless it is 53. Called for each query. */
  constructor(servers: () => readonly string[]) {
    this.#servers = servers;
  }

  /**
   * Forwards a query. Resolves to `undefined` if no server gave a usable response, or if too many
   * queries are in progress.
   */
  async forward(
    query: Buffer,
    transport: "tcp" | "udp",
    servers: readonly string[] = this.#servers(),
  ): Promise<Buffer | undefined> {
    if (this.#inFlight >= DNS_FORWARDED_MAX) return undefined;
    this.#inFlight += 1;
    try {
      for (const server of servers) {
        const ask = transport === "udp" ? queryOverUdp : queryOverTcp;
        const response = await ask(parseServer(server), query);
        if (response === undefined || response.length < HEADER_BYTES) continue;
        const code = response.readUInt8(3) & 0x0f;
        // Docker Engine 20.10 asks its next server unless NXDOMAIN is authoritative.
        if (code === NXDOMAIN) response.writeUInt8(response.readUInt8(2) | AUTHORITATIVE, 2);
        if (code !== SERVFAIL && code !== REFUSED) return response;
      }
      return undefined;
    } finally {
      this.#inFlight -= 1;
    }
  }
}

interface Server {
  readonly host: string;
  readonly port: number;
}

/** Parses `ADDRESS`, `IPV4:PORT` or `[IPV6]:PORT`. */
export function parseServer(text: string): Server {
  if (isIPv6(text)) return { host: text, port: 53 };
  const [, inBrackets, plain = text, port = "53"] =
    /^(?:\[(.+)\]|([^:]+))(?::(\d+))?$/.exec(text) ?? [];
  return { host: inBrackets ?? plain, port: Number(port) };
}

/** Uses a random id and a new port for each query, which protects against forged responses. */
function queryOverUdp({ host, port }: Server, query: Buffer): Promise<Buffer | undefined> {
  const id = randomInt(65_536);
  return new Promise((resolve) => {
    const socket = createSocket(host.includes(":") ? "udp6" : "udp4");
    const end = (response?: Buffer): void => {
      clearTimeout(timer);
      socket.removeAllListeners().on("error", () => undefined);
      socket.close();
      resolve(response);
    };
    const timer = setTimeout(end, DNS_FORWARD_TIMEOUT_MS);
    socket.on("error", () => end());
    socket.on("message", (response) => {
      if (response.length >= HEADER_BYTES && response.readUInt16BE(0) === id) {
        end(withId(response, query));
      }
    });
    // Do not use the callback of `connect`: it is also called on errors.
    socket.on("connect", () => {
      const question = Buffer.from(query);
      question.writeUInt16BE(id, 0);
      socket.send(question);
    });
    socket.connect(port, host);
  });
}

function queryOverTcp({ host, port }: Server, query: Buffer): Promise<Buffer | undefined> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, timeout: DNS_FORWARD_TIMEOUT_MS });
    const end = (response?: Buffer): void => {
      socket.destroy();
      resolve(response);
    };
    socket
      .on("error", () => end())
      .on("timeout", () => end())
      .on("close", () => end());
    readFrames(socket, (response) => end(response));
    socket.write(frame(query));
  });
}

function withId(response: Buffer, query: Buffer): Buffer {
  response.writeUInt16BE(query.readUInt16BE(0), 0);
  return response;
}
