import { randomBytes } from "node:crypto";
import { deriveKey, joinKey, SECRET_BYTES } from "@waggle/swarm-identity";
import type { Cluster } from "@waggle/swarm-state";
import type { PreSharedKey, SealedKeys } from "@waggle/transport/sealed";
import { dialsWithSharedKeys, fromBase64, type Identity } from "../base/identity/identity.ts";
import { ruleOf, type SharedKeyId } from "../peer/network/protocols.ts";

type KeyHolder = Pick<Identity, "nodeKey" | "manager" | "credentials" | "trust">;

/**
 * The secret of a swarm that an earlier release created. Only its managers have it, until
 * `swarm-node ca finish`.
 */
export function sharedSecretOf({ manager, trust }: KeyHolder): Uint8Array | undefined {
  if (manager === undefined) return undefined;
  return trust?.sharedSecret === undefined ? manager.swarmSecret : fromBase64(trust.sharedSecret);
}

/** Derives the key that all nodes of an earlier release have. It does not reveal the secret. */
export function nodeKeyOf(sharedSecret: Uint8Array): Uint8Array {
  return deriveKey(sharedSecret, "node");
}

/** Whether this node accepts a shared key for the protocol. */
export function acceptsSharedKey(holder: KeyHolder, protocol: string, keyId: string): boolean {
  const rule = ruleOf(protocol);
  if (rule?.sharedKeys.some((id) => id === keyId) !== true) return false;
  return rule.issuesCertificates === true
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
    secret: fromBase64(secret),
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
