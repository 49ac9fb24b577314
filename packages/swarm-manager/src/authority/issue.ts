import type { IssuedCertificate, Issuer, Node, Transaction, View } from "@waggle/swarm-state";
import { DEFAULT_NODE_CERTIFICATE_MS, hostnameOf, signingRoot } from "@waggle/swarm-state/internal";
import { ControlError, precondition } from "../errors.ts";
import type { CryptoPort, SignedCertificate } from "../ports/crypto.ts";
import { NODE_CERTIFICATE_MS_MIN, REVOKED_KEYS_MAX } from "./limits.ts";
import { isKeyOfNode, type ProvenKey } from "./node-key.ts";
import { type SecuredCluster, securedCluster } from "./secured-cluster.ts";
import { roleOf } from "./node-trust.ts";
import { lacksCertificate } from "../migrations/shared-secret.ts";

/**
 * Who requests a certificate.
 *
 * - `member`: a node with an earlier certificate, however old.
 * - `new`: a node that the calling manager knows: itself, or a machine with a join token.
 * - `shared-secret`: a worker with the shared key. It can name any node, so it gets only a first
 *   certificate.
 */
export type CertificateRequester =
  | ({ readonly type: "member" } & ProvenKey)
  | { readonly type: "new"; readonly nodeId: string }
  | { readonly type: "shared-secret"; readonly nodeId: string };

/** A certificate for a node. */
export interface NodeChain {
  /** The node's certificate as PEM, then the cross-signed certificates for earlier roots. */
  readonly chain: string;
  readonly issuer: Issuer;
}

/**
 * Signs a certificate and records its key. The same request can be repeated.
 * @throws ControlError `not-found` if the node was removed; `failed-precondition` if the applicant
 *   is not this node.
 */
export function issueCertificate(
  tx: Transaction,
  { applicant, request }: { readonly applicant: CertificateRequester; readonly request: string },
  crypto: CryptoPort,
): NodeChain {
  const cluster = requireAuthority(tx);
  const node = requireMember(tx, applicant.nodeId);
  const { nodeCertificateMs: validityMs = DEFAULT_NODE_CERTIFICATE_MS } = cluster.spec;
  const signed = sign(cluster, node, { request, validityMs }, crypto);
  const isAccepted =
    applicant.type === "member"
      ? isKeyOfNode(tx, applicant)
      : mayIssueFirstCertificate(cluster, node, applicant.type, signed.keyHash);
  if (!isAccepted) throw keyNotAccepted(node);
  const previousKeyHash = applicant.type === "member" ? applicant.keyHash : undefined;
  tx.update({ ...node, certificate: recordOf(node, signed, previousKeyHash) });
  return chainOf(cluster, node, signed);
}

/**
 * Signs a certificate of one hour for the key that a manager already has. The state does not
 * change, so this needs no leader: managers with outdated certificates could not elect one.
 * `undefined` for other nodes and keys.
 */
export function issueProvisional(
  view: View,
  { key, request }: { readonly key: ProvenKey; readonly request: string },
  crypto: CryptoPort,
): NodeChain | undefined {
  const cluster = requireAuthority(view);
  const node = requireMember(view, key.nodeId);
  const isManagerKey = node.certificate?.managerKeys.some(({ keyHash }) => keyHash === key.keyHash);
  // Also accept a newer key: this manager may not have applied the log entry of the node's last
  // renewal yet.
  const isNewer = (key.notBeforeMs ?? 0) > (node.certificate?.notBeforeMs ?? Infinity);
  if (roleOf(node) !== "manager" || (isManagerKey !== true && !isNewer)) return undefined;
  const signed = sign(cluster, node, { request, validityMs: NODE_CERTIFICATE_MS_MIN }, crypto);
  return signed.keyHash === key.keyHash ? chainOf(cluster, node, signed) : undefined;
}

/**
 * Returns a node of the swarm.
 *
 * @throws ControlError `not-found`
 */
export function requireMember(view: View, nodeId: string): Node {
  const node = view.get("node", nodeId);
  if (node !== undefined) return node;
  throw new ControlError("not-found", `node ${nodeId} was removed from the swarm`);
}

/** The error for a key that is not the node's. */
export function keyNotAccepted(node: Node): ControlError {
  return precondition(
    `the swarm knows node ${hostnameOf(node) || node.id} by another key. Either this data directory is an old copy, or` +
      ` another machine has taken the node's identity. Run \`docker node rm --force ${node.id}\` on a manager`,
  );
}

function requireAuthority(view: View): SecuredCluster {
  const cluster = securedCluster(view);
  if (cluster !== undefined) return cluster;
  throw new ControlError("unavailable", "this swarm has no certificate authority yet");
}

function mayIssueFirstCertificate(
  { authority: { upgrade } }: SecuredCluster,
  node: Node,
  type: "new" | "shared-secret",
  keyHash: string,
): boolean {
  const isFirst = node.certificate === undefined || node.certificate.keyHash === keyHash;
  if (type === "new") return isFirst;
  if (upgrade === undefined || roleOf(node) !== "worker") return false;
  return isFirst || lacksCertificate(node);
}

function sign(
  { id: clusterId, authority, keys }: SecuredCluster,
  node: Node,
  { request, validityMs }: { readonly request: string; readonly validityMs: number },
  crypto: CryptoPort,
): SignedCertificate {
  const signer = {
    certificate: signingRoot(authority).certificate,
    key: keys.nextRoot ?? keys.root,
  };
  return crypto.sign(signer, request, {
    clusterId,
    nodeId: node.id,
    role: roleOf(node),
    validityMs,
  });
}

/**
 * Builds a node's certificate chain. Only managers need the cross-signed certificates for retired
 * roots, so that nodes that missed a rotation recognise them.
 */
function chainOf({ authority }: SecuredCluster, node: Node, signed: SignedCertificate): NodeChain {
  const earlier = [authority.rotation, ...(roleOf(node) === "manager" ? authority.retired : [])];
  return {
    chain: signed.certificate + earlier.map((root) => root?.bridge ?? "").join(""),
    issuer: signingRoot(authority).issuer,
  };
}

function recordOf(
  node: Node,
  { keyHash, notBeforeMs, notAfterMs }: SignedCertificate,
  previousKeyHash: string | undefined,
): IssuedCertificate {
  const managerKeys = (node.certificate?.managerKeys ?? []).filter(
    (key) => key.untilMs > notBeforeMs || key.keyHash === previousKeyHash,
  );
  if (roleOf(node) === "manager") {
    managerKeys.push({ nodeId: node.id, keyHash, untilMs: notAfterMs });
  }
  return {
    keyHash,
    previousKeyHash,
    notBeforeMs,
    managerKeys: managerKeys.slice(-REVOKED_KEYS_MAX),
  };
}
