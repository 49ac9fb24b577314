import { createSecretKey, type KeyObject, randomBytes } from "node:crypto";
import { warn } from "../internal/callbacks.ts";
import { invalid } from "../internal/failures.ts";
import {
  isBytes,
  invalidValueError,
  requireArray,
  requireType,
} from "../internal/argument-checks.ts";
import { KEY_ID_BYTES_MAX } from "../limits.ts";
import { KEYS_MAX, SECRET_BYTES } from "./limits.ts";

/** A secret that both sides have, and its id. */
export interface PreSharedKey {
  /** 1 to 16 ASCII letters, digits, `.`, `_`, `-`. It is sent in the clear. */
  readonly id: string;
  /**
   * 32 bytes from a secure random generator or a key derivation; never a password. The bytes are
   * copied.
   */
  readonly secret: Uint8Array;
}

/** The keys of a transport and their purposes. */
export interface SealedKeys {
  /** At least one. `dial` uses the first one by default. */
  readonly keys: readonly PreSharedKey[];
  /** Keys that listeners accept. Default: all. */
  readonly acceptKeyIds?: readonly string[];
  /** Key for outgoing datagrams. Default: the first. */
  readonly datagramKeyId?: string;
  /**
   * Keys for incoming datagrams. Default: only `datagramKeyId`, so that a key for streams, such as
   * a join key, gives no access to datagrams. During a rotation, accept both the old and the new
   * one.
   */
  readonly acceptDatagramKeyIds?: readonly string[];
}

/** Validated {@link SealedKeys}, with the secrets as key objects. */
export interface KeySet {
  readonly defaultId: string;
  readonly byId: ReadonlyMap<string, KeyObject>;
  readonly acceptIds: ReadonlySet<string>;
  readonly datagramId: string;
  readonly acceptDatagramIds: ReadonlySet<string>;
  /** Replaces an unknown key, so that the response to an unknown id looks like any other. */
  readonly decoy: KeyObject;
}

const idPattern = /^[A-Za-z0-9._-]+$/;

/**
 * Validates the keys. Error messages contain no secrets.
 * @throws TransportError `invalid-argument`.
 */
export function resolveKeys(options: SealedKeys): KeySet {
  const { keys } = options;
  requireArray(keys, "keys");
  const first = keys[0];
  if (first === undefined || keys.length > KEYS_MAX) {
    throw invalid(`there must be 1 to ${KEYS_MAX} keys, not ${keys.length}`);
  }
  const byId = new Map<string, KeyObject>();
  for (const { id, secret } of keys) {
    requireType(id, "the id of a key", "string");
    if (!isBytes(secret)) {
      const error = invalidValueError(`the secret of key ${id} must be random bytes`, secret);
      if (typeof secret !== "string") throw error;
      // A string is a weak key, but existing nodes that use one must still start, so only warn.
      warn(keys, "keys", error);
    }
    if (!idPattern.test(id) || id.length > KEY_ID_BYTES_MAX) {
      throw invalid(
        `a key id must have 1 to ${KEY_ID_BYTES_MAX} ASCII letters, digits, ".", "_" or "-"`,
      );
    }
    if (secret.length !== SECRET_BYTES) throw invalid(`key ${id} must have ${SECRET_BYTES} bytes`);
    if (byId.has(id)) throw invalid(`key ${id} occurs twice`);
    byId.set(id, createSecretKey(secret));
  }
  const datagramId = options.datagramKeyId ?? first.id;
  const acceptIds = new Set(options.acceptKeyIds ?? byId.keys());
  const acceptDatagramIds = new Set(options.acceptDatagramKeyIds ?? [datagramId]);
  for (const id of [datagramId, ...acceptIds, ...acceptDatagramIds]) {
    if (!byId.has(id)) throw invalid(`key ${id} is not in keys`);
  }
  const decoy = createSecretKey(randomBytes(SECRET_BYTES));
  return { defaultId: first.id, byId, acceptIds, datagramId, acceptDatagramIds, decoy };
}
