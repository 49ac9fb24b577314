import type { AcmeAccount, KeyedCertificate } from "@waggle/swarm-state";
import type { CertificateAndKey } from "./crypto.ts";

/** How to reach an ACME authority. `url` is absent before the account exists. */
export type AcmeAccess = Pick<AcmeAccount, "directoryUrl" | "trustedRoots" | "key"> &
  Partial<Pick<AcmeAccount, "url">>;

/**
 * The calls to an ACME authority, as `@waggle/swarm-identity/acme` has them. They reject with an
 * error that has the `code`, `type`, `status` and `retryAfterMs` of its `AcmeError`. Any other
 * error counts as `unavailable`.
 */
export interface AcmePort {
  terms(): Promise<{
    readonly termsUrl: string | undefined;
    readonly needsExternalAccount: boolean;
  }>;
  register(registration: {
    readonly email?: string | undefined;
    readonly externalAccount?: { readonly keyId: string; readonly hmacKey: string } | undefined;
  }): Promise<string>;
  createOrder(hosts: readonly string[], replaces?: string): Promise<string>;
  advanceOrder(order: {
    readonly url: string;
    readonly hosts: readonly string[];
    readonly key: string;
    readonly isOverdue?: boolean | undefined;
  }): Promise<{ readonly chain?: string | undefined; readonly retryAfterMs?: number | undefined }>;
  renewalWindow(chain: string): Promise<
    | {
        readonly startMs: number;
        readonly endMs: number;
        readonly retryAfterMs: number | undefined;
      }
    | undefined
  >;
}

/**
 * The cryptography and the network for the certificates of routes. Keys and certificates are PEM.
 */
export interface IssuerPort {
  createKey(): string;
  thumbprint(accountKey: string): string;
  /** Creates the swarm's own authority. */
  createRoot(name: string): CertificateAndKey;
  /** Issues a certificate of that authority, by the system clock. */
  issue(root: CertificateAndKey, host: string): CertificateAndKey;
  /** Reads the first certificate. @throws if it is damaged. */
  read(
    chain: string,
  ): Pick<KeyedCertificate, "issuerName" | "serial" | "notBeforeMs" | "notAfterMs">;
  /** Creates an ACME client. The signal aborts all of its calls. */
  connect(access: AcmeAccess, signal: AbortSignal): AcmePort;
  /**
   * The IPv4 and IPv6 addresses in DNS; none if it has no record. Rejects with the system's `code`,
   * like `fetch`.
   */
  resolve(host: string, signal: AbortSignal): Promise<readonly string[]>;
  /** Sends `GET` to port 80 of the address, and follows no redirect. */
  fetch(
    target: { readonly address: string; readonly host: string; readonly path: string },
    signal: AbortSignal,
  ): Promise<{ readonly status: number; readonly body: string }>;
}
