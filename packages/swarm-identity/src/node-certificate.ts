import type { X509Certificate } from "node:crypto";
import { readCertificateRequest } from "./certificate-request.ts";
import { type Entropy, systemEntropy } from "./entropy.ts";
import { IdentityError } from "./errors.ts";
import {
  NAME_LENGTH_MAX,
  NODE_BACKDATING_MS,
  NODE_VALIDITY_MIN_MS,
  NODE_VALIDITY_MS,
} from "./limits.ts";
import { type Authority, openAuthority } from "./x509/authority.ts";
import {
  badCertificate,
  parseLeaf,
  parseCertificate,
  type ParsedCertificate,
  sha256,
  signCertificate,
} from "./x509/certificate.ts";
import { DerError } from "./x509/der.ts";
import { nodeExtensions } from "./x509/extensions.ts";
import { decodeName, encodeName } from "./x509/name.ts";
import { formatTime } from "./x509/time.ts";

/** Roles of a swarm's nodes. Other projects use their own, such as `api`. */
export type NodeRole = "swarm-manager" | "swarm-worker" | (string & {});

/**
 * The identity of a node. Each field has 1 to 63 lower-case letters, digits, dots or dashes, and
 * begins and ends with a letter or digit.
 */
export interface NodeIdentity {
  /** The swarm or project that the node belongs to. */
  readonly organization: string;
  readonly role: NodeRole;
  /** Unique in the organization, and not the name of a role. Clients can use it as host name. */
  readonly nodeId: string;
}

/** Options of a new certificate. */
export interface IssueOptions extends NodeIdentity {
  /**
   * Milliseconds from now on, at least one hour; the default is 90 days. The certificate never
   * outlives its authority.
   */
  readonly validityMs?: number;
  /** The current time in Unix milliseconds. Default: the system clock. */
  readonly nowMs?: number;
  /** Only for simulations. */
  readonly entropy?: Entropy;
}

/** The content of a node's certificate. */
export interface NodeCertificate extends NodeIdentity {
  /** The start of the validity period, in Unix milliseconds. */
  readonly notBeforeMs: number;
  /** The expiry time, in Unix milliseconds. */
  readonly notAfterMs: number;
  /** The SHA-256 of the public key in DER (SPKI), in hexadecimal digits. */
  readonly keyHash: string;
  /** The SHA-256 of the certificate in DER, in hexadecimal digits. */
  readonly certificateHash: string;
}

const namePattern = /^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$/;
const AUTHORITY_NAME = "swarm-ca";
const MANAGER_ROLE = "swarm-manager";

/**
 * Names that tools look for in certificates of certain roles. A node with such an id could pose as
 * one of them.
 */
const reservedIds: readonly string[] = [AUTHORITY_NAME, MANAGER_ROLE, "swarm-worker"];

/**
 * Signs a certificate for the key in a request. Role, organization and node id come from the
 * caller, never from the request. The certificate is for clients and servers, and its DNS names are
 * the node's role and id.
 * @returns the certificate as PEM
 * @throws IdentityError `bad-request`, `bad-authority` or `invalid-option`; `expired` or
 *   `not-yet-valid` if the authority is.
 */
export function issueCertificate(
  authority: Authority,
  request: string,
  options: IssueOptions,
): string {
  return signRequest(authority, request, options).certificate;
}

/**
 * As {@link issueCertificate}, and also returns the key and the dates. To read them from the
 * certificate costs as much as to sign it.
 */
export function signRequest(
  authority: Authority,
  request: string,
  options: IssueOptions,
): Pick<NodeCertificate, "keyHash" | "notBeforeMs" | "notAfterMs"> & {
  readonly certificate: string;
} {
  const { organization, role, nodeId, validityMs = NODE_VALIDITY_MS, nowMs = Date.now() } = options;
  checkOptions(options, validityMs);
  const { publicKey, keyHash } = readCertificateRequest(request);
  const signer = openAuthority(authority);
  checkTime("the authority", signer.certificate, nowMs);
  const names = [role, nodeId, ...(role === MANAGER_ROLE ? [AUTHORITY_NAME] : [])];
  // Certificates have whole seconds.
  const whole = (ms: number): number => Math.floor(ms / 1_000) * 1_000;
  const dates = {
    notBeforeMs: whole(nowMs - NODE_BACKDATING_MS),
    notAfterMs: whole(Math.min(nowMs + validityMs, signer.certificate.notAfterMs)),
  };
  const draft = {
    ...dates,
    subject: encodeName([
      ["organization", organization],
      ["organizationalUnit", role],
      ["commonName", nodeId],
    ]),
    publicKey: Buffer.from(publicKey),
    extensions: nodeExtensions(names),
  };
  const certificate = signCertificate(draft, signer, options.entropy ?? systemEntropy);
  return { certificate, keyHash, ...dates };
}

/**
 * Reads the certificate of a node; from a PEM text with several certificates, the first. Does not
 * check who signed it: use `verifyPeer` for certificates of others.
 * @throws IdentityError `bad-certificate`.
 */
export function readCertificate(certificate: string | X509Certificate): NodeCertificate {
  return contentOf(
    typeof certificate === "string" ? parseLeaf(certificate) : parseCertificate(certificate),
  );
}

/** Returns the content of a node's certificate that was parsed. */
export function contentOf(certificate: ParsedCertificate): NodeCertificate {
  const { x509, subject, publicKey, notBeforeMs, notAfterMs } = certificate;
  if (x509.ca) throw badCertificate("it belongs to an authority, not to a node");
  const [organization = "", role = "", nodeId = ""] = readSubject(subject);
  return {
    organization,
    role,
    nodeId,
    notBeforeMs,
    notAfterMs,
    keyHash: sha256(publicKey),
    certificateHash: sha256(x509.raw),
  };
}

/** Throws `expired` or `not-yet-valid` unless the certificate is valid at this time. */
export function checkTime(
  owner: string,
  { notBeforeMs, notAfterMs }: Pick<ParsedCertificate, "notBeforeMs" | "notAfterMs">,
  nowMs: number,
): void {
  const clock = `the clock of this machine says ${formatTime(nowMs)}`;
  if (nowMs < notBeforeMs) {
    const start = formatTime(notBeforeMs);
    throw new IdentityError(
      "not-yet-valid",
      `the certificate of ${owner} is valid from ${start} on, but ${clock}`,
    );
  }
  if (nowMs > notAfterMs) {
    const end = formatTime(notAfterMs);
    throw new IdentityError("expired", `the certificate of ${owner} expired at ${end}; ${clock}`);
  }
}

function readSubject(subject: Buffer): string[] {
  try {
    return decodeName(subject, ["organization", "organizationalUnit", "commonName"]);
  } catch (error) {
    throw badCertificate(error instanceof DerError ? error.message : "its subject is damaged");
  }
}

function checkOptions(options: IssueOptions, validityMs: number): void {
  for (const name of ["organization", "role", "nodeId"] as const) {
    if (options[name].length > NAME_LENGTH_MAX || !namePattern.test(options[name])) {
      throw new IdentityError(
        "invalid-option",
        `${name} must have 1 to ${NAME_LENGTH_MAX} lower-case letters, digits, dots or dashes`,
      );
    }
  }
  if (reservedIds.includes(options.nodeId) || options.nodeId === options.role) {
    throw new IdentityError("invalid-option", `nodeId must not be the name of a role`);
  }
  if (!(validityMs >= NODE_VALIDITY_MIN_MS && Number.isFinite(validityMs))) {
    throw new IdentityError("invalid-option", "validityMs must be at least one hour");
  }
}
