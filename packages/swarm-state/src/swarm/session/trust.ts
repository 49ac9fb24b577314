import {
  gossipKeyRingSchema,
  issuerSchema,
  managerKeys,
  upgradeStage,
} from "../objects/authority.ts";
import type { GossipKeyRing, Issuer, ManagerKey, UpgradeStage } from "../objects/authority.ts";
import { count, longText, longTexts, objectId, shortText } from "../objects/fields.ts";
import type { NodeRole } from "../objects/node.ts";
import { optional, record } from "../../helpers/schema/composites.ts";
import { flag, oneOf } from "../../helpers/schema/scalars.ts";
import type { Schema } from "../../helpers/schema/schema.ts";

/**
 * The trust configuration that a node needs to verify its peers and its own certificate. The node
 * renews its certificate if its role or issuer differs from these.
 */
export interface Trust {
  /** The log index at which it was read. */
  readonly index: number;
  /** The organization in all certificates of the swarm. */
  readonly clusterId: string;
  /** The trusted root certificate, as PEM. */
  readonly root: string;
  /**
   * Replaced roots as PEM, except compromised ones. Their certificates are accepted for a renewal.
   */
  readonly retiredRoots: readonly string[];
  /** Signs new certificates. During a rotation, that is the new root. */
  readonly issuer: Issuer;
  readonly revoked: readonly ManagerKey[];
  readonly gossip: GossipKeyRing;
  readonly upgradeStage?: UpgradeStage | undefined;
  /**
   * The number of nodes, rounded up to a power of two. Nodes spread their requests over a time in
   * proportion to it.
   */
  readonly swarmSize: number;
  /**
   * `Cluster.dataPathPort`. It is here because a node needs it at its start, before it has a
   * session.
   */
  readonly dataPathPort?: number | undefined;
  /** Whether the swarm encrypts, and has several nodes. One without WireGuard then reports that. */
  readonly encryptNetworks?: boolean | undefined;
  /** The role that this node should have. */
  readonly role: NodeRole;
  readonly isRaftMember: boolean;
  /** `SwarmKeys.unlock`. Only managers get it. */
  readonly unlockKey?: string | undefined;
  /** `SwarmKeys.sharedSecret`. Only managers get it. */
  readonly sharedSecret?: string | undefined;
}

/** Schema of {@link Trust}. */
export const trustSchema: Schema<Trust> = record<Trust>({
  index: count,
  clusterId: objectId,
  root: longText,
  retiredRoots: longTexts,
  issuer: issuerSchema,
  revoked: managerKeys,
  gossip: gossipKeyRingSchema,
  upgradeStage: optional(upgradeStage),
  swarmSize: count,
  dataPathPort: optional(count),
  encryptNetworks: optional(flag),
  role: oneOf(["worker", "manager"]),
  isRaftMember: flag,
  unlockKey: optional(shortText),
  sharedSecret: optional(shortText),
});

/** Whether both have the same content, at whichever index they were read. */
export function isSameTrust(a: Trust | undefined, b: Trust): boolean {
  const text = (trust: Trust): string =>
    JSON.stringify(trustSchema.read({ ...trust, index: 0 }, ""));
  return a !== undefined && text(a) === text(b);
}
