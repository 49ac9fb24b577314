import type { KeyObject } from "node:crypto";
import { decrypt, encrypt } from "./aead.ts";
import { deriveNextKey } from "./key-schedule.ts";
import { BATCH_BYTES_MAX, REKEY_BYTES, REKEY_RECORDS, TAG_BYTES } from "./limits.ts";

/** Types of records. Authenticated but not encrypted. */
export const RecordKind = {
  /** Frames, each with its length. */
  frames: 0,
  /** The sender closes gracefully. Its last record. */
  goodbye: 1,
  /** The listener's first record: it accepts the dialer. */
  ready: 2,
} as const;

/** One of {@link RecordKind}. */
export type RecordKind = (typeof RecordKind)[keyof typeof RecordKind];

/** When a direction switches to its next key. Both sides must count alike. */
export interface RekeyLimits {
  readonly records: number;
  readonly bytes: number;
}

const defaultRekey: RekeyLimits = { records: REKEY_RECORDS, bytes: REKEY_BYTES };

/**
 * The key and record counter of one direction. A record is `kind | ciphertext | tag`, and its nonce
 * is its number. So a lost, repeated, moved or modified record cannot be decrypted.
 */
class RecordKeys {
  #key: KeyObject;
  readonly #rekey: RekeyLimits;
  /** Reused: a new array for each record costs a native allocation when the cipher reads it. */
  readonly #nonce = Buffer.alloc(12);
  #records = 0;
  #bytes = 0;

  constructor(key: KeyObject, rekey: RekeyLimits) {
    this.#key = key;
    this.#rekey = rekey;
  }

  /** Returns the key and nonce for the next record. The nonce is valid until the next call. */
  next(bytes: number): { readonly key: KeyObject; readonly nonce: Uint8Array } {
    if (this.#records >= this.#rekey.records || this.#bytes >= this.#rekey.bytes) {
      this.#key = deriveNextKey(this.#key);
      this.#records = 0;
      this.#bytes = 0;
    }
    const nonce = this.#nonce;
    nonce.writeUIntBE(this.#records, 6, 6);
    this.#records += 1;
    this.#bytes += bytes;
    return { key: this.#key, nonce };
  }
}

/** Encrypts the records of one direction in order. */
export class RecordSealer {
  readonly #head = Buffer.alloc(1);
  readonly #keys: RecordKeys;

  constructor(key: KeyObject, rekey: RekeyLimits = defaultRekey) {
    this.#keys = new RecordKeys(key, rekey);
  }

  seal(kind: RecordKind, plaintext: Uint8Array): Uint8Array {
    const { key, nonce } = this.#keys.next(plaintext.length);
    this.#head[0] = kind;
    return encrypt(key, nonce, this.#head, plaintext);
  }
}

/** Decrypts the records of one direction in order. */
export class RecordOpener {
  readonly #keys: RecordKeys;

  constructor(key: KeyObject, rekey: RekeyLimits = defaultRekey) {
    this.#keys = new RecordKeys(key, rekey);
  }

  /**
   * Returns undefined if this is not the next record or it was modified. Then no later one can be
   * trusted.
   */
  open(record: Uint8Array): { readonly kind: number; readonly plaintext: Uint8Array } | undefined {
    const kind = record[0];
    const bodyBytes = record.length - 1 - TAG_BYTES;
    if (kind === undefined || bodyBytes < 0) return undefined;
    const { key, nonce } = this.#keys.next(bodyBytes);
    const plaintext = decrypt(key, nonce, record, 1);
    return plaintext && { kind, plaintext };
  }
}

/**
 * Combines frames into the plaintext of one record. A big-endian u32 with its length precedes each
 * frame.
 */
export function packFrames(frames: readonly Uint8Array[]): Uint8Array {
  const total = frames.reduce((sum, frame) => sum + 4 + frame.length, 0);
  const bytes = Buffer.allocUnsafe(total);
  let at = 0;
  for (const frame of frames) {
    bytes.writeUInt32BE(frame.length, at);
    bytes.set(frame, at + 4);
    at += 4 + frame.length;
  }
  return bytes;
}

/**
 * Returns the frames of a record as views. Returns undefined if the lengths do not match, or if
 * there are more frames than senders combine: a record of 16 MiB could contain four million empty
 * frames, and each one costs more memory than its four bytes.
 */
export function unpackFrames(bytes: Uint8Array): readonly Uint8Array[] | undefined {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const frames: Uint8Array[] = [];
  let at = 0;
  while (at < bytes.length) {
    if (at + 4 > bytes.length) return undefined;
    const end = at + 4 + view.getUint32(at);
    if (end > bytes.length) return undefined;
    if (at > 0 && bytes.length > BATCH_BYTES_MAX) return undefined;
    frames.push(bytes.subarray(at + 4, end));
    at = end;
  }
  return frames;
}
