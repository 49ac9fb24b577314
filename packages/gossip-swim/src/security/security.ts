import type { KeyRing, RingKey } from "./key-ring.ts";
import { SecurityError } from "./errors.ts";
import { labelBytesMax } from "./limits.ts";
import { createNonceSource } from "./nonce.ts";

/** First byte of packets and streams with a label. */
export const LABEL_MARK = 244;

/**
 * Protection against other clusters and outsiders. All nodes of a cluster need the same options.
 */
export interface SecurityOptions {
  /** The shared encryption keys. Default: none, which needs loopback or `plaintext`. */
  readonly keyRing?: KeyRing | undefined;
  /**
   * Name of the cluster, 1 to 255 bytes. Prevents nodes of two clusters from mixing by mistake. It
   * is sent in the clear, so it is no protection against attackers unless there are keys. Default:
   * none.
   */
  readonly label?: string | undefined;
  /**
   * Whether to reject unencrypted messages if there are keys. Default true. To enable encryption in
   * a running cluster without an interruption, restart all nodes three times: first with keys, and
   * both this and `verifyOutgoing` false; then with `verifyOutgoing` true; then with both true.
   */
  readonly verifyIncoming?: boolean | undefined;
  /** Whether to encrypt outgoing messages if there are keys. Default true. */
  readonly verifyOutgoing?: boolean | undefined;
  /**
   * Accepts only messages without a label: for nodes behind a proxy that checks and removes it.
   * Default false.
   */
  readonly skipInboundLabelCheck?: boolean | undefined;
}

/** Validated options, prepared for fast use per packet. */
export interface Security {
  readonly keyRing: KeyRing | undefined;
  /** UTF-8; empty without a label. */
  readonly label: Uint8Array;
  /** Header of packets; empty without a label. */
  readonly labelHeader: Uint8Array;
  readonly verifyIncoming: boolean;
  readonly verifyOutgoing: boolean;
  readonly skipInboundLabelCheck: boolean;
  /** Returns a new nonce, valid until the next call. */
  readonly nextNonce: () => Uint8Array;
}

/**
 * Fills in defaults and validates the options.
 * @throws SecurityError `invalid-argument`
 */
export function createSecurity(options: SecurityOptions = {}): Security {
  // Reject anything but a real key ring: without a primary key, messages would be sent unencrypted.
  if (options.keyRing !== undefined && !hasPrimaryKey(options.keyRing)) {
    throw new SecurityError("invalid-argument", "keyRing must be the result of createKeyRing");
  }
  const label = Buffer.from(options.label ?? "");
  if (label.length > labelBytesMax) {
    throw new SecurityError("invalid-argument", `a label must not exceed ${labelBytesMax} bytes`);
  }
  return {
    keyRing: options.keyRing,
    label,
    labelHeader:
      label.length === 0 ? label : Buffer.concat([Buffer.of(LABEL_MARK, label.length), label]),
    verifyIncoming: options.verifyIncoming ?? true,
    verifyOutgoing: options.verifyOutgoing ?? true,
    skipInboundLabelCheck: options.skipInboundLabelCheck ?? false,
    nextNonce: createNonceSource(),
  };
}

function hasPrimaryKey(keyRing: Partial<KeyRing> | null): boolean {
  return keyRing?.keys?.[0]?.secret !== undefined;
}

/** The key for outgoing messages; undefined if they are not encrypted. */
export function sealingKey({ keyRing, verifyOutgoing }: Security): RingKey | undefined {
  return verifyOutgoing ? keyRing?.keys[0] : undefined;
}
