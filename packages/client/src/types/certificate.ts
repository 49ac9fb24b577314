/** The automatic certificate of a host name. Not part of Docker's API. Times are in RFC 3339. */
export interface CertificateJson {
  readonly Host: string;
  /**
   * `pending`: no certificate yet. `temporary`: a public name has a certificate from the swarm's
   * own CA, which browsers do not trust.
   */
  readonly State: "pending" | "temporary" | "valid" | "expired";
  /** Absent while it is pending, like the next five fields. `swarm`: the swarm's own CA. */
  readonly Source?: "acme" | "swarm" | undefined;
  /** The common name of the issuer. */
  readonly Issuer?: string | undefined;
  /** In hexadecimal digits. */
  readonly Serial?: string | undefined;
  readonly NotBefore?: string | undefined;
  readonly NotAfter?: string | undefined;
  readonly RenewAt?: string | undefined;
  /** Why it has none from the ACME CA, or why the renewal fails. */
  readonly Problem?:
    | {
        /** `no-authority`, `dns`, `connection`, `rate-limit`, `refused` or `authority`. */
        readonly Cause: string;
        readonly Message: string;
      }
    | undefined;
  /** Present during a back-off. */
  readonly NextAttempt?: string | undefined;
  /** Whether a route needs it. Otherwise it is deleted when it expires. */
  readonly InUse: boolean;
  /** Whether a renewal that a user asked for is in progress. */
  readonly Renewing: boolean;
  /** A human-readable summary of these fields. */
  readonly Summary: string;
}

/** The body of `POST /acme`. */
export interface AcmeRequestJson {
  readonly DirectoryURL: string;
  /**
   * Accepts the CA's terms of service. Otherwise the request fails with their URL, and changes
   * nothing.
   */
  readonly AcceptTerms?: boolean | undefined;
  readonly Email?: string | undefined;
  /** The roots of the authority's HTTPS server, as PEM. Default: the public ones. */
  readonly TrustedRoots?: string | undefined;
  /** For external account binding, with the next field. Neither is stored. */
  readonly ExternalKeyID?: string | undefined;
  /** In base64url. */
  readonly ExternalKey?: string | undefined;
}

/** The swarm's ACME CA, and its account there. */
export interface AcmeJson extends Pick<AcmeRequestJson, "DirectoryURL" | "Email" | "TrustedRoots"> {
  readonly AccountURL: string;
  /** The thumbprint of the account's public key. */
  readonly Thumbprint: string;
  /** The terms that were accepted. */
  readonly TermsURL?: string | undefined;
}
