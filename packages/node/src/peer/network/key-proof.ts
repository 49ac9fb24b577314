import { createHmac } from "node:crypto";
import { equalSecrets, SECRET_BYTES } from "@waggle/swarm-identity";
import type { GossipKeyRing } from "@waggle/swarm-state";
import { FRAME_BYTES_MAX_DEFAULT } from "@waggle/transport";
import type { TlsConnection } from "@waggle/transport/tls";
import type { Clock } from "../../base/clock.ts";
import { NodeError } from "../../base/errors.ts";
import { DIAL_TIMEOUT_MS } from "../limits.ts";

type Side = "dialer" | "listener";

/**
 * Proves that one side of a connection has a key. The proof is worthless on any other connection,
 * and for the other side.
 */
export function proveKey(
  { peer, protocol }: TlsConnection,
  side: Side,
  key: Uint8Array,
): Uint8Array {
  const binding = peer.exportKeyingMaterial(SECRET_BYTES, `EXPERIMENTAL waggle ${protocol}`);
  return createHmac("sha256", key).update(side).update(binding).digest();
}

/**
 * Both sides prove that they have one of the current gossip keys. A removed node still has a valid
 * certificate, but no such key.
 * @throws if the peer does not. The connection is closed then.
 */
export async function exchangeGossipProofs(
  connection: TlsConnection,
  side: Side,
  { keys, primaryId }: GossipKeyRing,
  clock: Clock,
): Promise<void> {
  const cancelTimer = clock.setTimer(DIAL_TIMEOUT_MS, () => connection.destroy());
  const other = side === "dialer" ? "listener" : "dialer";
  try {
    const primary = keys.find(({ id }) => id === primaryId)?.secret ?? "";
    const own = proveKey(connection, side, Uint8Array.fromBase64(primary));
    const expected = keys.map(({ secret }) =>
      proveKey(connection, other, Uint8Array.fromBase64(secret)),
    );
    if (side === "dialer") await connection.send(own);
    const proof = await firstFrame(connection);
    if (!expected.some((one) => equalSecrets(one, proof))) {
      throw new NodeError("protocol", "the peer has none of the current gossip keys");
    }
    connection.setFrameBytesMax?.(FRAME_BYTES_MAX_DEFAULT);
    if (side === "listener") await connection.send(own);
  } catch (error) {
    connection.destroy();
    throw error;
  } finally {
    cancelTimer();
  }
}

/** Reads the first frame. Returns no bytes if the connection closes first. */
async function firstFrame({ frames }: TlsConnection): Promise<Uint8Array> {
  for await (const frame of frames) return frame;
  return new Uint8Array(0);
}
