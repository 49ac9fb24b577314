import {
  isIdentityError,
  NODE_BACKDATING_MS,
  type NodeCertificate,
  readCertificate,
  renewalTime,
  verifyPeer,
} from "@waggle/swarm-identity";
import type { NodeTls, Trust } from "@waggle/swarm-state";
import type { Credentials, Identity } from "../../base/identity/identity.ts";
import { type Peer, peerOf } from "../../peer/network/peer.ts";

/**
 * Time before the end of its certificate at which a manager without a leader gets a provisional
 * one.
 */
const PROVISIONAL_MARGIN_MS = 300_000;

const contents = new WeakMap<Credentials, NodeCertificate>();

/** Parses the node certificate, and caches the result. */
export function parseOwnCertificate(credentials: Credentials): NodeCertificate {
  return contents.getOrInsertComputed(credentials, ({ chain }) => readCertificate(chain));
}

/** This node as its peers see it. `undefined` without a certificate. */
export function ownPeer({ credentials, trust }: Identity, nowMs: number): Peer | undefined {
  return credentials && trust && peerOf(parseOwnCertificate(credentials), trust, nowMs);
}

/** What this node reports to the managers. */
export function describeTls({ credentials, trust }: Identity): NodeTls {
  if (credentials === undefined || trust === undefined) return { trustRoot: "" };
  return { trustRoot: trust.root, issuer: credentials.issuer };
}

/** Whether peers with this trust accept the chain for some more minutes. */
export function isAccepted(chain: string, { root }: Trust, nowMs: number): boolean {
  const content = verifyPeer(chain, { authorities: [root], allowExpired: true, nowMs });
  return !isIdentityError(content) && content.notAfterMs > nowMs + PROVISIONAL_MARGIN_MS;
}

/**
 * Whether the certificate is due for renewal. The renewal time is derived from the key, so it is
 * random but stable across restarts.
 */
export function isDueByClock(credentials: Credentials, nowMs: number): boolean {
  const content = parseOwnCertificate(credentials);
  const random = Number.parseInt(content.keyHash.slice(0, 8), 16) / 2 ** 32;
  return nowMs >= renewalTime(content, random);
}

/** Tells users that the leader signed a certificate at a time that does not fit this clock. */
export function describeClocks(credentials: Credentials, nowMs: number): string {
  const signed = new Date(
    parseOwnCertificate(credentials).notBeforeMs + NODE_BACKDATING_MS,
  ).toISOString();
  return (
    `the clocks of this machine and of the leader differ: it is ${new Date(nowMs).toISOString()} here, and the leader signed a` +
    ` certificate at ${signed}. Correct the wrong one, for example with \`timedatectl set-ntp true\``
  );
}

/** Why the node needs a new certificate. `undefined` if it does not. */
export function renewalReason(
  credentials: Credentials,
  trust: Trust,
  nowMs: number,
): "role" | "root" | "time" | undefined {
  const { role, isRevoked } = peerOf(parseOwnCertificate(credentials), trust, nowMs);
  if (isRevoked || role !== trust.role) return "role";
  if (credentials.issuer.publicKey !== trust.issuer.publicKey) return "root";
  return credentials.isProvisional || isDueByClock(credentials, nowMs) ? "time" : undefined;
}
