import { optional, record } from "../../helpers/schema/composites.ts";
import { number, oneOf } from "../../helpers/schema/scalars.ts";
import type { Schema } from "../../helpers/schema/schema.ts";
import { longText, shortText } from "./fields.ts";
import { metaFields, type ObjectWithoutSpec } from "./meta.ts";

/** The swarm's account at an ACME CA. */
export interface AcmeAccount {
  readonly directoryUrl: string;
  /**
   * The roots that the CA's HTTPS server is checked against, as PEM. Default: the roots built into
   * Node.js.
   */
  readonly trustedRoots?: string | undefined;
  readonly email?: string | undefined;
  /** The terms that the user accepted, if the CA has any. */
  readonly termsUrl?: string | undefined;
  /** The account's address at the CA. */
  readonly url: string;
  /** The account key, as PEM. The control API never returns it. */
  readonly key: string;
  /**
   * The thumbprint of the public key (RFC 7638). The response to an `http-01` challenge is its
   * token, a dot, and this value.
   */
  readonly thumbprint: string;
  /**
   * Rate limiter state: each order advances this time, and orders wait while it is too far in the
   * future.
   */
  readonly ordersUntilMs: number;
}

/** The certificate authorities for route host names. There is at most one such object. */
export interface Issuers extends ObjectWithoutSpec {
  readonly kind: "issuers";
  /** The ACME account. Absent until a user configures an ACME CA. */
  readonly acme?: AcmeAccount | undefined;
  /**
   * The swarm's internal CA for routes, as PEM; separate from the node CA. Absent until a host name
   * needs it.
   */
  readonly own?: { readonly certificate: string; readonly key: string } | undefined;
  /**
   * When a compromised root of the node CA was replaced. Route certificates ordered before that
   * time are replaced too.
   */
  readonly exposedUntilMs?: number | undefined;
}

/** Schema of {@link Issuers}. */
export const issuersSchema: Schema<Issuers> = record<Issuers>({
  ...metaFields,
  kind: oneOf(["issuers"]),
  acme: optional(
    record<AcmeAccount>({
      directoryUrl: shortText,
      trustedRoots: optional(longText),
      email: optional(shortText),
      termsUrl: optional(shortText),
      url: shortText,
      key: longText,
      thumbprint: shortText,
      ordersUntilMs: number(),
    }),
  ),
  own: optional(record({ certificate: longText, key: longText })),
  exposedUntilMs: optional(number()),
});
