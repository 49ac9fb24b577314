import { constants, randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import type { Socket } from "node:net";
import { totalmem } from "node:os";
import { createSecureContext, createServer, type SecureContext, type Server } from "node:tls";
import type { RouteStats } from "../http-types.ts";
import {
  HEAD_TIMEOUT_MS,
  HTTP_CONNECTIONS_MAX,
  HTTP_REQUESTS_MAX,
  KEEP_ALIVE_MS,
  MEMORY_BYTES_PER_CONNECTION,
  SLOW_READERS_MAX,
} from "../limits.ts";
import { changedIds, type Model } from "../model.ts";
import type { RelayChange } from "../types.ts";
import { addressOf, Client, nameOf, networkOf } from "./clients/client.ts";
import { createHttp1 } from "./clients/http1.ts";
import { createHttp2 } from "./clients/http2.ts";
import { Router, type RouterOptions } from "./routing/router.ts";
import { Shares } from "./shares.ts";
import { TICK_MS } from "./ticks.ts";

/** Interval at which the keys for resumed TLS sessions are replaced. */
const TICKET_KEYS_MS = 24 * 3_600_000;

/** Serves the connections of the HTTP listeners of one process. */
export class HttpProxy {
  readonly #model: Model;
  readonly #router: Router;
  readonly #places: Shares;
  readonly #clients = new Set<Client>();
  readonly #contexts = new Map<string, SecureContext | undefined>();
  readonly #http1 = createHttp1((exchange, request) => this.#router.handle(exchange, request));
  readonly #http2 = createHttp2((exchange, request) => this.#router.handle(exchange, request));
  readonly #tls: Server;
  #isRetired = false;

  constructor(options: Omit<RouterOptions, "requestsMax">) {
    // A request needs a connection with its target. The rest of the files is left to TCP and UDP.
    const files = openFilesMax();
    const inMemory = totalmem() / MEMORY_BYTES_PER_CONNECTION;
    const requestsMax = Math.min(HTTP_REQUESTS_MAX, inMemory, files / 4);
    this.#model = options.model;
    this.#router = new Router({ ...options, requestsMax });
    this.#router.apply({ routes: { put: [...options.model.routes.values()] } });
    this.#places = new Shares(Math.min(HTTP_CONNECTIONS_MAX, inMemory, files * 0.6));
    // This server does not listen. It has no certificate of its own, so a handshake for any other name fails.
    this.#tls = createServer({
      ALPNProtocols: ["h2", "http/1.1", "http/1.0"],
      minVersion: "TLSv1.2",
      ciphers:
        "TLS_AES_128_GCM_SHA256:TLS_AES_256_GCM_SHA384:TLS_CHACHA20_POLY1305_SHA256:ECDHE+AESGCM:ECDHE+CHACHA20",
      secureOptions: constants.SSL_OP_NO_RENEGOTIATION,
      handshakeTimeout: HEAD_TIMEOUT_MS,
      SNICallback: (name, done) => done(null, this.#contextOf(nameOf(name))),
    })
      .on("tlsClientError", (_error, socket) => socket.destroy())
      .on("secureConnection", (socket) => {
        (socket.alpnProtocol === "h2" ? this.#http2 : this.#http1)(this.#track(socket));
      });
    setInterval(() => this.#tick(), TICK_MS).unref();
    setInterval(() => this.#tls.setTicketKeys(randomBytes(48)), TICKET_KEYS_MS).unref();
  }

  get stats(): RouteStats[] {
    return this.#router.stats;
  }

  /** The model and the balancer have the change already. */
  apply(change: RelayChange): void {
    this.#router.apply(change);
    for (const id of changedIds(change.certificates)) this.#contexts.delete(id);
  }

  /** Returns false if there is no room for the connection. */
  accept(socket: Socket, scheme: "http" | "https"): boolean {
    const network = networkOf(addressOf(socket));
    if (network === "" || !this.#places.hasRoom(network)) return false;
    this.#places.take(network);
    socket.setNoDelay().setKeepAlive(true, KEEP_ALIVE_MS);
    socket.on("error", () => undefined).on("close", () => this.#places.release(network));
    if (scheme === "https") this.#tls.emit("connection", socket);
    else this.#acceptPlain(this.#track(socket));
    return true;
  }

  /** Asks all clients to use another connection for their next request. */
  retire(): void {
    this.#isRetired = true;
    this.#router.connections.retire();
    for (const client of this.#clients) client.close();
  }

  /** Without TLS, only the first bytes tell the version. Clients of gRPC start with HTTP/2. */
  #acceptPlain(client: Client): void {
    const { socket } = client;
    socket.once("data", (first: Buffer) => {
      socket.pause().unshift(first);
      if (first.toString("latin1", 0, 4) === "PRI ") this.#http2(client);
      else {
        this.#http1(client);
        socket.resume();
      }
    });
  }

  #track(socket: Socket): Client {
    const client = new Client(socket);
    this.#clients.add(client);
    socket.on("error", () => socket.destroy()).on("close", () => this.#clients.delete(client));
    if (this.#isRetired) client.close();
    return client;
  }

  #contextOf(name: string): SecureContext | undefined {
    const certificate = this.#model.certificates.get(name);
    if (certificate === undefined || this.#contexts.has(name)) return this.#contexts.get(name);
    try {
      this.#contexts.set(
        name,
        createSecureContext({ cert: certificate.chain, key: certificate.key }),
      );
    } catch {
      // The controller has checked the certificate, but may run on another release of Node.
      this.#contexts.set(name, undefined);
    }
    return this.#contexts.get(name);
  }

  #tick(): void {
    const slowReaders = new Shares(SLOW_READERS_MAX);
    for (const client of this.#clients) {
      client.tick();
      for (const exchange of client.exchanges) {
        exchange.tick();
        if ((exchange.blockedMs ?? 0) <= 2 * TICK_MS) continue;
        if (slowReaders.hasRoom(client.network)) slowReaders.take(client.network);
        else exchange.abort();
      }
    }
    this.#router.tick();
  }
}

/** `Infinity` if the system does not tell. */
function openFilesMax(): number {
  try {
    const limits = readFileSync("/proc/self/limits", "utf8");
    return Number(/^Max open files +(\d+)/m.exec(limits)?.[1] ?? Infinity);
  } catch {
    return Infinity;
  }
}
