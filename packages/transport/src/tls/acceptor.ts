import type { Socket } from "node:net";
import { createServer, type Server, type TLSSocket } from "node:tls";
import { isTransportError, TransportError } from "../errors.ts";
import { readFirstByte, TLS_HANDSHAKE_BYTE } from "../internal/first-byte.ts";
import type { ResolvedCredentials } from "./credentials.ts";
import { closedByPeer, HandshakeLimiter } from "./handshake-limiter.ts";
import { HeldHello } from "./held-hello.ts";
import { HANDSHAKE_SLOT_MS_MAX } from "./limits.ts";
import type { LowPriorityGate } from "./low-priority-gate.ts";
import type { TlsSettings } from "./options.ts";
import { encodeRetryAlert, priorityIn } from "./priority.ts";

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
    const slots = (): number => settings.concurrentHandshakesMax;
    const slotMs = (): number => HANDSHAKE_SLOT_MS_MAX;
    this.#limiter = new HandshakeLimiter(slots, slotMs);
    this.#certificateLimiter = new HandshakeLimiter(slots, slotMs);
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
  async secure(socket: Socket, lowPriority: LowPriorityGate): Promise<TLSSocket> {
    if ((await readFirstByte(socket, this.#timeoutMs)) !== TLS_HANDSHAKE_BYTE) {
      throw new TransportError("protocol", "the peer does not use TLS");
    }
    const hello = await HeldHello.read(socket);
    const priority = priorityIn(hello.bytes);
    if (priority !== "low") return this.#secureInTurn(socket, hello, priority === "high");
    try {
      return await lowPriority.pass(socket, () => this.#secureInTurn(socket, hello, false));
    } catch (error) {
      const retryAfterMs = isTransportError(error) ? error.retryAfterMs : undefined;
      if (retryAfterMs !== undefined) socket.write(encodeRetryAlert(retryAfterMs));
      throw error;
    }
  }

  async #secureInTurn(socket: Socket, hello: HeldHello, isUrgent: boolean): Promise<TLSSocket> {
    const releaseSlot = await this.#limiter.acquire(socket, { isUrgent });
    const secured = await this.#handshake(socket, hello).finally(releaseSlot);
    // OpenSSL refuses other names, but accepts a peer that offers none.
    if (secured.alpnProtocol !== ALPN_NAME) {
      throw new TransportError("protocol", `the peer did not offer ${ALPN_NAME}`);
    }
    // The slot is released only after the caller's work in this event-loop iteration.
    const releaseCertificateSlot = await this.#certificateLimiter.acquire(secured, { isUrgent });
    releaseCertificateSlot();
    if (secured.destroyed) throw closedByPeer();
    return secured;
  }

  #handshake(socket: Socket, hello: HeldHello): Promise<TLSSocket> {
    const endpoints = endpointsOf(socket);
    return new Promise((resolve, reject) => {
      const fail = (): void => {
        this.#pending.delete(endpoints);
        reject(new TransportError("broken", "the TLS handshake failed"));
      };
      if (!hello.putBack()) {
        reject(closedByPeer());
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
