import type { AcmeAccount } from "@waggle/swarm-state";
import type { CertificateView } from "./describe.ts";

/** A request to name the ACME authority. */
export interface AcmeRequest {
  readonly directoryUrl: string;
  /** Without it, the call fails with the address of the terms, and changes nothing. */
  readonly acceptsTerms: boolean;
  readonly email?: string | undefined;
  /** The roots of the authority's HTTPS server, as PEM. Default: those of Node. */
  readonly trustedRoots?: string | undefined;
  /** For external account binding. It is not stored. */
  readonly externalAccount?: { readonly keyId: string; readonly hmacKey: string } | undefined;
}

/** The authorities for routes, without their keys. */
export interface IssuersView {
  readonly acme?: Omit<AcmeAccount, "key" | "ordersUntilMs"> | undefined;
  /** The root of the swarm's own authority, as PEM. */
  readonly ownRoot?: string | undefined;
}

/** Reads of the automatic certificates of routes. */
export interface CertificateReads {
  /** Sorted by name. With `host`, at most that one. */
  listCertificates(selection?: {
    readonly host?: string | undefined;
  }): Promise<readonly CertificateView[]>;
  getIssuers(): Promise<IssuersView>;
}

/** Writes of the automatic certificates of routes. */
export interface CertificateWrites {
  /** Creates an account at the authority, or updates the present one. Certificates of another authority are replaced. */
  setAcmeAuthority(request: AcmeRequest): Promise<void>;
  /** Forgets this account, unless another has replaced it. Certificates stay, and are not renewed. */
  unsetAcmeAuthority(request: { readonly accountUrl: string }): Promise<void>;
  /** Begins a renewal. It has ended when `isRequested` is false, and has failed if there is a `problem` then. */
  renewCertificate(request: { readonly host: string }): Promise<void>;
}
