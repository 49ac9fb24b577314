import { createSocket, type Socket as DatagramSocket, type SocketOptions } from "node:dgram";
import { once } from "node:events";
import { createServer, type Server, type Socket } from "node:net";
import { identifyDnsClient, mayForwardTo } from "../core/dns-client.ts";
import type { ServiceDirectory } from "../core/directory.ts";
import { resolveName } from "../core/resolve-name.ts";
import {
  DNS_CONNECTIONS_MAX,
  DNS_CONNECTION_IDLE_MS,
  DNS_DATAGRAM_BYTES_MAX,
  DNS_PORT_ATTEMPTS_MAX,
} from "../limits.ts";
import type { Forwarder } from "./forwarder.ts";
import { frame, readFrames } from "./frames.ts";
import { decodeQuery, encodeAnswer, encodeFailure, type Query } from "./message.ts";
import { ResponseCache } from "./response-cache.ts";

/**
 * Only this host can reach this address. nftables redirects queries to the host's addresses in the
 * networks there.
 */
const ADDRESS = "127.0.0.1";

interface Client {
  readonly address: string;
  readonly transport: "tcp" | "udp";
}

/** Replaces the lookup before each datagram, which is asynchronous even for an IP address. */
const identityLookup: NonNullable<SocketOptions["lookup"]> = (address, _options, done) =>
  done(null, address, 4);

/** The DNS server of this host, over UDP and TCP. */
export class NameServer {
  readonly #directory: ServiceDirectory;
  readonly #forwarder: Forwarder;
  readonly #connections = new Set<Socket>();
  readonly #cache = new ResponseCache();
  #sockets: { readonly datagrams: DatagramSocket; readonly server: Server } | undefined;
  #rotation = 0;

  constructor(directory: ServiceDirectory, forwarder: Forwarder) {
    this.#directory = directory;
    this.#forwarder = forwarder;
  }

  /**
   * Listens on `preferredPort`, or on another port if that is in use. Returns the port, even if it
   * already listens.
   */
  async listen(preferredPort: number): Promise<number> {
    if (this.#sockets !== undefined) return this.#sockets.datagrams.address().port;
    for (let attempt = 1; ; attempt += 1) {
      try {
        return await this.resume({ port: attempt === 1 ? preferredPort : 0 });
      } catch (error) {
        if (attempt === DNS_PORT_ATTEMPTS_MAX) throw error;
      }
    }
  }

  /**
   * Listens on exactly this port, or on the inherited UDP socket and its port. Returns the port.
   */
  async resume(place: { readonly port: number } | { readonly fd: number }): Promise<number> {
    const server = createServer((socket) => this.#serve(socket));
    server.maxConnections = DNS_CONNECTIONS_MAX;
    const datagrams = createSocket({ type: "udp4", lookup: identityLookup });
    datagrams.on("message", (bytes, { address, port }) => {
      this.#respond(bytes, { address, transport: "udp" }, (response) => {
        if (response !== undefined && this.#sockets !== undefined) {
          datagrams.send(response, port, address);
        }
      });
    });
    try {
      // Without a lookup, `bind` completes synchronously.
      const bound = once(datagrams, "listening");
      datagrams.bind({ ...place, address: ADDRESS });
      await bound;
      const { port } = datagrams.address();
      await once(server.listen({ host: ADDRESS, port }), "listening");
      datagrams.on("error", () => undefined);
      this.#sockets = { datagrams, server };
      return port;
    } catch (error) {
      server.close();
      datagrams.close();
      throw error;
    }
  }

  /** Clears the response cache. Call it after each change of the directory. */
  forgetResponses(): void {
    this.#cache.clear();
  }

  async close(): Promise<void> {
    const sockets = this.#sockets;
    if (sockets === undefined) return;
    this.#sockets = undefined;
    for (const connection of this.#connections) connection.destroy();
    sockets.datagrams.close();
    sockets.server.close();
    await once(sockets.server, "close");
  }

  #serve(socket: Socket): void {
    this.#connections.add(socket);
    socket.setTimeout(DNS_CONNECTION_IDLE_MS, () => socket.destroy());
    socket.on("error", () => undefined).on("close", () => this.#connections.delete(socket));
    const client = { address: socket.remoteAddress ?? "", transport: "tcp" } as const;
    readFrames(socket, (bytes) => {
      this.#respond(bytes, client, (response) => {
        if (response === undefined) socket.destroy();
        else if (socket.writable) socket.write(frame(response));
      });
    });
  }

  /** Handles a query. Uses a callback, so that the common case allocates no promise. */
  #respond(bytes: Buffer, client: Client, send: (response: Buffer | undefined) => void): void {
    const isDatagram = client.transport === "udp";
    const known = isDatagram ? this.#cache.get(client.address, bytes) : undefined;
    const query = known === undefined ? decodeQuery(bytes) : undefined;
    if (query === undefined) {
      send(known);
      return;
    }
    const dnsClient = identifyDnsClient(this.#directory.model, client.address);
    const answer = resolveName(this.#directory, query.question, dnsClient);
    if (answer.kind !== "not-ours") {
      const rotated =
        answer.kind === "addresses" && answer.isOrdered !== true
          ? { kind: answer.kind, addresses: this.#rotate(answer.addresses) }
          : answer;
      const response = encodeAnswer(query, rotated, bytesMax(query, client.transport));
      if (isDatagram) this.#cache.put(client.address, bytes, response);
      send(response);
    } else if (dnsClient.hasExternalAccess || dnsClient.resolvers !== undefined) {
      const own = dnsClient.resolvers?.filter((each) =>
        mayForwardTo(this.#directory.model, dnsClient, each),
      );
      void this.#forwarder
        .forward(bytes, client.transport, own)
        .then((response) => send(response ?? encodeFailure(query, "server-failure")));
    } else {
      send(encodeFailure(query, "no-such-name"));
    }
  }

  /** Rotates the addresses, because many clients use only the first one. */
  #rotate(addresses: readonly string[]): string[] {
    this.#rotation = (this.#rotation + 1) % 2 ** 31;
    const first = this.#rotation % addresses.length;
    return [...addresses.slice(first), ...addresses.slice(0, first)];
  }
}

function bytesMax({ datagramBytesMax }: Query, transport: "tcp" | "udp"): number {
  return transport === "tcp" ? 65_535 : Math.min(datagramBytesMax, DNS_DATAGRAM_BYTES_MAX);
}
