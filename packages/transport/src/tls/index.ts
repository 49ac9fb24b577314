/**
 * Streams over mutual TLS 1.3, with certificates that can be replaced while connections are open.
 * @packageDocumentation
 */
export { type CertificateProblem, checkChain } from "./check-chain.ts";
export type { TlsConnection } from "./connection.ts";
export type { TlsCredentials } from "./credentials.ts";
export type { TlsDialOptions, TlsListenOptions, TlsTransportOptions } from "./options.ts";
export { type AuthorizePeer, requireValidCertificate, type TlsPeer } from "./peer.ts";
export type { DialPriority } from "./priority.ts";
export { createTlsTransport, type TlsTransport, type TlsTransportStats } from "./transport.ts";
