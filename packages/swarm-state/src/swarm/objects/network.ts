import { optional, record } from "../../helpers/schema/composites.ts";
import { flag, integer, oneOf } from "../../helpers/schema/scalars.ts";
import type { Schema } from "../../helpers/schema/schema.ts";
import { labels, type Labels, requiredName, shortText } from "./fields.ts";
import { annotationFields, type Annotations, metaFields, type ObjectMeta } from "./meta.ts";

/** The user-defined settings of an overlay network. */
export interface NetworkSpec extends Annotations {
  readonly driver: { readonly name: "overlay"; readonly options: Labels };
  /** Whether the network has no access to other networks. */
  readonly internal: boolean;
  /** Whether containers outside of services can join. */
  readonly attachable: boolean;
  /**
   * Whether this is the ingress network, which carries traffic to published ports. At most one
   * of them is not retired.
   */
  readonly ingress: boolean;
  /** Whether traffic between nodes goes through WireGuard. Absent: no. */
  readonly encrypted?: boolean | undefined;
  /** Whether tasks and virtual IPs have IPv6 addresses too. Absent: no. */
  readonly ipv6?: boolean | undefined;
  /** The user's own IPv6 subnet, e.g. `fd00:20::/64`. Absent: the managers choose one. */
  readonly ipv6Subnet?: string | undefined;
  /** The user's own subnet. Absent: the managers choose one. */
  readonly addressing?:
    | {
        /** e.g. `10.20.0.0/24`. */
        readonly subnet: string;
        /** The part of the subnet that tasks get their addresses from. */
        readonly range?: string | undefined;
        readonly gateway?: string | undefined;
      }
    | undefined;
}

/**
 * How far a plain network is in being encrypted. No node gets a stage before all have the last.
 *
 * - `accepting`: nodes send plain frames, and accept both kinds.
 * - `sending`: they send encrypted frames, and accept both kinds. The spec has `encrypted`.
 * - `done`: they accept only encrypted frames.
 */
export type EncryptionStage = "accepting" | "sending" | "done";

/** Schema of {@link EncryptionStage}. */
export const encryptionStageSchema: Schema<EncryptionStage> = oneOf([
  "accepting",
  "sending",
  "done",
]);

/** The feature of nodes that know {@link Network.encryptionStage}. */
export const ENCRYPTION_STAGES_FEATURE = "encryption-stages/1";

/**
 * An overlay network. After its creation, only `ClusterSpec.encryptNetworks` and its retirement
 * change it.
 */
export interface Network extends ObjectMeta {
  readonly kind: "network";
  readonly spec: NetworkSpec;
  /** VXLAN network identifier, unique in the swarm, from 4097. */
  readonly vxlanId: number;
  readonly subnet: string;
  /**
   * The last part of the subnet, reserved for containers that the nodes' Engines attach on their
   * own.
   */
  readonly engineRange: string;
  /**
   * Present if the network has IPv6. Its addresses follow from the IPv4 ones; see `ipv6AddressOf`.
   */
  readonly ipv6Subnet?: string | undefined;
  /** Whether it connects nodes with IPv6 addresses. Absent: nodes with IPv4 addresses. */
  readonly overIpv6?: boolean | undefined;
  /**
   * Whether a larger ingress network has replaced this one. It is removed with its last task.
   */
  readonly isRetired?: boolean | undefined;
  /** Absent unless the swarm has begun to encrypt it after its creation. */
  readonly encryptionStage?: EncryptionStage | undefined;
}

/** Schema of {@link NetworkSpec}. */
export const networkSpecSchema: Schema<NetworkSpec> = record<NetworkSpec>({
  ...annotationFields,
  name: requiredName,
  driver: record<NetworkSpec["driver"]>({ name: oneOf(["overlay"]), options: labels }),
  internal: flag,
  attachable: flag,
  ingress: flag,
  encrypted: optional(flag),
  ipv6: optional(flag),
  ipv6Subnet: optional(shortText),
  addressing: optional(
    record<NonNullable<NetworkSpec["addressing"]>>({
      subnet: shortText,
      range: optional(shortText),
      gateway: optional(shortText),
    }),
  ),
});

/** Schema of {@link Network}. */
export const networkSchema: Schema<Network> = record<Network>({
  ...metaFields,
  kind: oneOf(["network"]),
  spec: networkSpecSchema,
  vxlanId: integer(1, 2 ** 24 - 1),
  subnet: shortText,
  engineRange: shortText,
  ipv6Subnet: optional(shortText),
  overIpv6: optional(flag),
  isRetired: optional(flag),
  encryptionStage: optional(encryptionStageSchema, { since: 22 }),
});
