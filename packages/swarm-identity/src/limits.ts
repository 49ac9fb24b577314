/** Bytes of a swarm secret and of every derived key: 256 bits. */
export const SECRET_BYTES = 32;

/** Base 36 digits of an object id: enough for 128 bits. */
export const OBJECT_ID_DIGITS = 25;

/** Base 36 digits of a join secret: enough for 128 bits. */
export const JOIN_SECRET_DIGITS = 25;

/** Base 36 digits of a swarm's fingerprint: enough for a 256-bit hash. */
export const FINGERPRINT_DIGITS = 50;

/** Characters of a join token. Longer texts are refused without parsing. */
export const TOKEN_LENGTH_MAX = 256;

/** Characters of a derived key's purpose. */
export const PURPOSE_LENGTH_MAX = 64;

/**
 * Characters of a PEM text with certificates or a key. Longer texts are refused without parsing.
 */
export const CERTIFICATE_LENGTH_MAX = 65_536;

/** Characters of a certificate request in PEM. Longer ones are refused without parsing. */
export const REQUEST_LENGTH_MAX = 4_096;

/**
 * Maximum length of a certificate chain: the node certificate, and one for each of the last four
 * replaced CAs.
 */
export const CHAIN_LENGTH_MAX = 5;

/** Characters of an organization, role or node id in a certificate: a DNS label has no more. */
export const NAME_LENGTH_MAX = 63;

/** Milliseconds for which the certificate of a new authority is valid: 20 years. */
export const AUTHORITY_VALIDITY_MS: number = 20 * 365 * 24 * 3_600_000;

/** Milliseconds for which an imported authority must still be valid: one year. */
export const AUTHORITY_VALIDITY_LEFT_MIN_MS: number = 365 * 24 * 3_600_000;

/**
 * Milliseconds by which a new CA certificate is backdated, for machines whose clocks are behind.
 */
export const AUTHORITY_BACKDATING_MS: number = 24 * 3_600_000;

/** Milliseconds for which the certificate of a node is valid by default: 90 days. */
export const NODE_VALIDITY_MS: number = 90 * 24 * 3_600_000;

/** Shortest validity of a node's certificate, in milliseconds: one hour. */
export const NODE_VALIDITY_MIN_MS = 3_600_000;

/** Milliseconds by which a node certificate is backdated, for machines whose clocks are behind. */
export const NODE_BACKDATING_MS = 3_600_000;

/** Bits of an RSA key that signs certificates. Shorter keys are refused. */
export const RSA_BITS_MIN = 2048;

/** Milliseconds for which the certificate of a host is valid by default: 90 days. */
export const HOST_VALIDITY_MS: number = 90 * 24 * 3_600_000;

/** Maximum bytes of one ACME response. A certificate chain takes about 4,000. */
export const ACME_ANSWER_BYTES_MAX = 65_536;

/** Characters of a URL from an ACME authority. */
export const ACME_URL_LENGTH_MAX = 1_024;

/**
 * Maximum characters of an ACME server's text in an error; the rest is truncated. Let's Encrypt's
 * link to unpause an account needs up to 1,100.
 */
export const ACME_DETAIL_LENGTH_MAX = 1_500;

/** How long an ACME authority's directory is used before it is fetched again. */
export const ACME_DIRECTORY_AGE_MS_MAX = 3_600_000;

/** How long an unused nonce is kept. The authority forgets old ones. */
export const ACME_NONCE_AGE_MS_MAX = 60_000;

/** Unused nonces in a cache. Beyond it, the oldest is dropped. */
export const ACME_NONCES_MAX = 16;

/** Started challenges and finalizations in a cache. Beyond it, the oldest is dropped. */
export const ACME_STARTED_MAX = 1_024;

/** Maximum attempts for one request while the ACME server rejects its nonce. */
export const ACME_NONCE_ATTEMPTS_MAX = 10;
