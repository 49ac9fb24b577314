import { LIST_ITEMS_MAX } from "../limits.ts";
import { list, optional, record } from "../../helpers/schema/composites.ts";
import { flag, number, oneOf } from "../../helpers/schema/scalars.ts";
import type { Schema } from "../../helpers/schema/schema.ts";
import { count, longText, requiredName, shortText } from "./fields.ts";
import { metaFields, type ObjectWithoutSpec } from "./meta.ts";

/**
 * A certificate with its private key. Times are Unix milliseconds, by the issuer's clock unless a
 * field says otherwise.
 */
export interface KeyedCertificate {
  /** The certificate, then those of its issuers, as PEM. */
  readonly chain: string;
  /** The private key, as PEM. The control API never returns it. */
  readonly key: string;
  /** The directory of the ACME CA that issued it. Absent: the swarm's own CA did. */
  readonly directoryUrl?: string | undefined;
  /** The common name of the issuer. */
  readonly issuerName: string;
  /** In hexadecimal digits. */
  readonly serial: string;
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
  readonly renewAtMs: number;
  /**
   * When the certificate was ordered, by the leader's clock for state timestamps, which never goes
   * back.
   */
  readonly orderedAtMs: number;
  /**
   * When to query the CA for the renewal time (RFC 9773), by the same clock as `orderedAtMs`.
   * Absent: never.
   */
  readonly askAtMs?: number | undefined;
}

/** An order at the ACME CA. A new leader continues it. */
export interface CertificateOrder {
  /** The key of the next certificate, as PEM. */
  readonly key: string;
  /** Absent until the CA has answered. */
  readonly url?: string | undefined;
  readonly startedAtMs: number;
}

const CAUSES = ["dns", "connection", "rate-limit", "refused", "authority"] as const;

/** Why the last attempt to get a certificate failed. */
export interface CertificateProblem {
  /**
   * - `dns`: the name has no address, or that of another machine.
   * - `connection`: port 80 does not respond, or another server does.
   * - `rate-limit`: a limit of the CA is reached.
   * - `refused`: the CA does not issue for this name or account.
   * - `authority`: the CA cannot be reached, or its response is wrong.
   */
  readonly cause: (typeof CAUSES)[number];
  readonly message: string;
  /**
   * Whether the leader's self-check, which fetches a challenge, is failing. As soon as it passes,
   * the leader orders without further backoff.
   */
  readonly isCheckFailing: boolean;
}

/** The automatic certificate of a host name. It outlives the name's routes, until it expires. */
export interface Certificate extends ObjectWithoutSpec {
  readonly kind: "certificate";
  /** The host name, in lower case. */
  readonly name: string;
  /** The certificate that nodes serve. Absent until the first one is issued. */
  readonly issued?: KeyedCertificate | undefined;
  /**
   * The account to which the next five fields apply. With another account, they count as absent
   * or 0.
   */
  readonly accountUrl?: string | undefined;
  readonly order?: CertificateOrder | undefined;
  readonly problem?: CertificateProblem | undefined;
  /** Failed attempts since the last success. */
  readonly failures: number;
  /** When the last orders failed, the oldest first. */
  readonly failedAtMs?: readonly number[] | undefined;
  /**
   * The end of the back-off, or of the pause after a success. By the leader's clock for state
   * timestamps, like the times above.
   */
  readonly nextAttemptMs: number;
  /** Whether a user has asked for a renewal, and its attempt has not ended. */
  readonly isRequested?: boolean | undefined;
}

/** Schema of {@link Certificate}. */
export const certificateSchema: Schema<Certificate> = record<Certificate>({
  ...metaFields,
  kind: oneOf(["certificate"]),
  name: requiredName,
  issued: optional(
    record<KeyedCertificate>({
      chain: longText,
      key: longText,
      directoryUrl: optional(shortText),
      issuerName: shortText,
      serial: shortText,
      notBeforeMs: number(),
      notAfterMs: number(),
      renewAtMs: number(),
      orderedAtMs: number(),
      askAtMs: optional(number()),
    }),
  ),
  accountUrl: optional(shortText),
  order: optional(
    record<CertificateOrder>({ key: longText, url: optional(shortText), startedAtMs: number() }),
  ),
  problem: optional(
    record<CertificateProblem>({ cause: oneOf(CAUSES), message: longText, isCheckFailing: flag }),
  ),
  failures: count,
  failedAtMs: optional(list(number(), LIST_ITEMS_MAX)),
  nextAttemptMs: number(),
  isRequested: optional(flag),
});
