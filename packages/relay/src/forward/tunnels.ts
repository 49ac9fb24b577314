import type { Socket } from "node:net";
import {
  connect,
  createSecureContext,
  createServer,
  type SecureContext,
  type Server,
  type TLSSocket,
} from "node:tls";
import { HANDSHAKE_TIMEOUT_MS, IDLE_TUNNELS_MAX, TUNNEL_IDLE_MS } from "../limits.ts";
import type { Address, Peer, RelayCredentials } from "../types.ts";
import { onReadOptions } from "./fast-socket.ts";
import { ALPN_NAME, contextOptions, peerIdOf } from "./tls-options.ts";
import { Tunnel } from "./tunnel.ts";

/** The tunnels with one peer. */
interface PeerTunnels {
  readonly all: Set<Tunnel>;
  /** Idle outgoing tunnels, the most recently used one last. */
  readonly idle: { readonly tunnel: Tunnel; readonly sinceMs: number }[];
}

/** Dials and accepts the tunnels of one process, and keeps unused ones for later. */
export class Tunnels {
  readonly #peers: ReadonlyMap<string, Peer>;
  readonly #onOpen: (tunnel: Tunnel, targetId: string) => void;
  readonly #byPeer = new Map<string, PeerTunnels>();
  #idleCount = 0;
  #isKeeping = true;
  #context: SecureContext | undefined;
  #server: Server | undefined;

  constructor(peers: ReadonlyMap<string, Peer>, onOpen: (tunnel: Tunnel, id: string) => void) {
    this.#peers = peers;
    this.#onOpen = onOpen;
    setInterval(() => {
      this.#closeIdle(performance.now() - TUNNEL_IDLE_MS);
    }, TUNNEL_IDLE_MS / 2).unref();
  }

  setCredentials(credentials: RelayCredentials): void {
    const options = contextOptions(credentials);
    this.#context = createSecureContext(options);
    // This server does not listen. It gets its sockets from `accept`.
    this.#server = createServer({
      ...options,
      requestCert: true,
      rejectUnauthorized: true,
      ALPNProtocols: [ALPN_NAME],
      handshakeTimeout: HANDSHAKE_TIMEOUT_MS,
    })
      .on("secureConnection", (socket) => this.#admit(socket))
      .on("tlsClientError", (_error, socket) => socket.destroy());
  }

  /** Takes a new connection to the peer port. */
  accept(socket: Socket): void {
    if (this.#server === undefined) socket.destroy();
    else this.#server.emit("connection", socket);
  }

  /** An unused tunnel to the peer. The peer may have closed it a moment ago. */
  takeIdle(peerId: string): Tunnel | undefined {
    const tunnel = this.#byPeer.get(peerId)?.idle.pop()?.tunnel;
    if (tunnel !== undefined) this.#idleCount--;
    return tunnel;
  }

  /**
   * Opens a tunnel to a peer. `undefined` without credentials. Frames are sent only after the
   * peer's certificate was checked.
   */
  dial(peerId: string, { host, port }: Address): Tunnel | undefined {
    if (this.#context === undefined) return undefined;
    const options = {
      host,
      port,
      secureContext: this.#context,
      rejectUnauthorized: true,
      ALPNProtocols: [ALPN_NAME],
      onread: onReadOptions((chunk) => tunnel.receive(chunk)),
    };
    const socket = connect({
      ...options,
      checkServerIdentity: (_host, certificate) =>
        peerIdOf(certificate) === peerId ? undefined : new Error(`this is not ${peerId}`),
    });
    socket.cork();
    socket.once("secureConnect", () => socket.uncork());
    const tunnel: Tunnel = new Tunnel(socket, {
      onIdle: () => this.#keep(peerId, tunnel),
      onClose: () => this.#forget(peerId, tunnel),
    });
    this.#of(peerId).all.add(tunnel);
    return tunnel;
  }

  /** Resets all connections with the peer. */
  cut(peerId: string): void {
    for (const { socket } of this.#byPeer.get(peerId)?.all ?? []) socket.destroy();
  }

  /**
   * Closes idle tunnels, now and whenever one becomes idle. That includes incoming ones, because
   * only the relay that replaces this one learns of new targets.
   */
  retire(): void {
    this.#isKeeping = false;
    for (const { all } of this.#byPeer.values()) {
      for (const tunnel of all) if (tunnel.isIdle) tunnel.socket.destroySoon();
    }
  }

  #admit(socket: TLSSocket): void {
    const peerId = peerIdOf(socket.getPeerCertificate());
    if (socket.alpnProtocol !== ALPN_NAME || !this.#peers.has(peerId)) {
      socket.on("error", () => undefined).destroy();
      return;
    }
    const tunnel: Tunnel = new Tunnel(socket, {
      onOpen: this.#onOpen,
      onIdle: () => {
        if (!this.#isKeeping) socket.destroySoon();
      },
      onClose: () => this.#forget(peerId, tunnel),
    });
    socket.on("data", (chunk: Buffer) => tunnel.receive(chunk));
    this.#of(peerId).all.add(tunnel);
  }

  #of(peerId: string): PeerTunnels {
    return this.#byPeer.getOrInsertComputed(peerId, () => ({ all: new Set(), idle: [] }));
  }

  #keep(peerId: string, tunnel: Tunnel): void {
    if (!this.#isKeeping || this.#idleCount >= IDLE_TUNNELS_MAX) {
      tunnel.socket.destroySoon();
      return;
    }
    this.#of(peerId).idle.push({ tunnel, sinceMs: performance.now() });
    this.#idleCount++;
  }

  #forget(peerId: string, tunnel: Tunnel): void {
    const { all, idle } = this.#of(peerId);
    const at = idle.findIndex((entry) => entry.tunnel === tunnel);
    if (at >= 0) this.#idleCount -= idle.splice(at, 1).length;
    all.delete(tunnel);
    if (all.size === 0) this.#byPeer.delete(peerId);
  }

  #closeIdle(beforeMs: number): void {
    for (const { idle } of this.#byPeer.values()) {
      for (const { tunnel, sinceMs } of idle) if (sinceMs < beforeMs) tunnel.socket.destroy();
    }
  }
}
