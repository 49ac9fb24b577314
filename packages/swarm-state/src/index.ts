export type { ObjectMeta, Annotations } from "./objects/meta.ts";
export type { StateHash } from "./core/state-hash.ts";
export { isObjectId, type Labels } from "./objects/fields.ts";
export {
  type GossipKey,
  type GossipKeyRing,
  type IssuedCertificate,
  type Issuer,
  type ManagerKey,
  type RetiredRoot,
  type Root,
  type RootRotation,
  type SwarmAuthority,
  type SwarmKeys,
  type UpgradeStage,
} from "./objects/authority.ts";
export type {
  NodeOutage,
  RestartLoop,
  StopCause,
  TaskOrigin,
  UpdateFailure,
} from "./objects/causes.ts";
export {
  type Certificate,
  type CertificateOrder,
  type CertificateProblem,
  type KeyedCertificate,
} from "./objects/certificate.ts";
export { certificateOf, clusterOf, findArtifact, issuersOf, volumeNamed } from "./lookups.ts";
export type { Alerts, OpenAlert } from "./objects/alerts.ts";
export type {
  BackupUpload,
  BucketAccess,
  CheckedBackup,
  Offsite,
  OffsiteSettings,
} from "./objects/offsite.ts";
export type { Variable, Variables } from "./objects/variables.ts";
export { type AcmeAccount, type Issuers } from "./objects/issuers.ts";
export { type AddressPool, type Cluster, type ClusterSpec } from "./objects/cluster.ts";
export type {
  Availability,
  EnginePlugin,
  ManagerMembership,
  Node,
  NodeDescription,
  NodeResources,
  NodeRole,
  NodeSpec,
  NodeState,
  NodeStatus,
  NodeTls,
} from "./objects/node.ts";
export type { GenericResource } from "./objects/generic-resource.ts";
export { hostnameOf } from "./objects/node.ts";
export type {
  EndpointSpec,
  GlobalJobMode,
  GlobalMode,
  JobStatus,
  PortConfig,
  ReplicatedJobMode,
  ReplicatedMode,
  Service,
  ServiceEndpoint,
  ServiceMode,
  ServiceSpec,
  UpdateConfig,
  UpdateStatus,
} from "./objects/service.ts";
export {
  type ContainerSpec,
  type ImageCopy,
  type Device,
  type FileReference,
  type FileTarget,
  type HealthCheck,
  type Privileges,
  type ResourceLimit,
} from "./objects/container-spec.ts";
export type { AttachedContainer, Attachment } from "./objects/attachment.ts";
export { type Route, ROUTE_LABEL, type RouteSecret, routesOf } from "./objects/route.ts";
export type { TrustedProxies } from "./objects/route.ts";
export type { LabelledRoutes, RouteSpec } from "./objects/route-labels.ts";
export { ROUTES_FEATURE, SERVE_ROUTES_LABEL } from "./objects/node.ts";
export type { RoutePorts } from "./objects/node.ts";
export type { RouteLock, Site, SiteRoute } from "./session/site.ts";
export { type TargetPort } from "./objects/target-ports.ts";
export { HOST_ACCESS_FEATURE } from "./objects/host-access.ts";
export { CLIENT_ADDRESS_LABEL } from "./objects/client-address.ts";
export { SCHEDULE_LABEL } from "./objects/schedule.ts";
export type { JobRun, Schedule, ScheduleSpec, SkippedTimes, TimeSpan } from "./objects/schedule.ts";
export { type Mount } from "./objects/mount.ts";
export type { Revision, RevisionSpec, StackDependency, StackService } from "./objects/revision.ts";
export type {
  Deployment,
  DeploymentData,
  DeploymentFailure,
  DeploymentPoint,
  DeploymentSource,
  KeptImage,
  ServiceProgress,
  Stack,
} from "./objects/stack.ts";
export type { Config, FileContent, Secret } from "./objects/file-content.ts";
export type { Network, NetworkSpec } from "./objects/network.ts";
export type { NetworkAddress } from "./objects/network-address.ts";
export type {
  LogDriver,
  NetworkReference,
  Placement,
  ResourceAmounts,
  RestartPolicy,
  TaskSpec,
} from "./objects/task-spec.ts";
export {
  type ContainerStatus,
  type DesiredState,
  hasEnded,
  type KeptVolume,
  type LocalRestarts,
  replicaNumber,
  type Task,
  TASK_STATES,
  taskName,
  type TaskReason,
  type TaskState,
  taskStateRank,
  type TaskStatus,
} from "./objects/task.ts";
export type { ObjectDraft, ObjectKind, ObjectOf, SwarmObject } from "./objects/object.ts";
export type {
  Change,
  ChangeEvent,
  Proposer,
  StateFork,
  FullSwarmStore,
  SwarmStore,
  Transaction,
  UserAction,
  View,
} from "./store.ts";
export { type Artifact, type BlobReference, STORED_IMAGES_FEATURE } from "./objects/artifact.ts";
export {
  FORKS_MAX,
  IN_FLIGHT_BYTES_MAX,
  OBJECT_BYTES_MAX,
  SESSION_ITEMS_MAX,
  SESSION_MESSAGE_BYTES_MAX,
  SNAPSHOT_CHUNK_BYTES_MAX,
  SNAPSHOT_OBJECTS_MAX,
  TRANSACTION_BYTES_MAX,
  TRANSACTION_CHANGES_MAX,
  TRANSACTIONS_IN_FLIGHT_MAX,
  WATCH_EVENTS_MAX,
} from "./limits.ts";
export { BUNDLES_FEATURE } from "./objects/bundle.ts";
export { ENGINE_PLATFORM_FEATURE } from "./objects/engine-platform.ts";
export { executorFor, type ExecutorName, PROCESS_IMAGE } from "./objects/executors.ts";
export type { ProcessFeature } from "./objects/process-features.ts";
export { STATE_VERSION } from "./objects/state-version.ts";
export {
  addressKey,
  type IndexName,
  jobKey,
  portKey,
  replicaKey,
  STACK_LABEL,
} from "./tables/index-keys.ts";
export type { AnnotationSearch } from "./tables/annotation-index.ts";
export { type HostRouteSearch } from "./subnet-lookups.ts";
export { textKeys } from "./tables/text-index.ts";
export type { HostRoute } from "./objects/node.ts";
export type { NodeCondition, NodeConditionKind } from "./objects/node-condition.ts";
export { dependencyKey } from "./session/dependencies.ts";
export type { Dependency, NetworkMember, NetworkService } from "./session/dependencies.ts";
export type {
  AgentMessage,
  Assignments,
  AssignmentsComplete,
  AssignmentsIncremental,
  DescriptionReport,
  DispatcherMessage,
  ManagerPeer,
  ManagersChanged,
  SessionAccepted,
  SessionBye,
  SessionHello,
  SessionRefused,
  StatusAcknowledged,
  StatusReport,
  TrustChanged,
} from "./session/messages.ts";
export { type Trust } from "./session/trust.ts";
export { createSwarmStore } from "./create-store.ts";
export { createLocalProposer } from "./local-proposer.ts";
export type { LocalProposer, LocalProposerOptions } from "./local-proposer.ts";
export type { SwarmStoreOptions } from "./options.ts";
export { isSessionCodecError, isStoreError, SessionCodecError, StoreError } from "./errors.ts";
export type { SessionCodecErrorCode, StoreErrorCode, StoreErrorOptions } from "./errors.ts";
export {
  DEFAULT_ADDRESS_POOL,
  DEFAULT_CLUSTER_NAME,
  DEFAULT_NODE_CERTIFICATE_MS,
  DEFAULT_NODE_DOWN_MS,
  DEFAULT_NODE_RESTART_MS,
  DEFAULT_RAFT_SNAPSHOT_INTERVAL_ENTRIES,
  DEFAULT_RAFT_TRAILING_ENTRIES,
  DEFAULT_RESTART_POLICY,
  DEFAULT_STOP_GRACE_PERIOD_MS,
  DEFAULT_STOP_SIGNAL,
  DEFAULT_TASK_HISTORY_LIMIT,
  DEFAULT_UPDATE_CONFIG,
  defaultClusterSpec,
  defaultServiceSpec,
  defaultTaskSpec,
  NO_RESOURCES,
} from "./defaults.ts";
export {
  decodeAgentMessage,
  decodeDispatcherMessage,
  encodeAgentMessage,
  encodeDispatcherMessage,
} from "./session/codec.ts";
export {
  type ArchiveOptions,
  type CommandStreams,
  type StreamPosition,
  type Exec,
  type ExecCommand,
  type ExecOutput,
  type LogLine,
  type PathStat,
  type TaskAccess,
  TaskAccessError,
  type TaskAccessErrorCode,
  type TaskAccessErrorReason,
  type TaskConnection,
  type TaskPort,
  type TerminalSize,
} from "./task-access.ts";
export type { TemplateNode, TemplateTask } from "./templates/context.ts";
export { TemplateError, type TemplateErrorCode } from "./templates/errors.ts";
export { checkFileTemplate, expandFileTemplate } from "./templates/file-templates.ts";
export type { FileTemplateOptions } from "./templates/file-templates.ts";
export { expandPlaceholders } from "./templates/placeholders.ts";
export {
  bracesAsText,
  createExpander,
  taskHostname,
  TEMPLATES_FEATURE,
  withTemplates,
} from "./templates/spec-templates.ts";
export { PIN_VOLUMES_LABEL, SHARE_VOLUMES_LABEL, type VolumeUser } from "./mounts/local-volumes.ts";
export { type HostPath } from "./mounts/host-paths.ts";
export { type NodeVolume, type NodeVolumes } from "./objects/node-volumes.ts";
export type { LastBackup } from "./objects/cluster.ts";
export type {
  CopyInventory,
  /** @deprecated Use `CopyInventory`. */
  CopyInventory as CopySurvey,
  CopyInventoryEntry,
  /** @deprecated Use `CopyInventoryEntry`. */
  CopyInventoryEntry as SurveyedCopy,
} from "./objects/volume.ts";
export type {
  NodeDataAccess,
  /** @deprecated Use `NodeDataAccess`. */
  NodeDataAccess as DataAccess,
  DataFacts,
} from "./data-access.ts";
export type {
  DiskReport,
  DiskSpace,
  /** @deprecated Use `DiskSpace`. */
  DiskSpace as DiskRoom,
  DiskUse,
  NodeDisk,
} from "./disk-report.ts";
export type { DataOrigin, SetAsideData } from "./objects/data-origin.ts";
export { type AdvanceRequest, type CopyBarrier, VOLUME_MOMENTS_FEATURE } from "./copy-barriers.ts";
export { ROLES } from "./objects/user.ts";
export type { Caller, Role, User, UserInvitation, UserKey } from "./objects/user.ts";
export type { Volume, VolumeMove, VolumeReplica, VolumeRestore } from "./objects/volume.ts";
export {
  STANDBY_EVERY_LABEL,
  STANDBY_KEEP_LABEL,
  STANDBY_MAX_PAUSE_LABEL,
} from "./objects/standby.ts";
export type {
  RetiredCopyStore,
  /** @deprecated Use `RetiredCopyStore`. */
  RetiredCopyStore as EarlierStore,
  StandbyCopy,
  StandbyPoints,
  StandbyProblem,
  StandbySettings,
  StoreTransfer,
  VolumeStandby,
  VolumeStore,
} from "./objects/standby.ts";
export { type TarEntry } from "./tar/header.ts";
export { type TarVisitor } from "./tar/scanner.ts";
export {
  type MoveAttempt,
  VOLUME_FILES_FEATURE,
  type VolumeDeparture,
  type VolumeFiles,
  type VolumeStageOptions,
} from "./volume-files.ts";
export { STANDBY_FAILOVER_LABEL, STANDBY_MAX_AGE_LABEL } from "./objects/failover.ts";
export type { AutomaticFailover, VolumeLease } from "./objects/failover.ts";
export type {
  HeldLeaseStatus,
  LeaseAccess,
  LeaseGrant,
  LeaseRenewalOrder,
  LeaseReport,
  LeaseUpdate,
  RenewedLeaseStatus,
} from "./volume-leases.ts";
export { VOLUMES_FEATURE } from "./volume-access.ts";
export type { VolumeAccess, VolumeFacts, VolumeWriteOptions } from "./volume-access.ts";
export { type TaskUsage, type UsagePoint } from "./task-usage.ts";
export * from "./deprecated.ts";
export {
  type CopiedVolume,
  type CopyRequest,
  type CopyResult,
  type CopyStage,
  type ImageRequest,
  type StoredCopy,
  VOLUME_COPIES_FEATURE,
  type VolumeCopies,
  type SetAsideOptions,
  type UnpackOptions,
} from "./volume-copies.ts";
export {
  type PointRequest,
  type StoreHistory,
  STORE_TRANSFERS_FEATURE,
  VOLUME_POINTS_FEATURE,
  type VolumePoint,
  type VolumePoints,
} from "./volume-points.ts";
export type { LogFinding, LogOrigin, LogRights, LogSearch, NodeLogs } from "./log-search.ts";
