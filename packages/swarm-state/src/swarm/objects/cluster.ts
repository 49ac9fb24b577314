import { LIST_ITEMS_MAX } from "../limits.ts";
import { list, optional, record } from "../../helpers/schema/composites.ts";
import { flag, integer, number, oneOf } from "../../helpers/schema/scalars.ts";
import type { Schema } from "../../helpers/schema/schema.ts";
import { swarmAuthoritySchema, swarmKeysSchema } from "./authority.ts";
import type { SwarmAuthority, SwarmKeys } from "./authority.ts";
import { amount, count, requiredName, shortText } from "./fields.ts";
import { annotationFields, type Annotations, metaFields, type ObjectMeta } from "./meta.ts";
import { type TrustedProxies, trustedProxiesSchema } from "./route.ts";

/** Settings of the swarm. */
export interface ClusterSpec extends Annotations {
  /** Tasks kept per replica, including the current one. Default 5; a negative number keeps all. */
  readonly taskHistoryLimit: number;
  /** Log entries between two snapshots. Default 10 000. */
  readonly raftSnapshotIntervalEntries: number;
  /** Log entries kept after a snapshot, for slow followers. Default 500. */
  readonly raftTrailingEntries: number;
  /**
   * Validity of new node certificates, at least one hour. Default: `DEFAULT_NODE_CERTIFICATE_MS`.
   */
  readonly nodeCertificateMs?: number | undefined;
  /** Changing this number replaces the root certificate. Default 0. */
  readonly forceRotate?: number | undefined;
  /** Whether managers need the unlock key after each start. Default: no. */
  readonly autolock?: boolean | undefined;
  /**
   * Whether all networks are encrypted, including those without the option. Absent in swarms of
   * 0.30.0 that do not encrypt: nobody has decided yet.
   */
  readonly encryptNetworks?: boolean | undefined;
  /** Time from the crash of a node until it is marked as down. Default: `DEFAULT_NODE_DOWN_MS`. */
  readonly nodeDownMs?: number | undefined;
  /**
   * Time that a node gets to return from an announced restart. Default: `DEFAULT_NODE_RESTART_MS`.
   */
  readonly nodeRestartMs?: number | undefined;
  /**
   * Whether services without the label `waggle.pin-volumes` pin their local volumes. Default: no.
   */
  readonly pinVolumes?: boolean | undefined;
  /** The load balancers and proxies in front of the routes. Default: none. */
  readonly trustedProxies?: TrustedProxies | undefined;
  /**
   * The expected interval between backups. An overdue backup is reported as a problem. Default: no
   * backups are expected.
   */
  readonly expectBackupMs?: number | undefined;
}

/** When backups last completed, in Unix milliseconds by the leader's clock. */
export interface LastBackup {
  readonly atMs: number;
  /** The last backup that included volumes. Absent if there was none. */
  readonly withVolumesAtMs?: number | undefined;
}

/**
 * The address ranges from which new networks are allocated their subnets. Fixed when the swarm is
 * created.
 */
export interface AddressPool {
  /** Address ranges to divide into subnets, e.g. `10.0.0.0/8`. */
  readonly subnets: readonly string[];
  /** Prefix length of the subnets, e.g. 24, for networks that do not set their own. */
  readonly networkBits: number;
}

/** The swarm itself. There is exactly one such object. */
export interface Cluster extends ObjectMeta {
  readonly kind: "cluster";
  readonly spec: ClusterSpec;
  /** The secrets in the join tokens. Replacing one makes its old tokens invalid. */
  readonly joinSecrets: { readonly worker: string; readonly manager: string };
  /**
   * The state version that all managers understand; see `STATE_VERSION`. Never decreases. Absent
   * means 1.
   */
  readonly stateVersion?: number | undefined;
  /** Default: `DEFAULT_ADDRESS_POOL`. */
  readonly addressPool?: AddressPool | undefined;
  /** UDP port of the overlay networks. Fixed when the swarm is created. Default 4789. */
  readonly dataPathPort?: number | undefined;
  /** The swarm CA. Absent until all managers support certificates. */
  readonly authority?: SwarmAuthority | undefined;
  /** Present together with `authority`, except in results of the control API. */
  readonly keys?: SwarmKeys | undefined;
  readonly lastBackup?: LastBackup | undefined;
}

/** Schema of {@link ClusterSpec}. */
export const clusterSpecSchema: Schema<ClusterSpec> = record<ClusterSpec>({
  ...annotationFields,
  name: requiredName,
  taskHistoryLimit: integer(),
  raftSnapshotIntervalEntries: count,
  raftTrailingEntries: count,
  nodeCertificateMs: optional(amount),
  forceRotate: optional(count),
  autolock: optional(flag),
  encryptNetworks: optional(flag),
  nodeDownMs: optional(amount),
  nodeRestartMs: optional(amount),
  pinVolumes: optional(flag),
  trustedProxies: optional(trustedProxiesSchema),
  expectBackupMs: optional(amount),
});

/** Schema of {@link Cluster}. */
export const clusterSchema: Schema<Cluster> = record<Cluster>({
  ...metaFields,
  kind: oneOf(["cluster"]),
  spec: clusterSpecSchema,
  joinSecrets: record<Cluster["joinSecrets"]>({ worker: shortText, manager: shortText }),
  stateVersion: optional(integer(1)),
  addressPool: optional(
    record<AddressPool>({ subnets: list(shortText, LIST_ITEMS_MAX), networkBits: integer(8, 30) }),
  ),
  dataPathPort: optional(integer(1, 65_535)),
  authority: optional(swarmAuthoritySchema),
  keys: optional(swarmKeysSchema),
  lastBackup: optional(record<LastBackup>({ atMs: number(), withVolumesAtMs: optional(number()) })),
});
