import { randomBytes } from "node:crypto";
import { IdentityError } from "./errors.ts";
import { toBase36 } from "./internal/base36.ts";
import { FINGERPRINT_DIGITS, JOIN_SECRET_DIGITS, TOKEN_LENGTH_MAX } from "./limits.ts";
import { equalSecrets, hkdf } from "./secret.ts";

/** The content of a join token. */
export interface JoinToken {
  /** Identifies the swarm; see `authorityFingerprint` and `swarmFingerprint`. */
  readonly fingerprint: string;
  /** Authorises the machine; see `createJoinSecret`. */
  readonly secret: string;
  /**
   * Whether `fingerprint` is an `authorityFingerprint`. Such tokens begin with `SWMTKN`, as in
   * Docker. Default: no.
   */
  readonly pinsAuthority?: boolean;
}

const PREFIX = "SWMTKN";
const SHARED_SECRET_PREFIX = "WGTKN";
const VERSION = "1";
const digitsPattern = /^[0-9a-z]+$/;

/** Creates a join secret: 128 random bits as 25 digits in base 36. */
export function createJoinSecret(): string {
  return toBase36(randomBytes(16), JOIN_SECRET_DIGITS);
}

/**
 * Formats a join token: `SWMTKN-1-<fingerprint, 50 digits>-<secret, 25 digits>`, or `WGTKN-1-…`
 * without `pinsAuthority`.
 * @throws IdentityError `bad-token` if a part has the wrong format.
 */
export function formatJoinToken({ fingerprint, secret, pinsAuthority = false }: JoinToken): string {
  checkPart("fingerprint", fingerprint, FINGERPRINT_DIGITS);
  checkPart("secret", secret, JOIN_SECRET_DIGITS);
  return `${pinsAuthority ? PREFIX : SHARED_SECRET_PREFIX}-${VERSION}-${fingerprint}-${secret}`;
}

/**
 * Parses a join token. Spaces and quotes around it are ignored.
 * @throws IdentityError `bad-token` with the reason, for the user who pasted it.
 */
export function parseJoinToken(text: string): JoinToken {
  if (text.length > TOKEN_LENGTH_MAX) {
    throw badToken(`it is longer than ${TOKEN_LENGTH_MAX} characters`);
  }
  const trimmed = withoutQuotes(text.trim()).trim();
  if (trimmed === "") throw badToken("it is empty");
  const [prefix, version, fingerprint, secret, ...more] = trimmed.split("-");
  if (prefix !== PREFIX && prefix !== SHARED_SECRET_PREFIX) {
    throw badToken(`it does not begin with ${PREFIX}-`);
  }
  if (version !== VERSION) {
    throw badToken("it is of another version; this program reads version 1");
  }
  if (fingerprint === undefined || secret === undefined) {
    throw badToken("its end is missing; was it copied whole?");
  }
  if (more.length > 0) throw badToken("it has more parts than a token has");
  checkPart("fingerprint", fingerprint, FINGERPRINT_DIGITS);
  checkPart("secret", secret, JOIN_SECRET_DIGITS);
  return prefix === PREFIX ? { fingerprint, secret, pinsAuthority: true } : { fingerprint, secret };
}

/**
 * Derives the pre-shared key with which a joining machine and a manager authenticate each other:
 * HKDF-SHA-256 of the join secret as ASCII, without salt, info `waggle swarm/1 join`.
 * @throws IdentityError `bad-secret`.
 */
export function joinKey(secret: string): Uint8Array {
  if (secret.length !== JOIN_SECRET_DIGITS || !digitsPattern.test(secret)) {
    throw new IdentityError(
      "bad-secret",
      `a join secret has ${JOIN_SECRET_DIGITS} digits or lower-case letters`,
    );
  }
  return hkdf(Buffer.from(secret, "latin1"), "waggle swarm/1 join");
}

/** Compares join secrets or fingerprints in constant time. */
export function equalJoinSecrets(left: string, right: string): boolean {
  return equalSecrets(Buffer.from(left, "utf8"), Buffer.from(right, "utf8"));
}

function withoutQuotes(text: string): string {
  return (
    /^(?:"(.*)"|'(.*)'|“(.*)”|‘(.*)’)$/s
      .exec(text)
      ?.slice(1)
      .find((inner) => inner) ?? text
  );
}

function checkPart(name: string, text: string, digits: number): void {
  if (text.length !== digits) {
    throw badToken(
      `its ${name} has ${text.length} characters instead of ${digits}; was it copied whole?`,
    );
  }
  if (!digitsPattern.test(text)) {
    throw badToken(`its ${name} has characters other than digits and lower-case letters`);
  }
}

function badToken(reason: string): IdentityError {
  return new IdentityError("bad-token", `this is no join token: ${reason}`);
}
