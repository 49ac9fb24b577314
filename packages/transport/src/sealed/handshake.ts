import { type KeyObject, randomBytes, timingSafeEqual } from "node:crypto";
import { TransportError } from "../errors.ts";
import type { Connection } from "../transport.ts";
import { deriveSessionKeys, type SessionKeys } from "./key-schedule.ts";
import { handshakeRefused } from "../internal/failures.ts";
import type { KeySet } from "./keys.ts";
import { HANDSHAKE_BYTES_MAX } from "./limits.ts";
import {
  decodeChallenge,
  decodeConfirm,
  decodeHello,
  encodeChallenge,
  encodeConfirm,
  encodeHello,
  NONCE_BYTES,
} from "./messages.ts";
import { RecordKind, RecordOpener, RecordSealer } from "./records.ts";

/** The result of a successful handshake. */
export interface Session {
  readonly protocol: string;
  readonly keyId: string;
  readonly sealer: RecordSealer;
  readonly opener: RecordOpener;
}

/** The inner connection, and the iterator over its frames. */
export interface InnerConnection {
  readonly connection: Connection;
  readonly frames: AsyncIterator<Uint8Array>;
}

/**
 * Performs the dialer's side of the handshake. The listener authenticates first, so that an
 * impostor learns no proof.
 *
 * ```text
 * dialer                                     listener
 *   ── hello: nonce, key id, protocol ─────────►
 *   ◄──────── challenge: nonce, proof of key ───   (with a decoy key if the id is not accepted)
 *   ── confirm: proof of key ──────────────────►
 *   ◄──────────────── ready (first record) ─────
 * ```
 */
export async function authenticateDial(
  inner: InnerConnection,
  { secret, keyId, protocol }: { secret: KeyObject; keyId: string; protocol: string },
): Promise<Session> {
  const hello = encodeHello({ nonce: randomBytes(NONCE_BYTES), keyId, protocol });
  await inner.connection.send(hello);
  const challenge = decodeChallenge(await nextMessage(inner));
  if (challenge === undefined) throw unauthenticated(inner);
  const keys = deriveSessionKeys(secret, hello, challenge.nonce);
  if (!timingSafeEqual(challenge.proof, keys.listenerProof)) throw unauthenticated(inner);
  await inner.connection.send(encodeConfirm(keys.dialerProof));
  const session = {
    protocol,
    keyId,
    sealer: new RecordSealer(keys.dialerToListener),
    opener: new RecordOpener(keys.listenerToDialer),
  };
  const ready = session.opener.open(await nextMessage(inner));
  if (ready?.kind !== RecordKind.ready) throw unauthenticated(inner);
  return session;
}

/**
 * Performs the listener's side of the handshake. An unknown key id gets a normal response, and
 * fails at the same point as a wrong proof.
 */
export async function authenticateAccept(
  inner: InnerConnection,
  options: { readonly keys: () => KeySet; readonly frameBytesMax: number },
): Promise<Session> {
  const message = await nextMessage(inner);
  const hello = decodeHello(message);
  if (hello === undefined) throw unauthenticated(inner);
  const { byId, acceptIds, decoy } = options.keys();
  const accepted = acceptIds.has(hello.keyId) ? byId.get(hello.keyId) : undefined;
  const nonce = randomBytes(NONCE_BYTES);
  const keys: SessionKeys = deriveSessionKeys(accepted ?? decoy, message, nonce);
  await inner.connection.send(encodeChallenge(nonce, keys.listenerProof));
  const proof = decodeConfirm(await nextMessage(inner));
  const proved = proof !== undefined && timingSafeEqual(proof, keys.dialerProof);
  if (!proved || accepted === undefined) throw unauthenticated(inner);
  const session = {
    protocol: hello.protocol,
    keyId: hello.keyId,
    sealer: new RecordSealer(keys.listenerToDialer),
    opener: new RecordOpener(keys.dialerToListener),
  };
  // The dialer sends nothing before `ready`, so the small limit is needed only until here.
  inner.connection.setFrameBytesMax?.(options.frameBytesMax);
  await inner.connection.send(session.sealer.seal(RecordKind.ready, new Uint8Array(0)));
  return session;
}

async function nextMessage(inner: InnerConnection): Promise<Uint8Array> {
  const result = await inner.frames.next();
  if (result.done === true) throw handshakeRefused(inner.connection.remote);
  if (result.value.length > HANDSHAKE_BYTES_MAX) throw unauthenticated(inner);
  return result.value;
}

function unauthenticated(inner: InnerConnection): TransportError {
  return new TransportError("unauthenticated", "the peer did not prove that it has the key", {
    address: inner.connection.remote,
  });
}
