import type { Trust } from "@waggle/swarm-state";
import type { Connection } from "@waggle/transport";
import { checkChain, type TlsConnection } from "@waggle/transport/tls";
import { X509Certificate } from "node:crypto";
import type { Peer } from "./peer.ts";

/**
 * Connections that must end when their peer loses its rights. TLS checks a certificate only at the
 * handshake.
 */
export class OpenConnections {
  readonly #shared = new Set<Connection>();
  readonly #managers = new Map<TlsConnection, Peer>();

  /** Adds a connection with a shared key. */
  addShared(connection: Connection): void {
    this.#shared.add(connection);
    void connection.closed.then(() => this.#shared.delete(connection));
  }

  /** Adds a connection whose peer must be a manager. */
  addManager(connection: TlsConnection, peer: Peer): void {
    this.#managers.set(connection, peer);
    void connection.closed.then(() => this.#managers.delete(connection));
  }

  /** Closes the connections that use a shared key: all of them, or those of one protocol. */
  cutShared(protocol?: string): void {
    for (const connection of this.#shared) {
      if (protocol === undefined || connection.protocol === protocol) connection.destroy();
    }
  }

  /**
   * Cuts the connections of managers that were demoted, and those with a certificate of a
   * compromised root.
   */
  cutFormerManagers(before: Trust, trust: Trust): void {
    const known = new Set(before.revoked.map(({ keyHash }) => keyHash));
    // Match by node id, because a long-lived connection may use a key that is older than all
    // revoked ones.
    const demoted = new Set(
      trust.revoked.filter((key) => !known.has(key.keyHash)).map((key) => key.nodeId),
    );
    const isRootDropped = trust.root !== before.root && !trust.retiredRoots.includes(before.root);
    const roots = isRootDropped ? [new X509Certificate(trust.root)] : undefined;
    for (const [connection, { nodeId }] of this.#managers) {
      const isUntrusted = roots && checkChain(connection.peer.chain, roots) === "untrusted";
      if (demoted.has(nodeId) || isUntrusted === true) connection.destroy();
    }
  }
}
