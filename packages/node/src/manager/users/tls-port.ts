import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { createServer as createTlsServer, type TlsOptions, type TLSSocket } from "node:tls";
import type { CertifiedKey } from "@waggle/swarm-identity";
import type { Address } from "@waggle/transport";
import type { Clock } from "../../base/clock.ts";
import { type PendingConnection, HandshakeLimiter } from "./handshake-limiter.ts";

/** Time without data after which TCP checks that a client is still there. */
const KEEP_ALIVE_MS = 30_000;

/** What is served on a port. */
export interface TlsService {
  readonly tls: TlsOptions;
  /**
   * Called after the handshake. The connection is closed soon, unless `authenticated` is called.
   */
  serve(socket: TLSSocket, authenticated: () => void): void;
  close(): void;
}

/** A port that may face the Internet. */
export interface TlsPort {
  readonly address: Address;
  /** Replaces the TLS key and certificate. Open connections are unaffected. */
  useKey(key: CertifiedKey): void;
  /** Also closes the connections and the service. */
  close(): Promise<void>;
}

/** @throws the system's error if it cannot listen. */
export async function openTlsPort(
  address: Address,
  createService: (port: number) => TlsService,
  clock: Clock,
): Promise<TlsPort> {
  // Allow half-open connections, because `docker exec` closes its write side at the end of stdin.
  const tcp = createServer({
    allowHalfOpen: true,
    noDelay: true,
    keepAlive: true,
    keepAliveInitialDelay: KEEP_ALIVE_MS,
  });
  await once(tcp.listen(address.port, address.host), "listening");
  // A failed `accept` affects only that client.
  tcp.on("error", () => undefined);
  const { port } = tcp.address() as AddressInfo;
  const service = createService(port);
  const limiter = new HandshakeLimiter(clock);
  /**
   * Open connections, keyed by {@link connectionKey}, because Node does not expose the TCP socket
   * of a TLS socket.
   */
  const open = new Map<
    string,
    { readonly socket: Socket; readonly admission: PendingConnection }
  >();
  const tls = createTlsServer(service.tls, (socket) => {
    const admission = open.get(connectionKey(socket))?.admission;
    socket.on("error", () => socket.destroy());
    if (admission === undefined) socket.destroy();
    else service.serve(socket, () => admission.authenticated());
  });
  tls.on("tlsClientError", (_error, socket) => socket.destroy());
  tcp.on("connection", (socket) => {
    const admission = limiter.admit(clientOf(socket), () => socket.destroy());
    if (admission === undefined) return void socket.destroy();
    const ends = connectionKey(socket);
    open.set(ends, { socket, admission });
    socket.once("close", () => {
      if (open.get(ends)?.socket === socket) open.delete(ends);
      admission.closed();
    });
    tls.emit("connection", socket);
  });
  return {
    address: { host: address.host, port },
    useKey: ({ certificate: cert, key }) => tls.setSecureContext({ ...service.tls, cert, key }),
    close: async () => {
      const closed = once(tcp, "close");
      tcp.close();
      for (const { socket } of open.values()) socket.destroy();
      service.close();
      await closed;
    },
  };
}

function connectionKey({ localAddress, remoteAddress, remotePort }: Socket): string {
  return [localAddress, remoteAddress, remotePort].join();
}

/** The key by which a client is rate-limited. One IPv6 client usually has a whole /64. */
function clientOf({ remoteAddress = "" }: Socket): string {
  if (remoteAddress.includes(".")) return remoteAddress;
  return remoteAddress.replace(/::.*/, "").split(":", 4).join(":");
}
