import { LIST_ITEMS_MAX } from "../limits.ts";
import { list, optional, record } from "../../helpers/schema/composites.ts";
import { flag, number, oneOf } from "../../helpers/schema/scalars.ts";
import type { Schema } from "../../helpers/schema/schema.ts";
import { count, longText, objectId, shortText } from "./fields.ts";

/**
 * The certificate authority (CA) that signed a certificate. Both fields are DER in base64, as in
 * Docker's API.
 */
export interface Issuer {
  readonly subject: string;
  readonly publicKey: string;
}

/** A root certificate of the swarm. */
export interface Root {
  /** As PEM. */
  readonly certificate: string;
  readonly issuer: Issuer;
  /** End of its validity, in Unix milliseconds. */
  readonly notAfterMs?: number | undefined;
}

/**
 * A root CA rotation in progress. New certificates come from the new root, while nodes still trust
 * the old one.
 */
export interface RootRotation {
  readonly root: Root;
  /** The cross-signed certificate: the new root signed by the old one, as PEM. */
  readonly bridge: string;
  /**
   * Whether the old root's key may be compromised. If so, nothing that it signed is accepted after
   * the rotation.
   */
  readonly isCompromised: boolean;
}

/** A replaced root. Nodes that were down during the rotation use it to get a new certificate. */
export interface RetiredRoot {
  /** As PEM. */
  readonly certificate: string;
  /** The cross-signed certificate: the next root signed by this one, as PEM. */
  readonly bridge: string;
}

/** A key for which a manager certificate was issued. */
export interface ManagerKey {
  readonly nodeId: string;
  /** SHA-256 of the public key, in hexadecimal digits. */
  readonly keyHash: string;
  /** Unix milliseconds after which no certificate for this key is valid. */
  readonly untilMs: number;
}

/**
 * The steps from the shared secret of 0.0.0 to certificates.
 *
 * - `issuing`: nodes get their first certificates, and still connect with the shared secret.
 * - `switching`: nodes connect with certificates, and accept both.
 * - `late-nodes`: the shared secret is accepted only to get a first certificate.
 */
export type UpgradeStage = "issuing" | "switching" | "late-nodes";

/** The public part of the swarm's certificate authority. */
export interface SwarmAuthority {
  /** The root that all nodes trust. */
  readonly root: Root;
  readonly rotation?: RootRotation | undefined;
  /** Replaced roots, newest first. */
  readonly retired: readonly RetiredRoot[];
  /** Keys of former managers. Their certificates count as those of workers. */
  readonly revoked: readonly ManagerKey[];
  /** Absent if the swarm has no shared secret. */
  readonly upgrade?: { readonly stage: UpgradeStage; readonly sinceMs: number } | undefined;
}

/** A key that encrypts gossip. */
export interface GossipKey {
  /** Increases by one per key. */
  readonly id: number;
  /** 32 bytes in base64. */
  readonly secret: string;
  readonly createdAtMs: number;
}

/** The gossip keys that nodes accept. */
export interface GossipKeyRing {
  /** The oldest first. */
  readonly keys: readonly GossipKey[];
  /** The key that nodes send with. */
  readonly primaryId: number;
}

/** The secret part of the swarm CA. The control API never returns it. */
export interface SwarmKeys {
  /** Private key of the root, as PEM. */
  readonly root: string;
  /** Private key of the new root during a rotation, as PEM. */
  readonly nextRoot?: string | undefined;
  readonly gossip: GossipKeyRing;
  /** Whether a removed node knows the newest gossip key. The leader then creates another one. */
  readonly isGossipExposed: boolean;
  /** Encrypts the keys on the managers' disks: 32 bytes in base64. Present while autolock is on. */
  readonly unlock?: string | undefined;
  /** The secret of 0.0.0 in base64. Present during the upgrade. */
  readonly sharedSecret?: string | undefined;
  /**
   * The CA that signs only the server certificates of the managers' user-facing ports. Both fields
   * are PEM. Absent until the first user is created.
   */
  readonly userAuthority?: { readonly certificate: string; readonly key: string } | undefined;
}

/** The managers' record of the certificates issued to a node. */
export interface IssuedCertificate {
  /** SHA-256 of the public key, in hexadecimal digits. */
  readonly keyHash: string;
  /**
   * The key that requested the certificate. It is still accepted, because the node may not have
   * received the response.
   */
  readonly previousKeyHash?: string | undefined;
  /** Start of the certificate's validity, in Unix milliseconds. */
  readonly notBeforeMs: number;
  /** The keys to revoke when the node is no longer a manager. */
  readonly managerKeys: readonly ManagerKey[];
}

/** The root that signs new certificates. */
export function signingRoot({ root, rotation }: SwarmAuthority): Root {
  return rotation?.root ?? root;
}

/** Schema of {@link Issuer}. */
export const issuerSchema: Schema<Issuer> = record<Issuer>({
  subject: longText,
  publicKey: longText,
});

const rootSchema = record<Root>({
  certificate: longText,
  issuer: issuerSchema,
  notAfterMs: optional(number()),
});

export const managerKeys: Schema<readonly ManagerKey[]> = list(
  record<ManagerKey>({ nodeId: objectId, keyHash: shortText, untilMs: number() }),
  LIST_ITEMS_MAX,
);

export const upgradeStage: Schema<UpgradeStage> = oneOf(["issuing", "switching", "late-nodes"]);

export const gossipKeyRingSchema: Schema<GossipKeyRing> = record<GossipKeyRing>({
  keys: list(
    record<GossipKey>({ id: count, secret: shortText, createdAtMs: number() }),
    LIST_ITEMS_MAX,
  ),
  primaryId: count,
});

export const swarmAuthoritySchema: Schema<SwarmAuthority> = record<SwarmAuthority>({
  root: rootSchema,
  rotation: optional(
    record<RootRotation>({ root: rootSchema, bridge: longText, isCompromised: flag }),
  ),
  retired: list(record<RetiredRoot>({ certificate: longText, bridge: longText }), LIST_ITEMS_MAX),
  revoked: managerKeys,
  upgrade: optional(
    record<NonNullable<SwarmAuthority["upgrade"]>>({ stage: upgradeStage, sinceMs: number() }),
  ),
});

export const swarmKeysSchema: Schema<SwarmKeys> = record<SwarmKeys>({
  root: longText,
  nextRoot: optional(longText),
  gossip: gossipKeyRingSchema,
  isGossipExposed: flag,
  unlock: optional(shortText),
  sharedSecret: optional(shortText),
  userAuthority: optional(record({ certificate: longText, key: longText })),
});

export const issuedCertificateSchema: Schema<IssuedCertificate> = record<IssuedCertificate>({
  keyHash: shortText,
  previousKeyHash: optional(shortText),
  notBeforeMs: number(),
  managerKeys,
});
