import type { Address } from "../address.ts";
import { onAbort } from "../internal/on-abort.ts";
import { checkAddress } from "../parse-address.ts";
import { isTransportError, TransportError } from "../errors.ts";
import { deliver, deliverConnection, warn } from "../internal/callbacks.ts";
import { dialAborted, handshakeRefused, invalid } from "../internal/failures.ts";
import { requireMethods, requireType } from "../internal/argument-checks.ts";
import { requireSize } from "../internal/size-checks.ts";
import { checkProtocolName } from "../protocol-name.ts";
import type {
  BindOptions,
  Connection,
  DatagramSocket,
  DialOptions,
  Listener,
  ListenOptions,
  Transport,
} from "../transport.ts";
import { SealedConnection } from "./connection.ts";
import { DatagramOpener, DatagramSealer } from "./datagram.ts";
import type { InnerConnection, Session } from "./handshake.ts";
import { authenticateAccept, authenticateDial } from "./handshake.ts";
import { type KeySet, resolveKeys, type SealedKeys } from "./keys.ts";
import { HANDSHAKE_BYTES_MAX, RECORD_OVERHEAD_BYTES } from "./limits.ts";
import type { SealedSettings, SealedTransportOptions } from "./options.ts";
import { resolveSealedOptions } from "./options.ts";

/** Counters of a sealed transport since its creation. */
export interface SealedTransportStats {
  /** Number of incoming connections in the handshake. */
  readonly pendingHandshakes: number;
  /** Incoming connections that did not prove an accepted key in time. */
  readonly handshakesFailed: number;
  /** Incoming connections that were closed because there were too many handshakes. */
  readonly connectionsRefused: number;
  /** Datagrams that were dropped: no accepted key, modified, or the receiver threw an error. */
  readonly datagramsDropped: number;
}

/** A transport with authenticated peers and encryption. */
export interface SealedTransport extends Transport {
  /**
   * Replaces all keys. For a rotation without an interruption: first, all nodes accept both the old
   * and the new key; then, all use the new one; then, remove the old one. Applies to new handshakes
   * and datagrams; existing connections are not affected.
   * @throws TransportError `invalid-argument`; the old keys stay in use.
   */
  setKeys(keys: SealedKeys): void;
  stats(): SealedTransportStats;
}

/** Protocol name of sealed connections on the inner transport. */
const INNER_PROTOCOL = "sealed/1";

/**
 * Adds authentication and encryption to a transport. The result owns the inner transport, and
 * closes it.
 * @throws TransportError `invalid-argument`.
 */
export function createSealedTransport(
  inner: Transport,
  options: SealedTransportOptions,
): SealedTransport {
  requireMethods(inner, "inner", ["dial", "listen", "close"]);
  return new SealingTransport(inner, resolveKeys(options), resolveSealedOptions(options));
}

class SealingTransport implements SealedTransport {
  readonly #inner: Transport;
  readonly #settings: SealedSettings;
  readonly #connections = new Set<SealedConnection>();
  readonly #counters = {
    pendingHandshakes: 0,
    handshakesFailed: 0,
    connectionsRefused: 0,
    datagramsDropped: 0,
  };
  #keys: KeySet;
  #closed = false;

  constructor(inner: Transport, keys: KeySet, settings: SealedSettings) {
    this.#inner = inner;
    this.#keys = keys;
    this.#settings = settings;
  }

  setKeys(keys: SealedKeys): void {
    this.#keys = resolveKeys(keys);
  }

  stats(): SealedTransportStats {
    return { ...this.#counters };
  }

  async dial(to: Address, options: DialOptions): Promise<Connection> {
    checkAddress(to, 1);
    const protocol = checkProtocolName(options.protocol);
    const { signal } = options;
    const keyId = options.keyId ?? this.#keys.defaultId;
    const secret = this.#keys.byId.get(keyId);
    if (secret === undefined) {
      throw new TransportError("invalid-argument", `this transport has no key '${keyId}'`);
    }
    const innerOptions = { protocol: INNER_PROTOCOL, ...(signal === undefined ? {} : { signal }) };
    const connection = await this.#inner.dial(to, { ...innerOptions, isSecured: true });
    const release = onAbort(signal, () => connection.destroy(dialAborted(signal, to)));
    try {
      return await this.#establish(connection, (over) =>
        authenticateDial(over, { secret, keyId, protocol }),
      );
    } finally {
      release();
    }
  }

  async listen(options: ListenOptions): Promise<Listener> {
    requireType(options.onConnection, "onConnection", "function");
    const gate = { pending: 0, closed: false };
    const listener = await this.#inner.listen({
      address: options.address,
      isSecured: true,
      frameBytesMax: HANDSHAKE_BYTES_MAX,
      onConnection: (connection) => {
        if (gate.pending >= this.#settings.pendingHandshakesMax) {
          this.#counters.connectionsRefused += 1;
          connection.destroy(new TransportError("refused", "too many concurrent handshakes"));
        } else {
          void this.#accept(connection, options.onConnection, gate);
        }
      },
    });
    return {
      address: listener.address,
      close: () => {
        gate.closed = true;
        return listener.close();
      },
    };
  }

  async bind(options: BindOptions): Promise<DatagramSocket> {
    requireType(options.onDatagram, "onDatagram", "function");
    const opener = new DatagramOpener();
    const sealer = new DatagramSealer();
    const socket = await this.#inner.bind({
      address: options.address,
      isSecured: true,
      onDatagram: ({ from, data }) => {
        const opened = opener.open(this.#keys, data);
        if (opened === undefined) this.#counters.datagramsDropped += 1;
        else deliver({ from, data: opened }, options, this.#counters);
      },
    });
    return {
      address: socket.address,
      send: (to, data) => {
        requireSize("datagram", data, this.#settings.limits.datagramBytesMax);
        socket.send(to, sealer.seal(this.#keys, data));
      },
      close: () => socket.close(),
    };
  }

  async close(): Promise<void> {
    this.#closed = true;
    await Promise.all([...this.#connections].map((connection) => connection.close()));
    await this.#inner.close();
  }

  async #accept(
    connection: Connection,
    onConnection: ListenOptions["onConnection"],
    gate: { pending: number; readonly closed: boolean },
  ): Promise<void> {
    const { frameBytesMax } = this.#settings.limits;
    let sealed: SealedConnection;
    gate.pending += 1;
    this.#counters.pendingHandshakes += 1;
    try {
      sealed = await this.#establish(connection, (over) =>
        authenticateAccept(over, {
          keys: () => this.#keys,
          frameBytesMax: Math.max(frameBytesMax + RECORD_OVERHEAD_BYTES, HANDSHAKE_BYTES_MAX),
        }),
      );
    } catch (error) {
      this.#counters.handshakesFailed += 1;
      if (!isTransportError(error) || error.code === "invalid-argument") {
        warn(this, "the inner transport", error);
      }
      return;
    } finally {
      gate.pending -= 1;
      this.#counters.pendingHandshakes -= 1;
    }
    if (gate.closed) {
      sealed.destroy(new TransportError("closed", "the listener is closed"));
      return;
    }
    deliverConnection(sealed, onConnection);
  }

  /** Runs one side of the handshake with a timeout. A failure leaves no connection open. */
  async #establish(
    connection: Connection,
    authenticate: (inner: InnerConnection) => Promise<Session>,
  ): Promise<SealedConnection> {
    requireMethods(connection, "the inner connection", ["send", "close", "destroy"]);
    const inner = { connection, frames: connection.frames[Symbol.asyncIterator]() };
    const limit = this.#settings.handshakeTimeoutMs;
    const timer = setTimeout(() => {
      const details = { address: connection.remote, limit };
      connection.destroy(new TransportError("timeout", "the handshake took too long", details));
    }, limit);
    try {
      const session = await authenticate(inner);
      const sealed = new SealedConnection(inner, session, this.#settings);
      this.#connections.add(sealed);
      void sealed.closed.then(() => this.#connections.delete(sealed));
      if (!this.#closed) return sealed;
      throw new TransportError("closed", "the transport is closed");
    } catch (error) {
      const reason = this.#closed
        ? new TransportError("closed", "the transport is closed")
        : handshakeError(error, connection.remote);
      connection.destroy(reason);
      throw reason;
    } finally {
      clearTimeout(timer);
    }
  }
}

/** A peer that closes the connection during the handshake has refused it. */
function handshakeError(error: unknown, address: Address): TransportError {
  if (isTransportError(error) && error.code !== "broken" && error.code !== "closed") return error;
  if (error instanceof TypeError) {
    return invalid(`the inner connection is wrong: ${error.message}`, error);
  }
  return handshakeRefused(address, error);
}
