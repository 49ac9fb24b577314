import { IdentityError } from "./errors.ts";
import { FINGERPRINT_DIGITS, JOIN_SECRET_DIGITS } from "./limits.ts";

/** What a user needs to add a key to a swarm. */
export interface Invitation {
  /** Where the managers listen, as `host:port`. */
  readonly addresses: readonly string[];
  /** The `authorityFingerprint` of the authority that signs the managers' certificates. */
  readonly fingerprint: string;
  /** The invitation's secret, from `createJoinSecret`. */
  readonly secret: string;
}

const PREFIX = "WGLINV-1-";

/** The fixed-length fields come last, so a truncated invitation does not match. */
const FORMAT = new RegExp(
  `^${PREFIX}([\\w-]*)-([0-9a-z]{${FINGERPRINT_DIGITS}})-([0-9a-z]{${JOIN_SECRET_DIGITS}})$`,
);

/** Writes an invitation as one word that needs no quotes in a shell. */
export function formatInvitation({ addresses, fingerprint, secret }: Invitation): string {
  return `${PREFIX}${Buffer.from(addresses.join()).toString("base64url")}-${fingerprint}-${secret}`;
}

/**
 * Parses an invitation. Ignores white space, which mail programs insert.
 * @throws IdentityError `bad-token`
 */
export function parseInvitation(text: string): Invitation {
  const [, encoded = "", fingerprint, secret] = FORMAT.exec(text.replace(/\s/g, "")) ?? [];
  if (fingerprint === undefined || secret === undefined) {
    throw new IdentityError(
      "bad-token",
      `this is not a complete invitation. Copy the whole word that begins with ${PREFIX}`,
    );
  }
  const addresses = Buffer.from(encoded, "base64url").toString().split(",");
  return { addresses: addresses.filter((address) => address !== ""), fingerprint, secret };
}
