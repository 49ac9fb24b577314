import type { Socket } from "node:net";
import { createServer, type Server, type TLSSocket } from "node:tls";
import { TransportError } from "../errors.ts";
import { FairQueue } from "../internal/fair-queue.ts";
import { readFirstByte, TLS_HANDSHAKE_BYTE } from "../internal/first-byte.ts";
import type { ResolvedCredentials } from "./credentials.ts";
import { HANDSHAKE_SLOT_MS_MAX } from "./limits.ts";
import type { TlsSettings } from "./options.ts";

/**
 * The name of this transport in the TLS handshake (ALPN). The protocol of the application follows
 * in the first frame.
 */
export const ALPN_NAME = "waggle/1";

/** Performs the listener's side of TLS handshakes on accepted sockets. */
export class TlsAcceptor {
  readonly #server: Server;
  readonly #limiter: HandshakeLimiter;
  /**
   * Limits the final step, reading the certificates, because slow peers can all complete their
   * handshakes at the same time.
   */
  readonly #certificateLimiter: HandshakeLimiter;
  readonly #timeoutMs: number;
  readonly #pending = new Map<string, (socket: TLSSocket) => void>();

  constructor(credentials: ResolvedCredentials, settings: TlsSettings) {
    this.#limiter = new HandshakeLimiter(settings.concurrentHandshakesMax);
    this.#certificateLimiter = new HandshakeLimiter(settings.concurrentHandshakesMax);
    this.#timeoutMs = settings.node.handshakeTimeoutMs;
    // This server does not listen. It gets the sockets of the TCP listeners.
    this.#server = createServer({
      ...credentials.contextOptions,
      requestCert: true,
      // Peers without a valid certificate may be allowed to use some protocols, and others learn
      // why they are refused.
      rejectUnauthorized: false,
      ALPNProtocols: [ALPN_NAME],
      handshakeTimeout: this.#timeoutMs,
    });
    this.#server.on("secureConnection", (socket) =>
      this.#pending.get(endpointsOf(socket))?.(socket),
    );
    this.#server.on("tlsClientError", (_error, socket) => socket.destroy());
  }

  /** Applies to later handshakes. */
  setCredentials(credentials: ResolvedCredentials): void {
    this.#server.setSecureContext(credentials.contextOptions);
  }

  /**
   * Waits for a handshake slot, then performs the handshake. If it rejects, the caller destroys the
   * socket.
   */
  async secure(socket: Socket): Promise<TLSSocket> {
    if ((await readFirstByte(socket, this.#timeoutMs)) !== TLS_HANDSHAKE_BYTE) {
      throw new TransportError("protocol", "the peer does not use TLS");
    }
    const source = socket.remoteAddress ?? "";
    const releaseSlot = await this.#limiter.next(source);
    const secured = await this.#handshake(socket).finally(releaseSlot);
    // OpenSSL refuses other names, but accepts a peer that offers none.
    if (secured.alpnProtocol !== ALPN_NAME) {
      throw new TransportError("protocol", `the peer did not offer ${ALPN_NAME}`);
    }
    // The slot is released only after the caller's work in this event-loop iteration.
    const releaseCertificateSlot = await this.#certificateLimiter.next(source);
    releaseCertificateSlot();
    if (secured.destroyed) throw new TransportError("broken", "the peer closed the connection");
    return secured;
  }

  #handshake(socket: Socket): Promise<TLSSocket> {
    const endpoints = endpointsOf(socket);
    return new Promise((resolve, reject) => {
      const fail = (): void => {
        this.#pending.delete(endpoints);
        reject(new TransportError("broken", "the TLS handshake failed"));
      };
      if (socket.destroyed) {
        fail();
        return;
      }
      socket.once("close", fail);
      this.#pending.set(endpoints, (secured) => {
        this.#pending.delete(endpoints);
        socket.off("close", fail);
        resolve(secured.on("error", () => undefined));
      });
      this.#server.emit("connection", socket);
    });
  }
}

/** Identifies a TCP connection: a `secureConnection` does not say to which socket it belongs. */
function endpointsOf(socket: Socket): string {
  const { localAddress, localPort, remoteAddress, remotePort } = socket;
  return [localAddress, localPort, remoteAddress, remotePort].join(" ");
}

/**
 * Limits how many handshakes are computed at the same time. The others wait, and are served
 * round-robin by IP address.
 */
class HandshakeLimiter {
  readonly #waiting = new FairQueue<() => void>();
  #free: number;

  constructor(concurrentMax: number) {
    this.#free = concurrentMax;
  }

  /**
   * Acquires a slot, and resolves to a function that releases it. It is released automatically
   * after {@link HANDSHAKE_SLOT_MS_MAX}.
   */
  async next(source: string): Promise<() => void> {
    if (this.#free > 0) this.#free -= 1;
    else await new Promise<void>((resolve) => this.#waiting.add(source, resolve));
    let ended = false;
    const end = (): void => {
      if (ended) return;
      ended = true;
      clearTimeout(timer);
      // Let pending events run before the next handshake gets the slot.
      setImmediate(() => this.#pass());
    };
    const timer = setTimeout(end, HANDSHAKE_SLOT_MS_MAX);
    return end;
  }

  #pass(): void {
    const resolve = this.#waiting.takeNext();
    if (resolve === undefined) this.#free += 1;
    else resolve();
  }
}
