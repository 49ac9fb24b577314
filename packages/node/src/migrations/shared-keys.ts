// Swarms of 0.0.0 and of early builds of 0.1.0 have no certificates. Their nodes authenticate with
// keys from one shared secret, until each has its first certificate. Fixtures: 59845c1 and 0.1.0.
import { randomBytes } from "node:crypto";
import { deriveKey, joinKey, SECRET_BYTES } from "@waggle/swarm-identity";
import type { Cluster } from "@waggle/swarm-state";
import type { PreSharedKey, SealedKeys } from "@waggle/transport/sealed";
import { dialsWithSharedKeys, type Identity } from "../base/identity/identity.ts";
import { PROTOCOLS } from "../peer/network/protocols.ts";

type KeyHolder = Pick<Identity, "nodeKey" | "manager" | "credentials" | "trust">;

/** Ids of the keys that are derived from the swarm's secret and from join tokens. */
type SharedKeyId = "manager" | "node" | "join-worker" | "join-manager";

/** The key ids of join tokens that do not pin a root certificate. */
export const JOIN_KEY_IDS = ["join-worker", "join-manager"] as const;

/**
 * The protocols that lead to a first certificate, with the keys that they accept. Dialers use the
 * first key. Managers need a leader to issue certificates, and workers a session to learn of it.
 */
const KEY_IDS = new Map<string, readonly SharedKeyId[]>([
  [PROTOCOLS.raft.name, ["manager"]],
  [PROTOCOLS.raftSnapshot.name, ["manager"]],
  [PROTOCOLS.managerCalls.name, ["manager"]],
  [PROTOCOLS.gossip.name, ["node", "manager"]],
  [PROTOCOLS.session.name, ["node", "manager"]],
  [PROTOCOLS.renew.name, ["node", "manager"]],
  [PROTOCOLS.join.name, JOIN_KEY_IDS],
]);

/** The shared secret. Only managers have it, until `swarm-node ca finish`. */
function sharedSecretOf({ manager, trust }: KeyHolder): Uint8Array | undefined {
  if (manager === undefined) return undefined;
  return trust?.sharedSecret === undefined
    ? manager.swarmSecret
    : Uint8Array.fromBase64(trust.sharedSecret);
}

/** Derives the key that all nodes have. It does not reveal the secret. */
export function nodeKeyOf(sharedSecret: Uint8Array): Uint8Array {
  return deriveKey(sharedSecret, "node");
}

/** The shared key with which this node dials the protocol. `undefined`: it uses TLS. */
export function sharedKeyToDial(holder: KeyHolder, protocol: string): SharedKeyId | undefined {
  const isShared =
    protocol === PROTOCOLS.renew.name
      ? holder.credentials === undefined
      : dialsWithSharedKeys(holder);
  return isShared ? KEY_IDS.get(protocol)?.[0] : undefined;
}

/** Whether this node accepts a shared key for the protocol. */
export function acceptsSharedKey(holder: KeyHolder, protocol: string, keyId: string): boolean {
  if (KEY_IDS.get(protocol)?.some((id) => id === keyId) !== true) return false;
  // A node that was down can get its certificate until `swarm-node ca finish`.
  return protocol === PROTOCOLS.renew.name || protocol === PROTOCOLS.join.name
    ? sharedSecretOf(holder) !== undefined
    : holder.nodeKey !== undefined;
}

/**
 * The keys of the sealed transport: gossip keys for datagrams, and shared keys while the swarm has
 * some.
 */
export function sealedKeysOf(
  holder: KeyHolder,
  joinSecrets: Cluster["joinSecrets"] | undefined,
): SealedKeys & { readonly acceptKeyIds: readonly string[] } {
  const shared = sharedKeysOf(holder, joinSecrets);
  const ring = holder.trust?.gossip;
  const gossip = (ring?.keys ?? []).map(({ id, secret }) => ({
    id: `g${id}`,
    secret: Uint8Array.fromBase64(secret),
  }));
  const hasNodeKey = holder.nodeKey !== undefined;
  // The transport needs a key before this node is a member.
  const none = { id: "none", secret: randomBytes(SECRET_BYTES) };
  const primaryId = ring === undefined ? none.id : `g${ring.primaryId}`;
  return {
    keys: [none, ...shared, ...gossip],
    acceptKeyIds: shared.map(({ id }) => id),
    datagramKeyId: hasNodeKey && dialsWithSharedKeys(holder) ? "node" : primaryId,
    acceptDatagramKeyIds: [...gossip.map(({ id }) => id), ...(hasNodeKey ? ["node"] : [])],
  };
}

function sharedKeysOf(
  holder: KeyHolder,
  joinSecrets: Cluster["joinSecrets"] | undefined,
): PreSharedKey[] {
  const secret = sharedSecretOf(holder);
  const keys: Record<SharedKeyId, Uint8Array | undefined> = {
    node: holder.nodeKey ?? (secret && nodeKeyOf(secret)),
    manager: secret && deriveKey(secret, "manager"),
    "join-worker": secret && joinSecrets && joinKey(joinSecrets.worker),
    "join-manager": secret && joinSecrets && joinKey(joinSecrets.manager),
  };
  return Object.entries(keys).flatMap(([id, key]) =>
    key === undefined ? [] : [{ id, secret: key }],
  );
}
