/**
 * Identities for the processes of a project: a certificate authority, certificate requests,
 * certificates and their renewal. Also the secrets of a swarm: the swarm secret, keys derived from
 * it, join tokens and ids.
 * @packageDocumentation
 */
export type { Authority, AuthorityDetails } from "./authority.ts";
export type { CertificateRequest, RequestedKey } from "./certificate-request.ts";
export { type Entropy, systemEntropy } from "./entropy.ts";
export { IdentityError, type IdentityErrorCode, isIdentityError } from "./errors.ts";
export type { HostCertificate, HostOptions } from "./host-certificate.ts";
export { createObjectId, createRaftId, type RandomBytes } from "./ids.ts";
export { formatInvitation, type Invitation, parseInvitation } from "./invitation.ts";
export {
  createJoinSecret,
  equalJoinSecrets,
  formatJoinToken,
  joinKey,
  type JoinToken,
  parseJoinToken,
} from "./join-token.ts";
export type { IssueOptions, NodeCertificate, NodeIdentity, NodeRole } from "./node-certificate.ts";
export type { KeyPurpose } from "./secret.ts";
export { type TlsCredentials, tlsOptions } from "./tls-options.ts";
export { type CertifiedKey, createUserKey, keyHashOf } from "./user-key.ts";
export { peerChain, type VerifyOptions, verifyPeer } from "./verify.ts";
export {
  authorityFingerprint,
  createAuthority,
  crossSignAuthority,
  importAuthority,
  readAuthority,
} from "./authority.ts";
export { createCertificateRequest, readCertificateRequest } from "./certificate-request.ts";
export {
  createHostAuthority,
  issueHostCertificate,
  readHostCertificate,
} from "./host-certificate.ts";
export {
  AUTHORITY_BACKDATING_MS,
  AUTHORITY_VALIDITY_LEFT_MIN_MS,
  AUTHORITY_VALIDITY_MS,
  CERTIFICATE_LENGTH_MAX,
  CHAIN_LENGTH_MAX,
  FINGERPRINT_DIGITS,
  JOIN_SECRET_DIGITS,
  NAME_LENGTH_MAX,
  NODE_BACKDATING_MS,
  NODE_VALIDITY_MIN_MS,
  NODE_VALIDITY_MS,
  OBJECT_ID_DIGITS,
  PURPOSE_LENGTH_MAX,
  REQUEST_LENGTH_MAX,
  SECRET_BYTES,
  TOKEN_LENGTH_MAX,
} from "./limits.ts";
export { issueCertificate, readCertificate, signRequest } from "./node-certificate.ts";
export { renewalTime } from "./renewal.ts";
export { createSwarmSecret, deriveKey, equalSecrets, swarmFingerprint } from "./secret.ts";
