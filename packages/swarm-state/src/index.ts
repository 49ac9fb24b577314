export type { ObjectMeta, Annotations } from "./swarm/objects/meta.ts";
export type { StateHash } from "./core/state-hash.ts";
export { isObjectId, type Labels } from "./swarm/objects/fields.ts";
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
} from "./swarm/objects/authority.ts";
export type {
  NodeOutage,
  RestartLoop,
  StopCause,
  TaskOrigin,
  UpdateFailure,
} from "./swarm/objects/causes.ts";
export {
  type Certificate,
  type CertificateOrder,
  type CertificateProblem,
  type KeyedCertificate,
} from "./swarm/objects/certificate.ts";
export {
  certificateOf,
  clusterOf,
  findArtifact,
  issuersOf,
  volumeNamed,
} from "./swarm/store/lookups.ts";
export type { Alerts, OpenAlert } from "./swarm/objects/alerts.ts";
export type {
  BackupUpload,
  BucketAccess,
  CheckedBackup,
  Offsite,
  OffsiteSettings,
} from "./swarm/objects/offsite.ts";
export type { Variable, Variables } from "./swarm/objects/variables.ts";
export { type AcmeAccount, type Issuers } from "./swarm/objects/issuers.ts";
export { type AddressPool, type Cluster, type ClusterSpec } from "./swarm/objects/cluster.ts";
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
} from "./swarm/objects/node.ts";
export type { GenericResource } from "./swarm/objects/generic-resource.ts";
export { hostnameOf } from "./swarm/objects/node.ts";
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
} from "./swarm/objects/service.ts";
export {
  type ContainerSpec,
  type ImageCopy,
  type Device,
  type FileReference,
  type FileTarget,
  type HealthCheck,
  type Privileges,
  type ResourceLimit,
} from "./swarm/objects/container-spec.ts";
export type { AttachedContainer, Attachment } from "./swarm/objects/attachment.ts";
export { type Route, ROUTE_LABEL, type RouteSecret, routesOf } from "./swarm/objects/route.ts";
export type { TrustedProxies } from "./swarm/objects/route.ts";
export type { LabelledRoutes, RouteSpec } from "./swarm/objects/route-labels.ts";
export { ROUTES_FEATURE, SERVE_ROUTES_LABEL } from "./swarm/objects/node.ts";
export type { RoutePorts } from "./swarm/objects/node.ts";
export type { RouteLock, Site, SiteRoute } from "./swarm/session/site.ts";
export { type TargetPort } from "./swarm/objects/target-ports.ts";
export { HOST_ACCESS_FEATURE } from "./swarm/objects/host-access.ts";
export { CLIENT_ADDRESS_LABEL } from "./swarm/objects/client-address.ts";
export { SCHEDULE_LABEL } from "./swarm/objects/schedule.ts";
export type {
  JobRun,
  Schedule,
  ScheduleSpec,
  SkippedTimes,
  TimeSpan,
} from "./swarm/objects/schedule.ts";
export { type Mount } from "./swarm/objects/mount.ts";
export type {
  Revision,
  RevisionSpec,
  StackDependency,
  StackService,
} from "./swarm/objects/revision.ts";
export type {
  Deployment,
  DeploymentData,
  DeploymentFailure,
  DeploymentPoint,
  DeploymentSource,
  KeptImage,
  ServiceProgress,
  Stack,
} from "./swarm/objects/stack.ts";
export type { Config, FileContent, Secret } from "./swarm/objects/file-content.ts";
export type { Network, NetworkSpec } from "./swarm/objects/network.ts";
export type { NetworkAddress } from "./swarm/objects/network-address.ts";
export type {
  LogDriver,
  NetworkReference,
  Placement,
  ResourceAmounts,
  RestartPolicy,
  TaskSpec,
} from "./swarm/objects/task-spec.ts";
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
} from "./swarm/objects/task.ts";
export type { ObjectDraft, ObjectKind, ObjectOf, SwarmObject } from "./swarm/objects/object.ts";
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
} from "./swarm/store/store.ts";
export { STORED_IMAGES_FEATURE } from "./swarm/objects/artifact.ts";
export type { Artifact, BlobReference } from "./swarm/objects/artifact.ts";
export {
  OBJECT_BYTES_MAX,
  SNAPSHOT_CHUNK_BYTES_MAX,
  SNAPSHOT_OBJECTS_MAX,
  TRANSACTION_BYTES_MAX,
  TRANSACTION_CHANGES_MAX,
  TRANSACTIONS_IN_FLIGHT_MAX,
} from "./core/limits.ts";
export {
  FORKS_MAX,
  IN_FLIGHT_BYTES_MAX,
  SESSION_ITEMS_MAX,
  SESSION_MESSAGE_BYTES_MAX,
  WATCH_EVENTS_MAX,
} from "./swarm/limits.ts";
export { BUNDLES_FEATURE } from "./swarm/objects/bundle.ts";
export { ENGINE_PLATFORM_FEATURE } from "./swarm/objects/engine-platform.ts";
export { executorFor, type ExecutorName, PROCESS_IMAGE } from "./swarm/objects/executors.ts";
export type { ProcessFeature } from "./swarm/objects/process-features.ts";
export { STATE_VERSION } from "./swarm/objects/state-version.ts";
export {
  addressKey,
  type IndexName,
  jobKey,
  portKey,
  replicaKey,
  STACK_LABEL,
} from "./swarm/store/tables/index-keys.ts";
export type { AnnotationSearch } from "./swarm/store/tables/annotation-index.ts";
export { type HostRouteSearch } from "./swarm/store/subnet-lookups.ts";
export { textKeys } from "./swarm/store/tables/text-index.ts";
export type { HostRoute } from "./swarm/objects/node.ts";
export type { NodeCondition, NodeConditionKind } from "./swarm/objects/node-condition.ts";
export { dependencyKey } from "./swarm/session/dependencies.ts";
export type { Dependency, NetworkMember, NetworkService } from "./swarm/session/dependencies.ts";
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
} from "./swarm/session/messages.ts";
export { type Trust } from "./swarm/session/trust.ts";
export { createSwarmStore } from "./swarm/store/create-store.ts";
export { createLocalProposer } from "./swarm/store/local-proposer.ts";
export type { LocalProposer, LocalProposerOptions } from "./swarm/store/local-proposer.ts";
export type { SwarmStoreOptions } from "./swarm/store/options.ts";
export { isStoreError, StoreError } from "./core/errors.ts";
export { isSessionCodecError, SessionCodecError } from "./swarm/session/errors.ts";
export type { StoreErrorCode, StoreErrorOptions } from "./core/errors.ts";
export type { SessionCodecErrorCode } from "./swarm/session/errors.ts";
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
} from "./swarm/defaults.ts";
export {
  decodeAgentMessage,
  decodeDispatcherMessage,
  encodeAgentMessage,
  encodeDispatcherMessage,
} from "./swarm/session/codec.ts";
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
} from "./swarm/ports/task-access.ts";
export type { TemplateNode, TemplateTask } from "./swarm/templates/context.ts";
export { TemplateError, type TemplateErrorCode } from "./swarm/templates/errors.ts";
export { checkFileTemplate, expandFileTemplate } from "./swarm/templates/file-templates.ts";
export type { FileTemplateOptions } from "./swarm/templates/file-templates.ts";
export { expandPlaceholders } from "./swarm/templates/placeholders.ts";
export {
  bracesAsText,
  createExpander,
  taskHostname,
  TEMPLATES_FEATURE,
  withTemplates,
} from "./swarm/templates/spec-templates.ts";
export {
  PIN_VOLUMES_LABEL,
  SHARE_VOLUMES_LABEL,
  type VolumeUser,
} from "./swarm/mounts/local-volumes.ts";
export { type HostPath } from "./swarm/mounts/host-paths.ts";
export { type NodeVolume, type NodeVolumes } from "./swarm/objects/node-volumes.ts";
export type { LastBackup } from "./swarm/objects/cluster.ts";
export type {
  CopyInventory,
  /** @deprecated Use `CopyInventory`. */
  CopyInventory as CopySurvey,
  CopyInventoryEntry,
  /** @deprecated Use `CopyInventoryEntry`. */
  CopyInventoryEntry as SurveyedCopy,
} from "./swarm/objects/volume.ts";
export type {
  NodeDataAccess,
  /** @deprecated Use `NodeDataAccess`. */
  NodeDataAccess as DataAccess,
  DataFacts,
} from "./swarm/ports/data-access.ts";
export type {
  DiskReport,
  DiskSpace,
  /** @deprecated Use `DiskSpace`. */
  DiskSpace as DiskRoom,
  DiskUse,
  NodeDisk,
} from "./swarm/ports/disk-report.ts";
export type { DataOrigin, SetAsideData } from "./swarm/objects/data-origin.ts";
export { VOLUME_MOMENTS_FEATURE } from "./swarm/ports/copy-barriers.ts";
export type { AdvanceRequest, CopyBarrier } from "./swarm/ports/copy-barriers.ts";
export { ROLES } from "./swarm/objects/user.ts";
export type { Caller, Role, User, UserInvitation, UserKey } from "./swarm/objects/user.ts";
export type {
  Volume,
  VolumeLeftover,
  VolumeMove,
  VolumeReplica,
  VolumeRestore,
} from "./swarm/objects/volume.ts";
export {
  STANDBY_EVERY_LABEL,
  STANDBY_KEEP_LABEL,
  STANDBY_MAX_PAUSE_LABEL,
} from "./swarm/objects/standby.ts";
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
} from "./swarm/objects/standby.ts";
export { type TarEntry } from "./swarm/tar/header.ts";
export { type TarVisitor } from "./swarm/tar/scanner.ts";
export {
  type MoveAttempt,
  VOLUME_FILES_FEATURE,
  type VolumeDeparture,
  type VolumeFiles,
  type VolumeStageOptions,
} from "./swarm/ports/volume-files.ts";
export { STANDBY_FAILOVER_LABEL, STANDBY_MAX_AGE_LABEL } from "./swarm/objects/failover.ts";
export type { AutomaticFailover, VolumeLease } from "./swarm/objects/failover.ts";
export type {
  HeldLeaseStatus,
  LeaseAccess,
  LeaseGrant,
  LeaseRenewalOrder,
  LeaseReport,
  LeaseUpdate,
  RenewedLeaseStatus,
} from "./swarm/ports/volume-leases.ts";
export { VOLUMES_FEATURE } from "./swarm/ports/volume-access.ts";
export type { VolumeAccess, VolumeFacts, VolumeWriteOptions } from "./swarm/ports/volume-access.ts";
export { type TaskUsage, type UsagePoint } from "./swarm/ports/task-usage.ts";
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
} from "./swarm/ports/volume-copies.ts";
export {
  type PointRequest,
  type StoreHistory,
  STORE_TRANSFERS_FEATURE,
  VOLUME_POINTS_FEATURE,
  type VolumePoint,
  type VolumePoints,
} from "./swarm/ports/volume-points.ts";
export type {
  LogFinding,
  LogOrigin,
  LogRights,
  LogSearch,
  NodeLogs,
} from "./swarm/ports/log-search.ts";
