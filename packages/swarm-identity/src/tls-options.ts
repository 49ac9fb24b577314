import { constants } from "node:crypto";
import type { CommonConnectionOptions, SecureContextOptions } from "node:tls";

/** What a node needs for TLS. */
export interface TlsCredentials {
  /** The node's certificate as PEM, then cross-signed ones if the authority is being replaced. */
  readonly certificate: string;
  /** The node's private key as PEM. */
  readonly key: string;
  /** Certificates of the trusted authorities, each as PEM. */
  readonly authorities: readonly string[];
}

/**
 * Returns the options for mutual TLS 1.3, for `tls.createServer`, `tls.connect`, `https` and
 * `server.setSecureContext`.
 *
 * After a renewal, pass all of them to `setSecureContext` again: it resets those that are missing.
 * Session tickets are off, because Node does not check certificates again when it resumes a
 * session.
 */
export function tlsOptions(
  credentials: TlsCredentials,
): SecureContextOptions & CommonConnectionOptions {
  return {
    minVersion: "TLSv1.3",
    cert: credentials.certificate,
    key: credentials.key,
    // Without this, Node trusts the public authorities of the web.
    ca: [...credentials.authorities],
    requestCert: true,
    rejectUnauthorized: true,
    secureOptions: constants.SSL_OP_NO_TICKET,
  };
}
