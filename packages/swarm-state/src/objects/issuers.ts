import { optional, record } from "../schema/composites.ts";
import { number, oneOf } from "../schema/scalars.ts";
import type { Schema } from "../schema/schema.ts";
import { longText, shortText } from "./fields.ts";
import { metaFields, type ObjectWithoutSpec } from "./meta.ts";

/** The swarm's account at an ACME authority. */
export interface AcmeAccount {
  readonly directoryUrl: string;
  /** The roots that the authority's HTTPS server is checked against, as PEM. Default: those of Node. */
  readonly trustedRoots?: string | undefined;
  readonly email?: string | undefined;
  /** The terms that the user accepted, if the authority has any. */
  readonly termsUrl?: string | undefined;
  /** The account's address at the authority. */
  readonly url: string;
  /** As PEM. The control API never returns it. */
  readonly key: string;
  /** Of the public key (RFC 7638). The answer to a challenge `http-01` is its token, a dot, and this. */
  readonly thumbprint: string;
  /** Each order moves this time ahead, and orders wait while it is too far ahead. That limits their rate. */
  readonly ordersUntilMs: number;
}

/** The authorities for the host names of routes. There is at most one such object. */
export interface Issuers extends ObjectWithoutSpec {
  readonly kind: "issuers";
  /** Absent until a user names an authority. */
  readonly acme?: AcmeAccount | undefined;
  /** The swarm's own authority, as PEM. It is not that of the nodes. Absent until a name needs it. */
  readonly own?: { readonly certificate: string; readonly key: string } | undefined;
  /** When a compromised root of the nodes was replaced. Certificates that were ordered before are replaced too. */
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
