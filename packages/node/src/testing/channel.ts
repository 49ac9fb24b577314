import { createHmac, createPrivateKey, X509Certificate } from "node:crypto";
import { isTransportError, TransportError } from "@waggle/transport";
import type { Address, Connection, Listener, Transport } from "@waggle/transport";
import { checkChain, requireValidCertificate } from "@waggle/transport/tls";
import type {
  AuthorizePeer,
  TlsConnection,
  TlsCredentials,
  TlsDialOptions,
  TlsListenOptions,
  TlsPeer,
} from "@waggle/transport/tls";
import type { Clock } from "../base/clock.ts";
import { messageOf } from "../base/errors.ts";

const HANDSHAKE_TIMEOUT_MS = 10_000;
const RETRY_AFTER_MS = 1_000;

/** A frame of a connection with certificates, as its sender has written it. */
export interface SentFrame {
  /** The node in the receiver's certificate. Empty if it has shown none. */
  readonly toNodeId: string;
  readonly protocol: string;
  readonly bytes: Uint8Array;
}

export interface ChannelOptions {
  readonly clock: Clock;
  readonly authorize: AuthorizePeer | undefined;
  /** The frame is sent when a returned promise resolves. */
  readonly onFrame: (frame: SentFrame, to: Address) => Promise<void> | undefined;
}

/** The listener shows its chain, then the dialer, and then the listener decides. */
interface Handshake {
  readonly chain?: string;
  /** Simulates the secret that only the two sides share. */
  readonly binding?: string;
  /** Whether the listener turns dialers of low priority away. */
  readonly isBusy?: boolean;
  readonly refusal?: { readonly message: string; readonly reason?: string };
}

/** Simulates TLS. It exchanges certificates and calls `authorize`, but encrypts nothing. */
export class CertificateChannels {
  readonly #transport: Transport;
  readonly #options: ChannelOptions;
  /** Cache of parsed certificates. Parsing dominates the cost of a handshake. */
  readonly #parsed = new Map<string, X509Certificate>();
  #chain = "";
  #roots: readonly X509Certificate[] = [];
  #accepted = 0;

  constructor(transport: Transport, options: ChannelOptions) {
    this.#transport = transport;
    this.#options = options;
  }

  setCredentials({ certificate = "", key = "", roots }: TlsCredentials): void {
    if (this.#parse(certificate)[0]?.checkPrivateKey(createPrivateKey(key)) === false) {
      throw new TransportError("invalid-argument", "the key does not belong to the certificate");
    }
    this.#chain = certificate;
    this.#roots = this.#parse(roots.join(""));
  }

  async dial(to: Address, options: TlsDialOptions): Promise<TlsConnection> {
    const { signal } = options;
    const connection = await this.#transport.dial(to, options);
    const abort = (): void =>
      connection.destroy(new TransportError("aborted", "the dial was aborted"));
    signal?.addEventListener("abort", abort, { once: true });
    try {
      const shown = await this.#receive(connection);
      if (shown.isBusy === true && options.priority === "low") {
        const details = { reason: "busy", retryAfterMs: RETRY_AFTER_MS };
        throw new TransportError("refused", "the peer is busy, or not ready yet", details);
      }
      const secured = this.#secure(connection, shown, options.authorize);
      await send(connection, { chain: this.#chain });
      const { refusal } = await this.#receive(connection);
      if (refusal === undefined) return secured;
      const { message, ...reason } = refusal;
      throw new TransportError("refused", `the peer refused this node: ${message}`, reason);
    } catch (error) {
      connection.destroy();
      throw error;
    } finally {
      signal?.removeEventListener("abort", abort);
    }
  }

  listen(options: TlsListenOptions): Promise<Listener> {
    return this.#transport.listen({
      address: options.address,
      onConnection: (connection) =>
        void this.#accept(connection, options).catch(() => connection.destroy()),
    });
  }

  close(): Promise<void> {
    return this.#transport.close();
  }

  async #accept(connection: Connection, options: TlsListenOptions): Promise<void> {
    const binding = `${this.#options.clock.awake()} ${(this.#accepted += 1)}`;
    await send(connection, { chain: this.#chain, binding, isBusy: options.isReady?.() === false });
    const shown = await this.#receive(connection);
    let secured: TlsConnection;
    try {
      secured = this.#secure(connection, { ...shown, binding }, options.authorize);
    } catch (error) {
      const reason = isTransportError(error) ? error.reason : undefined;
      await send(connection, { refusal: { message: messageOf(error), ...(reason && { reason }) } });
      return connection.close();
    }
    await send(connection, {});
    options.onConnection(secured);
  }

  /** @throws what `authorize` throws. */
  #secure(
    connection: Connection,
    shown: Handshake,
    authorize = this.#options.authorize ?? requireValidCertificate,
  ): TlsConnection {
    const { protocol, remote, frames, closed } = connection;
    const chain = this.#parse(shown.chain ?? "");
    const toNodeId = /^CN=(.*)$/m.exec(chain[0]?.subject ?? "")?.[1] ?? "";
    const peer: TlsPeer = {
      certificate: chain[0],
      chain,
      problem: checkChain(chain, this.#roots, this.#options.clock.now()),
      exportKeyingMaterial: (length, label) =>
        createHmac("sha512", shown.binding ?? "")
          .update(label)
          .digest()
          .subarray(0, length),
    };
    return {
      protocol,
      remote,
      frames,
      closed,
      peer,
      keyId: authorize(peer, protocol),
      send: (bytes) => {
        const sending = this.#options.onFrame({ toNodeId, protocol, bytes }, remote);
        return sending?.then(() => connection.send(bytes)) ?? connection.send(bytes);
      },
      close: () => connection.close(),
      destroy: (reason) => connection.destroy(reason),
    };
  }

  async #receive(connection: Connection): Promise<Handshake> {
    const cancel = this.#options.clock.setTimer(HANDSHAKE_TIMEOUT_MS, () =>
      connection.destroy(new TransportError("timeout", "the handshake took too long")),
    );
    const next = await connection.frames[Symbol.asyncIterator]().next().finally(cancel);
    if (next.done !== true) return JSON.parse(Buffer.from(next.value).toString()) as Handshake;
    throw new TransportError("refused", "the peer closed the connection during the handshake", {
      isHandshakeCutOff: true,
    });
  }

  #parse(pem: string): X509Certificate[] {
    const blocks = pem.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [];
    return blocks.map((block) =>
      this.#parsed.getOrInsertComputed(block, () => new X509Certificate(block)),
    );
  }
}

function send(connection: Connection, message: Handshake): Promise<void> {
  return connection.send(Buffer.from(JSON.stringify(message)));
}
