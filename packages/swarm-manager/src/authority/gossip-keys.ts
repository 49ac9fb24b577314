import type { SwarmKeys } from "@waggle/swarm-state";
import { GOSSIP_KEY_INTERVAL_MS_MIN, PROPAGATION_MS } from "./limits.ts";

/** Age at which the gossip key is replaced, in milliseconds: 12 hours. */
const GOSSIP_KEY_LIFETIME_MS = 43_200_000;

/** When {@link rotateGossipKeys} next changes something. */
export function gossipKeysDueMs(keys: SwarmKeys): number {
  const { keys: ring, primaryId } = keys.gossip;
  const nextPrimary = ring.find(({ id }) => id > primaryId);
  return Math.min(
    newKeyDueMs(keys),
    (nextPrimary?.createdAtMs ?? Infinity) + PROPAGATION_MS,
    (ring[1]?.createdAtMs ?? Infinity) + 2 * PROPAGATION_MS,
  );
}

/**
 * Performs the steps of the gossip key rotation that are due. First all nodes accept a new key,
 * then they send with it, then they refuse older keys. Each key advances by its own age, so
 * removing more nodes does not delay locking out a node that was removed earlier.
 */
export function rotateGossipKeys(
  keys: SwarmKeys,
  nowMs: number,
  createSecret: () => string,
): SwarmKeys {
  const { keys: ring, primaryId } = keys.gossip;
  const newestOfAge = (ageMs: number): number =>
    Math.max(0, ...ring.filter((key) => key.createdAtMs + ageMs <= nowMs).map(({ id }) => id));
  const oldestId = newestOfAge(2 * PROPAGATION_MS);
  const kept = ring.filter(({ id }) => id >= oldestId);
  const needsKey = newKeyDueMs(keys) <= nowMs;
  if (needsKey) {
    kept.push({ id: (ring.at(-1)?.id ?? 0) + 1, secret: createSecret(), createdAtMs: nowMs });
  }
  return {
    ...keys,
    gossip: { keys: kept, primaryId: Math.max(primaryId, newestOfAge(PROPAGATION_MS)) },
    isGossipExposed: keys.isGossipExposed && !needsKey,
  };
}

function newKeyDueMs({ gossip, isGossipExposed }: SwarmKeys): number {
  const createdAtMs = gossip.keys.at(-1)?.createdAtMs ?? 0;
  return createdAtMs + (isGossipExposed ? GOSSIP_KEY_INTERVAL_MS_MIN : GOSSIP_KEY_LIFETIME_MS);
}
