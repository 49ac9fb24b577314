import { type KeyObject, randomBytes } from "node:crypto";
import { assert } from "../internal/assert.ts";
import { decrypt, encrypt } from "./aead.ts";
import { deriveDatagramKey } from "./key-schedule.ts";
import type { KeySet } from "./keys.ts";
import {
  DATAGRAM_COUNTER_BYTES,
  DATAGRAM_SALT_BYTES,
  DATAGRAM_SENDERS_MAX,
  REKEY_DATAGRAMS,
  TAG_BYTES,
} from "./limits.ts";

const VERSION = 1;
const NONCE_BYTES = 12;

interface SenderKey {
  readonly secret: KeyObject;
  readonly key: KeyObject;
}

/**
 * The local sender: the header before the counter, and the number of datagrams with the current
 * key.
 */
interface OwnSender extends SenderKey {
  readonly head: Uint8Array;
  count: number;
}

/**
 * Encrypts datagrams for one socket:
 *
 * ```text
 * version 1 | length, key id | salt (16) | counter (8) | ciphertext | tag (16)
 * ```
 *
 * Each socket has its own key, derived with a random salt, and a counter. So nonces never repeat,
 * however many nodes share the pre-shared key. The header is authenticated.
 */
export class DatagramSealer {
  #sender: OwnSender | undefined;

  seal(keys: KeySet, data: Uint8Array): Uint8Array {
    const secret = keys.byId.get(keys.datagramId);
    assert(secret !== undefined, "a set of keys has the one that seals datagrams");
    if (this.#sender?.secret !== secret || this.#sender.count >= REKEY_DATAGRAMS) {
      this.#sender = newSender(keys.datagramId, secret);
    }
    const sender = this.#sender;
    const counter = Buffer.alloc(DATAGRAM_COUNTER_BYTES);
    counter.writeUIntBE(sender.count, 2, 6);
    sender.count += 1;
    return encrypt(sender.key, nonceOf(counter), Buffer.concat([sender.head, counter]), data);
  }
}

function newSender(keyId: string, secret: KeyObject): OwnSender {
  const salt = randomBytes(DATAGRAM_SALT_BYTES);
  const id = Buffer.from(keyId, "latin1");
  const head = Buffer.concat([Uint8Array.of(VERSION, id.length), id, salt]);
  return { secret, key: deriveDatagramKey(secret, salt), head, count: 0 };
}

/** Decrypts datagrams of any sender. Caches the keys of authenticated senders. */
export class DatagramOpener {
  readonly #senders = new Map<string, SenderKey>();

  /** Returns undefined if the datagram has no accepted key or was modified. */
  open(keys: KeySet, datagram: Uint8Array): Uint8Array | undefined {
    const idBytes = datagram[1];
    if (datagram[0] !== VERSION || idBytes === undefined) return undefined;
    const saltAt = 2 + idBytes;
    const counterAt = saltAt + DATAGRAM_SALT_BYTES;
    const headBytes = counterAt + DATAGRAM_COUNTER_BYTES;
    if (datagram.length < headBytes + TAG_BYTES) return undefined;

    const keyId = Buffer.from(datagram.subarray(2, saltAt)).toString("latin1");
    const secret = keys.acceptDatagramIds.has(keyId) ? keys.byId.get(keyId) : undefined;
    if (secret === undefined) return undefined;

    const salt = datagram.subarray(saltAt, counterAt);
    const name = Buffer.from(salt).toString("latin1");
    const known = this.#senders.get(name);
    const sender =
      known?.secret === secret ? known : { secret, key: deriveDatagramKey(secret, salt) };
    const nonce = nonceOf(datagram.subarray(counterAt, headBytes));
    const data = decrypt(sender.key, nonce, datagram, headBytes);
    if (data !== undefined) this.#remember(name, sender);
    return data;
  }

  #remember(name: string, sender: SenderKey): void {
    // Moves the entry to the end of the map, which makes it the newest. The oldest one is deleted.
    this.#senders.delete(name);
    this.#senders.set(name, sender);
    if (this.#senders.size <= DATAGRAM_SENDERS_MAX) return;
    const [oldest = name] = this.#senders.keys();
    this.#senders.delete(oldest);
  }
}

function nonceOf(counter: Uint8Array): Uint8Array {
  const nonce = new Uint8Array(NONCE_BYTES);
  nonce.set(counter, NONCE_BYTES - DATAGRAM_COUNTER_BYTES);
  return nonce;
}
