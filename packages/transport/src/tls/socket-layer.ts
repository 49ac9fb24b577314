import type { Socket } from "node:net";
import { connect, TLSSocket } from "node:tls";
import type { Address } from "../address.ts";
import { isTransportError, TransportError } from "../errors.ts";
import { warn } from "../internal/callbacks.ts";
import { requireType } from "../internal/argument-checks.ts";
import { invalid } from "../internal/failures.ts";
import { KEEP_ALIVE_DELAY_MS } from "../node/limits.ts";
import type {
  CreateConnection,
  DialLayer,
  ListenLayer,
  SocketLayer,
} from "../node/socket-layer.ts";
import { ALPN_NAME, TlsAcceptor } from "./acceptor.ts";
import { TlsNodeConnection } from "./connection.ts";
import type { ResolvedCredentials } from "./credentials.ts";
import { LOW_PRIORITY_WAIT_MS_DEFAULT } from "./limits.ts";
import { LowPriorityGate } from "./low-priority-gate.ts";
import type { TlsDialOptions, TlsListenOptions, TlsSettings } from "./options.ts";
import { type AuthorizePeer, runAuthorize, readPeer, refusalOf, type TlsPeer } from "./peer.ts";
import { busyError, PRIORITY_NAMES, retryAfterMsIn } from "./priority.ts";

/** TLS between TCP and frames. */
export class TlsSocketLayer implements SocketLayer<TlsNodeConnection> {
  readonly #settings: TlsSettings;
  readonly #authorize: AuthorizePeer;
  /** Created by the first listener, because its TLS context takes a millisecond. */
  #acceptor: TlsAcceptor | undefined;
  #credentials: ResolvedCredentials;

  constructor(settings: TlsSettings, credentials: ResolvedCredentials, authorize: AuthorizePeer) {
    this.#settings = settings;
    this.#credentials = credentials;
    this.#authorize = authorize;
  }

  get credentials(): ResolvedCredentials {
    return this.#credentials;
  }

  set credentials(credentials: ResolvedCredentials) {
    this.#acceptor?.setCredentials(credentials);
    this.#credentials = credentials;
  }

  dialer(options: TlsDialOptions): DialLayer<TlsNodeConnection> {
    const { protocol, priority, authorize = this.#authorize } = options;
    requireType(authorize, "authorize", "function");
    if (priority !== undefined && !Object.hasOwn(PRIORITY_NAMES, priority)) {
      throw invalid('priority must be "high" or "low"');
    }
    const { context, roots } = this.#credentials;
    return {
      connect: (tcpOptions) => {
        const socket = connect({
          ...tcpOptions,
          secureContext: context,
          ALPNProtocols: priority ? [ALPN_NAME, PRIORITY_NAMES[priority]] : [ALPN_NAME],
          // Certificates name nodes, not hosts. `identify` checks them.
          servername: "",
          checkServerIdentity: () => undefined,
          rejectUnauthorized: false,
        });
        // TLS sockets ignore these options of `connect`.
        socket.once("connect", () => {
          socket.setNoDelay(true).setKeepAlive(true, KEEP_ALIVE_DELAY_MS);
        });
        return socket;
      },
      security: { event: "secureConnect", timeoutMs: this.#settings.answerTimeoutMs },
      refusalIn: (error, to) => {
        const retryAfterMs = priority === "low" ? retryAfterMsIn(error) : undefined;
        return retryAfterMs === undefined ? undefined : busyError(retryAfterMs, to);
      },
      identify: (socket, to) => {
        const secured = tlsSocket(socket);
        if (secured.alpnProtocol !== ALPN_NAME) {
          throw new TransportError("protocol", `the peer does not use ${ALPN_NAME}`, {
            address: to,
          });
        }
        const peer = readPeer(secured, roots);
        const keyId = authorizeListener(authorize, peer, protocol, to);
        return (framed, settings) =>
          new TlsNodeConnection(framed, settings, { protocol, keyId, peer });
      },
    };
  }

  listener(
    options: Pick<TlsListenOptions, "address" | "authorize" | "isReady" | "lowPriorityWaitMs">,
  ): ListenLayer<TlsNodeConnection> {
    const { authorize = this.#authorize, isReady = () => true } = options;
    const { lowPriorityWaitMs: waitMs = () => LOW_PRIORITY_WAIT_MS_DEFAULT } = options;
    requireType(authorize, "authorize", "function");
    requireType(isReady, "isReady", "function");
    requireType(waitMs, "lowPriorityWaitMs", "function");
    const { pendingHandshakesMax } = this.#settings.node;
    const lowPriority = new LowPriorityGate({ isReady, waitMs, pendingHandshakesMax });
    const acceptor = (this.#acceptor ??= new TlsAcceptor(this.#credentials, this.#settings));
    return {
      kind: "tls",
      secure: (socket) => acceptor.secure(socket, lowPriority),
      identify: (socket): CreateConnection<TlsNodeConnection> => {
        const peer = readPeer(tlsSocket(socket), this.#credentials.roots);
        return (framed, settings, protocol) => {
          const keyId = authorizeDialer(authorize, peer, protocol);
          return new TlsNodeConnection(framed, settings, { protocol, keyId, peer });
        };
      },
    };
  }
}

function authorizeDialer(authorize: AuthorizePeer, peer: TlsPeer, protocol: string): string {
  try {
    return runAuthorize(authorize, peer, protocol);
  } catch (error) {
    const refusal = refusalOf(error);
    // Only refusals are explained to the dialer, so report other errors locally.
    warn(authorize, "authorize", refusal);
    throw refusal;
  }
}

/** Adds the address to the error, and turns other errors into `unauthenticated`. */
function authorizeListener(
  authorize: AuthorizePeer,
  peer: TlsPeer,
  protocol: string,
  address: Address,
): string {
  try {
    return runAuthorize(authorize, peer, protocol);
  } catch (error) {
    const refusal = refusalOf(error);
    const reason = isTransportError(refusal) ? refusal.reason : undefined;
    const text = error instanceof Error ? error.message : String(error);
    throw new TransportError("unauthenticated", `this node refused the peer: ${text}`, {
      address,
      cause: error,
      ...(reason === undefined ? {} : { reason }),
    });
  }
}

function tlsSocket(socket: Socket): TLSSocket {
  if (socket instanceof TLSSocket) return socket;
  throw new TypeError("expected a TLS socket");
}
