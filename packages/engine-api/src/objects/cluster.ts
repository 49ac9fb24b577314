import type { ClusterJson, TlsInfoJson } from "@waggle/client";
import type { Cluster, NodeTls } from "@waggle/swarm-state";
import { DEFAULT_ADDRESS_POOL, signingRoot } from "@waggle/swarm-state/internal";
import { toTime } from "../json/times.ts";
import { writeMeta } from "./meta.ts";
import { writeSwarmSpec } from "./swarm-spec.ts";

/**
 * Time before the end of the root certificate from which `/info` warns, in milliseconds: 180 days.
 */
const ROOT_WARNING_MS = 15_552_000_000;

/** Default UDP port of the overlay networks (VXLAN). */
export const DATA_PATH_PORT = 4_789;

/** Docker's TLSInfo. Empty without a certificate. */
export function writeTlsInfo(tls: NodeTls | undefined): TlsInfoJson {
  if (tls?.issuer === undefined) return {};
  const { trustRoot, issuer } = tls;
  return {
    TrustRoot: trustRoot,
    CertIssuerSubject: issuer.subject,
    CertIssuerPublicKey: issuer.publicKey,
  };
}

/**
 * Docker's ClusterInfo. During a rotation, the trusted root is the old one and the issuer the new
 * one.
 */
export function writeCluster(cluster: Cluster): ClusterJson {
  const { addressPool = DEFAULT_ADDRESS_POOL, authority } = cluster;
  return {
    ...writeMeta(cluster),
    Spec: writeSwarmSpec(cluster.spec),
    TLSInfo: writeTlsInfo(
      authority && { trustRoot: authority.root.certificate, issuer: signingRoot(authority).issuer },
    ),
    RootRotationInProgress: authority?.rotation !== undefined,
    // Not part of Docker's API.
    CertificateUpgrade: authority?.upgrade?.stage,
    DefaultAddrPool: addressPool.subnets,
    SubnetSize: addressPool.networkBits,
    DataPathPort: cluster.dataPathPort ?? DATA_PATH_PORT,
  };
}

/**
 * Warns before the root certificate expires, which invalidates all certificates. A user-supplied
 * root may last only a year.
 */
export function rootWarnings({ authority }: Pick<Cluster, "authority">, nowMs: number): string[] {
  const endMs = authority?.root.notAfterMs ?? Infinity;
  if (endMs - nowMs > ROOT_WARNING_MS) return [];
  return [
    `WARNING: The root certificate of this swarm expires at ${toTime(endMs)}. Nodes cannot connect after that.` +
      ' Replace it with "docker swarm ca --rotate".',
  ];
}
