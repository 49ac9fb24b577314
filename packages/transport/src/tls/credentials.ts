import { constants, X509Certificate } from "node:crypto";
import { createSecureContext, type SecureContext, type SecureContextOptions } from "node:tls";
import { TransportError } from "../errors.ts";
import { invalid } from "../internal/failures.ts";
import { requireArray, requireType } from "../internal/argument-checks.ts";
import { isIssuer } from "./check-chain.ts";
import { ROOTS_MAX } from "./limits.ts";

/** A node's certificate, private key and trusted roots. */
export interface TlsCredentials {
  /**
   * The own certificate, followed by intermediate ones, as PEM. Without it, the node can dial, but
   * not listen.
   */
  readonly certificate?: string;
  /** The private key of `certificate`, as PEM. */
  readonly key?: string;
  /** Certificates of trusted CAs, each as PEM. With an empty array, no peer is trusted. */
  readonly roots: readonly string[];
}

/** Credentials that were checked. */
export interface ResolvedCredentials {
  /** All options of a TLS context: `setSecureContext` resets those that it does not get. */
  readonly contextOptions: SecureContextOptions;
  /** For dialing. */
  readonly context: SecureContext;
  readonly roots: readonly X509Certificate[];
  readonly hasCertificate: boolean;
}

/** Object identifier 2.5.29.14, encoded: subject key identifier. */
const subjectKeyIdentifier = Buffer.from("0603551d0e", "hex");

/**
 * The groups that a dialer offers for the key exchange. It makes a key only for the first one,
 * which every node selects, and which also resists quantum computers. By default, Node makes an
 * unused key for P-384 too, which takes four times as long.
 */
const DIAL_GROUPS = "?X25519MLKEM768:?X25519:P-256:P-384:P-521";

/** Whether OpenSSL knows `DIAL_GROUPS`. Node can be built with the system's older one. */
function hasDialGroups(): boolean {
  const [major = 0, minor = 0] = process.versions.openssl.split(".").map(Number);
  return major > 3 || (major === 3 && minor >= 5);
}

/** @throws TransportError `invalid-argument`. */
export function resolveCredentials(credentials: TlsCredentials): ResolvedCredentials {
  requireArray((credentials as TlsCredentials | undefined)?.roots, "credentials.roots");
  const { certificate, key } = credentials;
  if (certificate !== undefined) requireType(certificate, "the certificate", "string");
  if ((certificate === undefined) !== (key === undefined)) {
    throw invalid("a certificate and its key are needed together");
  }
  const roots = resolveRoots(credentials.roots);
  const contextOptions: SecureContextOptions = {
    ...(certificate === undefined ? {} : { cert: withRoot(certificate, roots), key }),
    // Without `ca`, Node trusts the public CAs of the web.
    ca: [...credentials.roots],
    minVersion: "TLSv1.3",
    // A resumed session would skip the check of the certificate.
    secureOptions: constants.SSL_OP_NO_TICKET,
  };
  try {
    const context = createSecureContext({
      ...contextOptions,
      ...(hasDialGroups() && { ecdhCurve: DIAL_GROUPS }),
    });
    return { contextOptions, context, roots, hasCertificate: certificate !== undefined };
  } catch (error) {
    throw invalid("the certificate or its key cannot be read, or they do not match", error);
  }
}

/**
 * Appends the root to a single certificate. Otherwise OpenSSL would find and verify its root in
 * each handshake, and then send the same two.
 */
function withRoot(pem: string, roots: readonly X509Certificate[]): string {
  if (pem.split("-----BEGIN").length !== 2) return pem;
  try {
    const own = new X509Certificate(pem);
    const root = roots.find((each) => !each.raw.equals(own.raw) && isIssuer(each, own));
    return root === undefined ? pem : `${pem}\n${root.toString()}`;
  } catch {
    // `createSecureContext` reports it.
    return pem;
  }
}

function resolveRoots(pems: readonly string[]): X509Certificate[] {
  if (pems.length > ROOTS_MAX) {
    throw new TransportError("invalid-argument", `at most ${ROOTS_MAX} roots are possible`, {
      limit: ROOTS_MAX,
      actual: pems.length,
    });
  }
  const roots = pems.map(parseRoot);
  const names = new Set(roots.map(({ subject }) => subject));
  // Otherwise, OpenSSL may try only the wrong one of two roots with the same name.
  if (names.size < roots.length && !roots.every(({ raw }) => raw.includes(subjectKeyIdentifier))) {
    throw invalid("roots with the same name need subject key identifiers");
  }
  return roots;
}

function parseRoot(pem: string): X509Certificate {
  requireType(pem, "a root", "string");
  if (pem.split("-----BEGIN").length !== 2) {
    throw invalid("each root must be exactly one certificate as PEM");
  }
  try {
    return new X509Certificate(pem);
  } catch (error) {
    throw invalid("a root is not a certificate as PEM", error);
  }
}
