import type { AcmeAccount } from "@waggle/swarm-state";
import type { CertificateView } from "./describe.ts";

/** A request to configure the ACME certificate authority (CA). */
export interface AcmeRequest {
  readonly directoryUrl: string;
  /**
   * Whether the user accepts the CA's terms of service. If not, the call fails with their URL, and
   * changes nothing.
   */
  readonly acceptsTerms: boolean;
  readonly email?: string | undefined;
  /** The trusted roots for the CA's HTTPS server, as PEM. Default: those of Node.js. */
  readonly trustedRoots?: string | undefined;
  /** For external account binding. It is not stored. */
  readonly externalAccount?: { readonly keyId: string; readonly hmacKey: string } | undefined;
}

/** The CAs that issue route certificates, without their keys. */
export interface IssuersView {
  readonly acme?: Omit<AcmeAccount, "key" | "ordersUntilMs"> | undefined;
  /** The root of the swarm's own authority, as PEM. */
  readonly ownRoot?: string | undefined;
}

/** Reads of the automatic certificates of routes. */
export interface CertificateReads {
  /** Lists certificates by host name, or only that of `host`. */
  listCertificates(selection?: {
    readonly host?: string | undefined;
  }): Promise<readonly CertificateView[]>;
  getIssuers(): Promise<IssuersView>;
}

/** Writes of the automatic certificates of routes. */
export interface CertificateWrites {
  /**
   * Creates an ACME account, or updates the current one. Certificates from another CA are replaced.
   */
  setAcmeAuthority(request: AcmeRequest): Promise<void>;
  /**
   * Forgets this account, unless another has replaced it. Certificates stay, and are not renewed.
   */
  unsetAcmeAuthority(request: { readonly accountUrl: string }): Promise<void>;
  /**
   * Begins a renewal. It has ended when `isRequested` is false, and has failed if there is a
   * `problem` then.
   */
  renewCertificate(request: { readonly host: string }): Promise<void>;
}
