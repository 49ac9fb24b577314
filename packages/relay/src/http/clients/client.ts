import { isIPv6, type Socket } from "node:net";
import type { TLSSocket } from "node:tls";
import {
  CANCELS_MAX,
  CANCELS_PER_SECOND,
  CLIENT_IDLE_MS,
  HEAD_TIMEOUT_MS,
  LINGER_MS,
} from "../../limits.ts";
import { TICK_MS } from "../ticks.ts";

/** A request of the client that has not ended. */
interface OpenExchange {
  readonly origin: Origin;
  readonly blockedMs: number | undefined;
  readonly headBytes?: number;
  readonly state: "waiting" | "answering" | "answered" | "closed";
  tick(): void;
  abort(): void;
  close(): void;
}

/** Who has sent a request, and how. */
export interface Origin {
  readonly address: string;
  /** See {@link networkOf}. */
  readonly network: string;
  readonly scheme: "http" | "https";
  /** Whether a proxy has not named the client, so that `address` is that of the proxy. */
  readonly isUnknown: boolean;
  /** Whether a trusted proxy has reported it. */
  readonly isForwarded?: boolean;
}

/** The other end of a connection. With the PROXY protocol, it is the one that the header names. */
export interface Remote {
  readonly address: string;
  /**
   * Whether the header names no address. `address` is then that of its sender, and anyone may have
   * written the requests.
   */
  readonly isUnknown: boolean;
}

/**
 * The connection of an HTTP client, after its TLS handshake. Closes it when it is idle or too slow.
 */
export class Client implements Origin, Remote {
  readonly socket: Socket;
  readonly address: string;
  readonly network: string;
  readonly scheme: Origin["scheme"];
  readonly isUnknown: boolean;
  /**
   * The name in the TLS handshake. `undefined` without TLS. Empty for a resumed session of TLS 1.2,
   * whose name Node does not report.
   */
  readonly serverName: string | undefined;
  readonly exchanges: Set<OpenExchange> = new Set<OpenExchange>();
  /** For HTTP/2: tells the client to start no further request. */
  goAway: (() => void) | undefined;
  /** Whether the client should use another connection for its next request. */
  isClosing = false;
  /** Without TLS, this is `socket`. */
  readonly #tcp: Socket;
  #leftMs = HEAD_TIMEOUT_MS;
  /** The bytes that had arrived at the end of the last request. */
  #bytesRead = 0;
  #cancelsLeft = CANCELS_MAX;
  #quietMs = 0;

  constructor(socket: Socket | TLSSocket, { address, isUnknown }: Remote, tcp: Socket) {
    this.socket = socket;
    this.#tcp = tcp;
    this.address = address;
    this.isUnknown = isUnknown;
    this.scheme = "encrypted" in socket ? "https" : "http";
    this.network = networkOf(this.address);
    if ("encrypted" in socket) {
      const { servername } = socket as { servername?: string | false };
      this.serverName = typeof servername === "string" ? normalizeServerName(servername) : "";
    }
    socket.on("close", () => {
      for (const exchange of this.exchanges) exchange.close();
    });
  }

  /** Time since the last request has ended. 0 while one is in flight, or if a head has begun. */
  get idleMs(): number {
    const hasHead = this.#bytesRead === Infinity || this.#hasNewHead;
    return this.exchanges.size > 0 || hasHead ? 0 : this.#quietMs;
  }

  get #hasNewHead(): boolean {
    return this.goAway === undefined && this.socket.bytesRead > this.#bytesRead;
  }

  remove(exchange: OpenExchange): void {
    this.exchanges.delete(exchange);
    this.#quietMs = 0;
    this.#leftMs = this.isClosing ? LINGER_MS : CLIENT_IDLE_MS;
    if (this.goAway === undefined) this.#bytesRead = this.socket.bytesRead;
    // `close` may have been called before the HTTP version was known, and so could not send GOAWAY.
    else if (this.isClosing) this.goAway();
  }

  /**
   * Counts a cancellation against the client's limit. A cancelled request costs the client almost
   * nothing, but it costs a target a connection.
   */
  countCancel(): void {
    if (--this.#cancelsLeft < 0) this.socket.destroy();
  }

  /** Closes the connection after the requests that are in flight. */
  close(): void {
    this.isClosing = true;
    this.#leftMs = LINGER_MS;
    this.goAway?.();
  }

  /**
   * Closes a connection without a request. HTTP/2 has until the next tick to send its last frame.
   */
  closeIdle(): void {
    this.close();
    this.#leftMs = 0;
    if (this.goAway === undefined) this.socket.destroy();
  }

  /** Ends the connection with an error, which the client can tell from the end of a response. */
  reset(): void {
    if (this.#tcp.writable) this.#tcp.resetAndDestroy();
    this.socket.destroy();
  }

  tick(): void {
    this.#cancelsLeft = Math.min(CANCELS_MAX, this.#cancelsLeft + CANCELS_PER_SECOND);
    if (this.exchanges.size > 0) return;
    this.#quietMs += TICK_MS;
    if (this.#hasNewHead) {
      this.#bytesRead = Infinity;
      this.#leftMs = HEAD_TIMEOUT_MS;
    }
    this.#leftMs -= TICK_MS;
    if (this.#leftMs >= 0) return;
    if (this.goAway === undefined || this.isClosing) this.socket.destroy();
    else this.close();
  }
}

/** Normalizes a TLS server name (SNI) to the form that routes use. */
export function normalizeServerName(serverName: string): string {
  return serverName.toLowerCase().replace(/\.$/, "");
}

/** The client's address. Empty if it has already reset the connection. */
export function addressOf({ remoteAddress = "" }: Socket): string {
  return plainAddress(remoteAddress);
}

/** Unwraps an IPv4-mapped IPv6 address. */
export function plainAddress(address: string): string {
  return address.replace(/^::ffff:(?=\d+\.)/, "");
}

/**
 * What counts as one client in limits: an IPv4 address, or the first 64 bits of an IPv6 address.
 */
export function networkOf(address: string): string {
  if (!isIPv6(address)) return address;
  const [start = [], end = []] = address.split("::").map((part) => part.match(/[^:]+/g) ?? []);
  const zeros = Array.from({ length: 8 - start.length - end.length }, () => "0");
  return [...start, ...zeros, ...end].slice(0, 4).join(":");
}
