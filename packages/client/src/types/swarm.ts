import type { AvailabilityJson, MetaJson, Optional, TextMap, TlsInfoJson } from "./common.ts";

/** The settings of a swarm. */
export type SwarmSpecJson = Optional<{
  Name: string;
  Labels: TextMap;
  Orchestration: Optional<{ TaskHistoryRetentionLimit: number }>;
  Raft: Optional<{ SnapshotInterval: number; LogEntriesForSlowFollowers: number }>;
  Dispatcher: Optional<{ HeartbeatPeriod: number; RestartPeriod: number }>;
  CAConfig: Optional<{
    NodeCertExpiry: number;
    ForceRotate: number;
    SigningCACert: string;
    SigningCAKey: string;
  }>;
  EncryptionConfig: Optional<{ AutoLockManagers: boolean }>;
  /**
   * Whether all overlay networks are encrypted. Not part of Docker's API. Absent in an update:
   * unchanged. Absent in a response: the swarm is from an earlier release, and nobody has decided.
   */
  EncryptNetworks: boolean;
  /**
   * Whether services pin their local volumes by default. Not part of Docker's API. Absent in an
   * update: unchanged.
   */
  PinVolumes: boolean;
  /**
   * How often a backup is expected, in nanoseconds; 0 for never. Not part of Docker's API. Absent
   * in an update: unchanged.
   */
  ExpectBackup: number;
  /**
   * Not part of Docker's API. Absent in an update: unchanged. Without subnets, no proxy is trusted.
   */
  TrustedProxies: Optional<{
    /** IPv4 or IPv6 addresses or subnets of the load balancers in front of the routes. */
    Subnets: readonly string[];
    /** Whether their connections start with a header of the PROXY protocol. Default: `off`. */
    ProxyProtocol: "off" | "optional" | "required";
  }>;
}>;

/** A swarm without its join tokens. */
export interface ClusterJson extends MetaJson {
  readonly Spec: SwarmSpecJson;
  readonly TLSInfo: TlsInfoJson;
  readonly RootRotationInProgress: boolean;
  /** The phase of the migration to node certificates, in a swarm created without them. */
  readonly CertificateUpgrade?: string | undefined;
  readonly DefaultAddrPool: readonly string[];
  readonly SubnetSize: number;
  readonly DataPathPort: number;
}

/** The response of `GET /swarm`. */
export interface SwarmJson extends ClusterJson {
  /** The state version that all managers understand. Not part of Docker's API. */
  readonly StateVersion?: number | undefined;
  readonly JoinTokens: Readonly<{ Worker: string; Manager: string }>;
  /**
   * When the last backup was written whole, and the last one with volumes. Not part of Docker's
   * API.
   */
  readonly LastBackup?:
    | { readonly Time: string; readonly WithVolumesTime?: string | undefined }
    | undefined;
}

/** How a node enters a swarm. */
export type MembershipJson = Optional<{
  ListenAddr: string;
  AdvertiseAddr: string;
  DataPathAddr: string;
  Availability: AvailabilityJson;
}>;

/** The request of `POST /swarm/init`. */
export type InitRequestJson = MembershipJson &
  Optional<{
    Spec: SwarmSpecJson;
    ForceNewCluster: boolean;
    AutoLockManagers: boolean;
    /**
     * Sets `Spec.EncryptNetworks`. Default: true. In a swarm of several nodes, those with overlay
     * networks then need WireGuard.
     */
    EncryptNetworks: boolean;
    DefaultAddrPool: readonly string[];
    SubnetSize: number;
    DataPathPort: number;
  }>;

/** The request of `POST /swarm/join`. */
export type JoinRequestJson = MembershipJson &
  Readonly<{ RemoteAddrs: readonly string[]; JoinToken: string }>;

/** The request of `POST /swarm/recover`. */
export type RecoveryRequestJson = Optional<{
  ListenAddr: string;
  AdvertiseAddr: string;
  DryRun: boolean;
}>;

/** The response of `POST /swarm/recover`. */
export interface RecoveryJson {
  readonly NodeID: string;
  readonly LastEntry: Readonly<{ Term: number; Index: number }>;
  readonly UnconfirmedEntries: number;
  readonly RemovedManagers: readonly Readonly<{ NodeID: string; Hostname: string; Addr: string }>[];
  readonly Nodes: number;
  readonly Services: number;
  /** The folder with the state from before the recovery. */
  readonly Backup: string;
}

/** The response of `POST /swarm/restore`. */
export interface RestoreJson {
  readonly NodeID: string;
  readonly Addr: string;
  /** When the backup was made. */
  readonly CreatedAt: string;
  readonly RemovedManagers: readonly string[];
  readonly Workers: number;
  readonly Services: number;
  readonly Secrets: number;
  /**
   * The images and bundles of the state, and how many of them the backup contains. Absent: none.
   */
  readonly Artifacts?: { readonly Named: number; readonly Saved: number } | undefined;
  readonly Autolock: boolean;
}

/** The response of `GET /info`. It also has Docker's other fields. */
export interface InfoJson {
  readonly Name: string;
  readonly ServerVersion: string;
  readonly Swarm: SwarmInfoJson;
  readonly Warnings: readonly string[] | null;
  readonly [field: string]: unknown;
}

/** What a node knows about its swarm. Only a manager with a leader has the counts and `Cluster`. */
export interface SwarmInfoJson {
  readonly NodeID: string;
  readonly NodeAddr: string;
  readonly LocalNodeState: "inactive" | "pending" | "active" | "error" | "locked";
  /** Whether the node is a manager. If it has no leader, `Error` says so. */
  readonly ControlAvailable: boolean;
  readonly Error: string;
  /**
   * `removed`: the managers have said that this node is not a member any more. Not part of Docker's
   * API.
   */
  readonly ErrorReason?: "removed" | undefined;
  readonly RemoteManagers: readonly Readonly<{ NodeID: string; Addr: string }>[] | null;
  readonly Raft?: Readonly<
    { Role: string; PreVote: boolean; CheckQuorum: boolean } & Record<
      "Term" | "Voters" | "Learners" | "ElectionTimeoutMs" | "HeartbeatMs",
      number
    >
  >;
  /**
   * Present while no manager with a quorum can be reached: the time of the last contact. Not part
   * of Docker's API.
   */
  readonly AloneSince?: string;
  readonly LocalTasks: Readonly<{ Running: number; Stopped: number }>;
  readonly Nodes?: number;
  readonly Managers?: number;
  readonly Cluster?: ClusterJson;
  readonly Warnings?: readonly string[];
}

/** The response of `GET /version`. It also has Docker's other fields. */
export interface VersionJson {
  readonly Version: string;
  readonly ApiVersion: string;
  readonly MinAPIVersion: string;
  /** Old Docker Engines have none. */
  readonly Components?: readonly Readonly<{ Name: string; Version: string; Details?: TextMap }>[];
  readonly [field: string]: unknown;
}
