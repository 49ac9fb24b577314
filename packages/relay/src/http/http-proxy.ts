import { constants, randomBytes } from "node:crypto";
import type { Socket } from "node:net";
import { createServer, type Server, type TLSSocket } from "node:tls";
import { readProxyHeader } from "../forward/read-proxy-header.ts";
import { HEAD_TIMEOUT_MS, KEEP_ALIVE_MS, SLOW_READERS_MAX } from "../limits.ts";
import type { Model } from "../model.ts";
import type { RelayChange, RelayStats } from "../types.ts";
import {
  addressOf,
  Client,
  normalizeServerName,
  networkOf,
  plainAddress,
  type Remote,
} from "./clients/client.ts";
import { createHttp1 } from "./clients/http1.ts";
import { createHttp2 } from "./clients/http2.ts";
import { startTls } from "./clients/start-tls.ts";
import { isProxy } from "./routing/origin.ts";
import { Router, type RouterOptions } from "./routing/router.ts";
import { FairShareLimiter } from "./fair-share.ts";
import { TICK_MS } from "./ticks.ts";

/** Interval at which the keys for resumed TLS sessions are replaced. */
const TICKET_KEYS_MS = 24 * 3_600_000;

/** Serves the connections of the HTTP listeners of one process. */
export class HttpProxy {
  readonly #model: Model;
  readonly #router: Router;
  readonly #slots: FairShareLimiter;
  readonly #clients = new Set<Client>();
  /**
   * Callbacks for pending TLS handshakes, keyed by the connection's endpoints, which a TLS socket
   * shares with its underlying socket.
   */
  readonly #handshakes = new Map<string, (secure: TLSSocket) => void>();
  readonly #http1 = createHttp1((exchange, request) => this.#router.handle(exchange, request));
  readonly #http2 = createHttp2((exchange, request) => this.#router.handle(exchange, request));
  readonly #tls: Server;
  #isRetired = false;

  constructor(options: Omit<RouterOptions, "closeClients">) {
    this.#model = options.model;
    this.#router = new Router({
      ...options,
      closeClients: () => this.#closeClients(),
    });
    this.#router.apply({ routes: { put: [...options.model.routes.values()] } });
    this.#slots = new FairShareLimiter(options.capacity.connections);
    // This server does not listen. It has no certificate of its own, so a handshake for any other
    // name fails.
    this.#tls = createServer({
      ALPNProtocols: ["h2", "http/1.1", "http/1.0"],
      minVersion: "TLSv1.2",
      ciphers:
        "TLS_AES_128_GCM_SHA256:TLS_AES_256_GCM_SHA384:TLS_CHACHA20_POLY1305_SHA256:ECDHE+AESGCM:ECDHE+CHACHA20",
      secureOptions: constants.SSL_OP_NO_RENEGOTIATION,
      SNICallback: (name, done) =>
        done(null, this.#router.certificates.contextOf(normalizeServerName(name))),
    })
      .on("tlsClientError", (_error, socket) => socket.destroy())
      .on("secureConnection", (socket) => {
        const finish = this.#handshakes.get(endpointsKey(socket));
        if (finish === undefined) socket.destroy();
        else finish(socket);
      });
    setInterval(() => this.#tick(), TICK_MS).unref();
    setInterval(() => this.#tls.setTicketKeys(randomBytes(48)), TICKET_KEYS_MS).unref();
  }

  get stats(): Pick<RelayStats, "routes" | "healthChecksTotal"> {
    return { routes: this.#router.stats, healthChecksTotal: this.#router.healthChecksTotal };
  }

  /** Applies a change that the model and the balancer have already applied. */
  apply(change: RelayChange): void {
    this.#router.apply(change);
  }

  /** Accepts a connection. Returns false at the connection limit. */
  accept(socket: Socket, scheme: "http" | "https"): boolean {
    const { proxies } = this.#model;
    const address = addressOf(socket);
    const peer = { address, isUnknown: false };
    const release = address === "" ? undefined : this.#acquireSlot(socket, peer);
    if (release === undefined) return false;
    socket
      .setNoDelay()
      .setKeepAlive(true, KEEP_ALIVE_MS)
      .on("error", () => undefined);
    if (proxies.proxyProtocol === undefined || !isProxy(peer, proxies)) {
      this.#serve(socket, scheme, peer);
      return true;
    }
    readProxyHeader(socket, (header) => {
      const isUnknown = header !== undefined && header.source === undefined;
      const remote = { address: plainAddress(header?.source ?? address), isUnknown };
      const isAllowed = header !== undefined || proxies.proxyProtocol === "optional";
      release();
      if (isAllowed && this.#acquireSlot(socket, remote)) this.#serve(socket, scheme, remote);
      else socket.destroy();
    });
    return true;
  }

  /**
   * Closes at most `count` connections, those that have been idle longest. Returns their number.
   */
  closeIdle(count: number): number {
    const idle = [...this.#clients].filter(({ idleMs }) => idleMs > TICK_MS);
    const longest = idle.sort((a, b) => b.idleMs - a.idleMs).slice(0, count);
    // Connections that are already closing need no action.
    const open = longest.filter(({ isClosing }) => !isClosing);
    for (const client of open) client.closeIdle();
    return open.length;
  }

  /** Asks all clients to use another connection for their next request. */
  retire(): void {
    this.#isRetired = true;
    this.#router.connections.retire();
    this.#closeClients();
  }

  #closeClients(): void {
    for (const client of this.#clients) if (!client.isClosing) client.close();
  }

  /**
   * Counts the connection until it closes, or until the returned function is called. `undefined` at
   * the connection limit.
   */
  #acquireSlot(socket: Socket, remote: Remote): (() => void) | undefined {
    // A proxy carries many clients, so it may use all slots.
    const key = isProxy(remote, this.#model.proxies)
      ? endpointsKey(socket)
      : networkOf(remote.address);
    if (!this.#slots.hasCapacity(key)) return undefined;
    const release = (): void => {
      socket.off("close", release);
      this.#slots.release(key);
    };
    this.#slots.take(key);
    socket.on("close", release);
    return release;
  }

  #serve(socket: Socket, scheme: "http" | "https", remote: Remote): void {
    if (scheme === "http") {
      this.#acceptPlain(this.#track(socket, remote, socket));
      return;
    }
    const endpoints = endpointsKey(socket);
    const timer = setTimeout(() => socket.destroy(), HEAD_TIMEOUT_MS).unref();
    const forget = (): void => {
      clearTimeout(timer);
      socket.off("close", forget);
      // A new connection with the same addresses and ports may arrive before this one's `close`
      // event.
      if (this.#handshakes.get(endpoints) === finish) this.#handshakes.delete(endpoints);
    };
    const finish = (secure: TLSSocket): void => {
      forget();
      const client = this.#track(secure, remote, socket);
      (secure.alpnProtocol === "h2" ? this.#http2 : this.#http1)(client);
    };
    this.#handshakes.set(endpoints, finish);
    startTls(this.#tls, socket.on("close", forget));
  }

  /**
   * Accepts a connection without TLS. There is no ALPN, so the HTTP version is detected from the
   * first bytes. gRPC clients start with HTTP/2.
   */
  #acceptPlain(client: Client): void {
    const { socket } = client;
    let head: Buffer | undefined;
    const detect = (chunk: Buffer): void => {
      head = head === undefined ? chunk : Buffer.concat([head, chunk]);
      const start = head.toString("latin1", 0, 4);
      if (start.length < 4 && "PRI ".startsWith(start)) return;
      socket.off("data", detect).pause().unshift(head);
      if (start === "PRI ") this.#http2(client);
      else {
        this.#http1(client);
        socket.resume();
      }
    };
    socket.on("data", detect).resume();
  }

  #track(socket: Socket, remote: Remote, tcp: Socket): Client {
    const client = new Client(socket, remote, tcp);
    this.#clients.add(client);
    socket.on("error", () => socket.destroy()).on("close", () => this.#clients.delete(client));
    if (this.#isRetired) client.close();
    return client;
  }

  #tick(): void {
    const slowReaders = new FairShareLimiter(SLOW_READERS_MAX);
    for (const client of this.#clients) {
      client.tick();
      for (const exchange of client.exchanges) {
        exchange.tick();
        if ((exchange.blockedMs ?? 0) <= 2 * TICK_MS) continue;
        const { network } = exchange.origin;
        if (slowReaders.hasCapacity(network)) slowReaders.take(network);
        else exchange.abort();
      }
    }
    this.#router.tick();
  }
}

function endpointsKey({ remoteAddress, remotePort, localAddress, localPort }: Socket): string {
  return [remoteAddress, remotePort, localAddress, localPort].join(" ");
}
