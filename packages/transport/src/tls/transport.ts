import type { Address } from "../address.ts";
import { type NodeTransportStats, TcpUdpTransport } from "../node/transport.ts";
import { invalid } from "../internal/failures.ts";
import { requireMethods } from "../internal/argument-checks.ts";
import type { Listener, Transport } from "../transport.ts";
import type { TlsConnection } from "./connection.ts";
import { resolveCredentials, type TlsCredentials } from "./credentials.ts";
import type { TlsDialOptions, TlsListenOptions, TlsTransportOptions } from "./options.ts";
import { resolveTlsOptions } from "./options.ts";
import { requireValidCertificate } from "./peer.ts";
import { TlsSocketLayer } from "./socket-layer.ts";

/** Counters of a TLS transport since its creation, and current sizes. */
export type TlsTransportStats = Omit<NodeTransportStats, "datagramsDropped">;

/** A transport over mutual TLS 1.3. */
export interface TlsTransport extends Transport {
  dial(to: Address, options: TlsDialOptions): Promise<TlsConnection>;
  listen(options: TlsListenOptions): Promise<Listener>;
  /**
   * Replaces certificate, key and roots for new connections, on listeners that are open, too.
   * Existing connections are not affected: close those that must end.
   * @throws TransportError `invalid-argument`; the old credentials stay in use.
   */
  setCredentials(credentials: TlsCredentials): void;
  stats(): TlsTransportStats;
}

/**
 * Creates a transport with streams over mutual TLS 1.3. Datagrams need another transport: see
 * `datagrams`.
 * @throws TransportError `invalid-argument`.
 */
export function createTlsTransport(options: TlsTransportOptions): TlsTransport {
  const settings = resolveTlsOptions(options);
  const initial = resolveCredentials(options.credentials);
  const layer = new TlsSocketLayer(settings, initial, options.authorize ?? requireValidCertificate);
  const streams = new TcpUdpTransport(settings.node, layer);
  const { datagrams } = options;
  if (datagrams) requireMethods(datagrams, "datagrams", ["bind", "close"]);
  return {
    async dial(to, call) {
      if (call.keyId !== undefined) {
        throw invalid("a TLS transport has only one key: omit keyId");
      }
      return streams.dial(to, call);
    },
    async listen(call) {
      if (!layer.credentials.hasCertificate) {
        throw invalid("a TLS listener needs a certificate");
      }
      return streams.listen(call);
    },
    async bind(call) {
      if (datagrams === undefined) {
        throw invalid("TLS has no datagrams: create the transport with the option `datagrams`");
      }
      return datagrams.bind(call);
    },
    async close() {
      await Promise.all([streams.close(), datagrams?.close()]);
    },
    setCredentials(credentials) {
      const resolved = resolveCredentials(credentials);
      if (layer.credentials.hasCertificate && !resolved.hasCertificate) {
        throw invalid("a certificate can be replaced, but not removed: create another transport");
      }
      layer.credentials = resolved;
    },
    stats() {
      const { connections, pendingHandshakes, connectionsRefused, handshakesFailed } =
        streams.stats();
      return { connections, pendingHandshakes, connectionsRefused, handshakesFailed };
    },
  };
}
