import {
  isIdentityError,
  type NodeCertificate,
  readCertificate,
  verifyPeer,
} from "@waggle/swarm-identity";
import type { SessionPeer } from "@waggle/swarm-manager";
import type { NodeRole, Trust } from "@waggle/swarm-state";
import { TransportError } from "@waggle/transport";
import type { TlsPeer } from "@waggle/transport/tls";
import type { PeerKind } from "./protocols.ts";

/** Roles as certificates name them, the same as in Docker. */
export const CERTIFICATE_ROLES: Readonly<Record<NodeRole, string>> = {
  manager: "swarm-manager",
  worker: "swarm-worker",
};

/** Why a peer is refused. The dialer receives it as the `reason` of its error. */
export type Refusal =
  | "untrusted"
  | "expired"
  | "old-root"
  | "revoked"
  | "wrong-role"
  | "wrong-node"
  | "not-served";

/** The holder of a certificate that this swarm issued. */
export interface Peer extends SessionPeer {
  /** The role in the certificate, or `worker` if it was revoked. */
  readonly role: NodeRole;
  readonly isRevoked: boolean;
  readonly notAfterMs: number;
}

/** Returns the node that a certificate identifies; `undefined` for an unknown peer. */
export function identifyPeer(
  { certificate, chain, problem }: Pick<TlsPeer, "certificate" | "chain" | "problem">,
  trust: Trust,
  nowMs: number,
): Peer | undefined {
  if (certificate === undefined) return undefined;
  if (problem === "untrusted") {
    const options = {
      authorities: trust.retiredRoots,
      organization: trust.clusterId,
      allowExpired: true,
      nowMs,
    };
    const retired = verifyPeer(chain, options);
    if (isIdentityError(retired)) return undefined;
    return { ...peerOf(retired, trust, nowMs), isOutdated: true, notBeforeMs: undefined };
  }
  try {
    const content = readCertificate(certificate);
    return content.organization === trust.clusterId ? peerOf(content, trust, nowMs) : undefined;
  } catch {
    // A user's own root may have signed certificates that are not those of nodes.
    return undefined;
  }
}

/**
 * Builds the peer for a certificate that this swarm signed. A certificate that is not valid yet is
 * accepted, because only clock skew can cause that.
 */
export function peerOf(
  content: NodeCertificate,
  { revoked }: Pick<Trust, "revoked">,
  nowMs: number,
): Peer {
  const { nodeId, keyHash, notBeforeMs, notAfterMs } = content;
  const isRevoked = revoked.some((key) => key.keyHash === keyHash);
  return {
    nodeId,
    keyHash,
    notBeforeMs: notBeforeMs <= nowMs ? notBeforeMs : undefined,
    notAfterMs,
    role: content.role === CERTIFICATE_ROLES.manager && !isRevoked ? "manager" : "worker",
    isRevoked,
    isOutdated: notAfterMs < nowMs,
  };
}

/**
 * Returns the kind of the peer.
 * @throws TransportError with a {@link Refusal} if it is not one of `allowed`.
 */
export function requireKind(
  peer: Peer | undefined,
  allowed: readonly PeerKind[] | undefined,
  nowMs: number,
): PeerKind {
  const kind = peer?.isOutdated === true ? "outdated" : (peer?.role ?? "stranger");
  if (allowed?.includes(kind) === true) return kind;
  if (peer === undefined) throw refuse("untrusted", "the certificate is not from this swarm");
  if (peer.isRevoked) throw refuse("revoked", `node ${peer.nodeId} is no longer a manager`);
  if (!peer.isOutdated) throw refuse("wrong-role", `node ${peer.nodeId} is a ${peer.role}`);
  if (peer.notAfterMs >= nowMs) {
    throw refuse("old-root", "the root of the certificate was replaced");
  }
  const end = new Date(peer.notAfterMs).toISOString();
  throw refuse(
    "expired",
    `the certificate expired at ${end}; it is ${new Date(nowMs).toISOString()} here`,
  );
}

export function refuse(reason: Refusal, message: string): TransportError {
  return new TransportError("unauthenticated", message, { reason });
}
