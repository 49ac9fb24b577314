/** The automatic certificate of a host name. Not part of Docker's API. Times are in RFC 3339. */
export interface CertificateJson {
  readonly Host: string;
  /** `pending`: none yet. `temporary`: a public name has one of the swarm's own authority, which browsers do not trust. */
  readonly State: "pending" | "temporary" | "valid" | "expired";
  /** Absent while it is pending, like the next five fields. `swarm`: the swarm's own authority. */
  readonly Source?: "acme" | "swarm" | undefined;
  /** The common name of the issuer. */
  readonly Issuer?: string | undefined;
  /** In hexadecimal digits. */
  readonly Serial?: string | undefined;
  readonly NotBefore?: string | undefined;
  readonly NotAfter?: string | undefined;
  readonly RenewAt?: string | undefined;
  /** Why it has none from the ACME authority, or why the renewal fails. */
  readonly Problem?:
    | {
        /** `no-authority`, `dns`, `connection`, `rate-limit`, `refused` or `authority`. */
        readonly Cause: string;
        readonly Message: string;
      }
    | undefined;
  /** Present after a failed attempt. */
  readonly NextAttempt?: string | undefined;
  /** Whether a renewal that a user asked for is under way. */
  readonly Renewing: boolean;
  /** All of this in sentences. */
  readonly Summary: string;
}
