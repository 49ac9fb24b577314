import type { NodeId } from "@waggle/raft-core";
import type { Connection } from "@waggle/transport";
import type { TlsConnection } from "@waggle/transport/tls";
import { delegateTo, type PeerConnection } from "./connection.ts";
import { protocolError } from "./frames.ts";

/**
 * Restricts a connection to the member named in its certificate. Without TLS, no member is
 * accepted.
 */
export function withCertificateCheck(
  connection: Connection & Partial<Pick<TlsConnection, "peer">>,
  nameOf: (id: NodeId) => string,
): PeerConnection {
  const { peer } = connection;
  // The transport's `authorize` may admit invalid certificates.
  const certificate = peer?.problem === undefined ? peer?.certificate : undefined;
  return {
    ...delegateTo(connection),
    checkMember(id) {
      const name = nameOf(id);
      if (certificate?.checkHost(name, { wildcards: false }) !== undefined) return;
      const shown = certificate?.subjectAltName ?? certificate?.subject ?? "no valid one";
      throw protocolError(`member ${id} needs a TLS certificate for ${name}, but showed ${shown}`);
    },
  };
}
