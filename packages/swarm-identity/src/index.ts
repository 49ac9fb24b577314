/**
 * Identities for the processes of a project: an authority, certificate requests, certificates and their renewal. Also the
 * secrets of a swarm: the swarm secret, keys derived from it, join tokens and ids.
 * @packageDocumentation
 */
export type { Authority, AuthorityDetails } from "./authority.ts";
export type { CertificateRequest, RequestedKey } from "./certificate-request.ts";
export type { Entropy } from "./entropy.ts";
export type { IdentityErrorCode } from "./errors.ts";
export type { HostCertificate, HostOptions } from "./host-certificate.ts";
export type { RandomBytes } from "./ids.ts";
export type { Invitation } from "./invitation.ts";
export type { JoinToken } from "./join-token.ts";
export type { IssueOptions, NodeCertificate, NodeIdentity, NodeRole } from "./node-certificate.ts";
export type { KeyPurpose } from "./secret.ts";
export type { TlsCredentials } from "./tls-options.ts";
export type { CertifiedKey } from "./user-key.ts";
export type { VerifyOptions } from "./verify.ts";
export {
  authorityFingerprint,
  createAuthority,
  crossSignAuthority,
  importAuthority,
  readAuthority,
} from "./authority.ts";
export { createCertificateRequest, readCertificateRequest } from "./certificate-request.ts";
export { systemEntropy } from "./entropy.ts";
export { IdentityError, isIdentityError } from "./errors.ts";
export {
  createHostAuthority,
  issueHostCertificate,
  readHostCertificate,
} from "./host-certificate.ts";
export { formatInvitation, parseInvitation } from "./invitation.ts";
export { createObjectId, createRaftId } from "./ids.ts";
export {
  createJoinSecret,
  equalJoinSecrets,
  formatJoinToken,
  joinKey,
  parseJoinToken,
} from "./join-token.ts";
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
export { issueCertificate, readCertificate } from "./node-certificate.ts";
export { renewalTime } from "./renewal.ts";
export { createSwarmSecret, deriveKey, equalSecrets, swarmFingerprint } from "./secret.ts";
export { tlsOptions } from "./tls-options.ts";
export { createUserKey, keyHashOf } from "./user-key.ts";
export { peerChain, verifyPeer } from "./verify.ts";
