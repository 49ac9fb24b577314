export { isStoreError, StoreError } from "./core/errors.ts";
export type { StoreErrorCode } from "./core/errors.ts";
export type { StateHash } from "./core/state-hash.ts";
export {
  DEFAULT_UPDATE_CONFIG,
  defaultClusterSpec,
  defaultServiceSpec,
  defaultTaskSpec,
} from "./swarm/defaults.ts";
export type { Alerts, OpenAlert } from "./swarm/objects/alerts.ts";
export type { Artifact, BlobReference } from "./swarm/objects/artifact.ts";
export type { AttachedContainer, Attachment } from "./swarm/objects/attachment.ts";
export type {
  GossipKey,
  GossipKeyRing,
  IssuedCertificate,
  Issuer,
  ManagerKey,
  RetiredRoot,
  Root,
  RootRotation,
  SwarmAuthority,
  SwarmKeys,
  UpgradeStage,
} from "./swarm/objects/authority.ts";
export { BUNDLES_FEATURE } from "./swarm/objects/bundle.ts";
export type {
  NodeOutage,
  RestartLoop,
  StopCause,
  TaskOrigin,
  UpdateFailure,
} from "./swarm/objects/causes.ts";
export type {
  Certificate,
  CertificateOrder,
  CertificateProblem,
  KeyedCertificate,
} from "./swarm/objects/certificate.ts";
export type { AddressPool, Cluster, ClusterSpec, LastBackup } from "./swarm/objects/cluster.ts";
export type {
  ContainerSpec,
  Device,
  FileReference,
  FileTarget,
  HealthCheck,
  ImageCopy,
  Privileges,
  ResourceLimit,
} from "./swarm/objects/container-spec.ts";
export type { DataOrigin, SetAsideData } from "./swarm/objects/data-origin.ts";
export type { AutomaticFailover, VolumeLease, VolumeOutage } from "./swarm/objects/failover.ts";
export type { Labels } from "./swarm/objects/fields.ts";
export type { Config, FileContent, Secret } from "./swarm/objects/file-content.ts";
export type { GenericResource } from "./swarm/objects/generic-resource.ts";
export type { AcmeAccount, Issuers } from "./swarm/objects/issuers.ts";
export type { Annotations, ObjectMeta } from "./swarm/objects/meta.ts";
export type { Mount } from "./swarm/objects/mount.ts";
export type { NetworkAddress } from "./swarm/objects/network-address.ts";
export type { Network, NetworkSpec } from "./swarm/objects/network.ts";
export type { NodeCondition, NodeConditionKind } from "./swarm/objects/node-condition.ts";
export type { NodeVolume, NodeVolumes } from "./swarm/objects/node-volumes.ts";
export type {
  Availability,
  EnginePlugin,
  HostRoute,
  ManagerMembership,
  Node,
  NodeDescription,
  NodeResources,
  NodeRole,
  NodeSpec,
  NodeState,
  NodeStatus,
  NodeTls,
  RoutePorts,
} from "./swarm/objects/node.ts";
export type { ObjectDraft, ObjectKind, ObjectOf, SwarmObject } from "./swarm/objects/object.ts";
export type {
  BackupUpload,
  BackupContents,
  BucketAccess,
  BucketTraits,
  CheckedBackup,
  Offsite,
  OffsiteSettings,
  SavedVolume,
  SpaceShortage,
  Shrink,
  UncheckedBackup,
} from "./swarm/objects/offsite.ts";
export type {
  Revision,
  RevisionSpec,
  StackDependency,
  StackService,
} from "./swarm/objects/revision.ts";
export type { Route, RouteSecret, TrustedProxies } from "./swarm/objects/route.ts";
export type {
  JobRun,
  Schedule,
  ScheduleSpec,
  SkippedTimes,
  TimeSpan,
} from "./swarm/objects/schedule.ts";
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
export type {
  RetiredCopyStore,
  StandbyCopy,
  StandbyPoints,
  StandbyProblem,
  StandbySettings,
  StoreTransfer,
  VolumeStandby,
  VolumeStore,
} from "./swarm/objects/standby.ts";
export { STATE_VERSION } from "./swarm/objects/state-version.ts";
export type { TargetPort } from "./swarm/objects/target-ports.ts";
export type {
  LogDriver,
  NetworkReference,
  Placement,
  ResourceAmounts,
  RestartPolicy,
  TaskSpec,
} from "./swarm/objects/task-spec.ts";
export { hasEnded, TASK_STATES } from "./swarm/objects/task.ts";
export type {
  ContainerStatus,
  DesiredState,
  KeptVolume,
  LocalRestarts,
  Task,
  TaskReason,
  TaskState,
  TaskStatus,
} from "./swarm/objects/task.ts";
export { ROLES } from "./swarm/objects/user.ts";
export type { Caller, Role, User, UserInvitation, UserKey } from "./swarm/objects/user.ts";
export type { Variable, Variables } from "./swarm/objects/variables.ts";
export type {
  CopyInventory,
  CopyInventoryEntry,
  Volume,
  VolumeLeftover,
  VolumeMove,
  VolumeReplica,
  LastImage,
  VolumeRestore,
} from "./swarm/objects/volume.ts";
export type { AdvanceRequest, CopyBarrier } from "./swarm/ports/copy-barriers.ts";
export type { DataFacts, NodeDataAccess } from "./swarm/ports/data-access.ts";
export type { DiskReport, DiskSpace, DiskUse, NodeDisk } from "./swarm/ports/disk-report.ts";
export type {
  LogFinding,
  LogOrigin,
  LogRights,
  LogSearch,
  NodeLogs,
} from "./swarm/ports/log-search.ts";
export { TaskAccessError } from "./swarm/ports/task-access.ts";
export type {
  ArchiveOptions,
  CommandStreams,
  Exec,
  ExecCommand,
  ExecOutput,
  LogLine,
  PathStat,
  StreamPosition,
  TaskAccess,
  TaskAccessErrorCode,
  TaskAccessErrorReason,
  TaskConnection,
  TaskPort,
  TerminalSize,
} from "./swarm/ports/task-access.ts";
export type { ImageRequest } from "./swarm/ports/image-request.ts";
export type { TaskUsage, UsagePoint } from "./swarm/ports/task-usage.ts";
export type { VolumeAccess, VolumeFacts, VolumeWriteOptions } from "./swarm/ports/volume-access.ts";
export type {
  CopiedVolume,
  ChangesRequest,
  CopyRequest,
  CopyResult,
  CopyStage,
  SetAsideOptions,
  StoredCopy,
  UnpackOptions,
  VolumeCopies,
} from "./swarm/ports/volume-copies.ts";
export type {
  MoveAttempt,
  VolumeDeparture,
  VolumeFiles,
  VolumeStageOptions,
} from "./swarm/ports/volume-files.ts";
export type {
  HeldLeaseStatus,
  LeaseAccess,
  LeaseGrant,
  LeaseRenewalOrder,
  LeaseReport,
  LeaseUpdate,
  RenewedLeaseStatus,
} from "./swarm/ports/volume-leases.ts";
export type {
  CopyHoldRequest,
  CopySpace,
  HeldVolume,
  StoreHold,
  TemporaryHoldRequest,
} from "./swarm/ports/volume-points.ts";
export type {
  PointRequest,
  StoreHistory,
  VolumePoint,
  VolumePoints,
} from "./swarm/ports/volume-points.ts";
export {
  decodeAgentMessage,
  decodeDispatcherMessage,
  encodeAgentMessage,
  encodeDispatcherMessage,
} from "./swarm/session/codec.ts";
export type {
  Dependency,
  MemberState,
  NetworkMember,
  NetworkService,
} from "./swarm/session/dependencies.ts";
export { isSessionCodecError, SessionCodecError } from "./swarm/session/errors.ts";
export type { SessionCodecErrorCode } from "./swarm/session/errors.ts";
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
  StaleBuckets,
  StatusAcknowledged,
  StatusReport,
  TrustChanged,
} from "./swarm/session/messages.ts";
export type { RouteLock, Site, SiteRoute } from "./swarm/session/site.ts";
export type { Trust } from "./swarm/session/trust.ts";
export { createSwarmStore } from "./swarm/store/create-store.ts";
export { volumeNamed } from "./swarm/store/lookups.ts";
export { createLocalProposer } from "./swarm/store/local-proposer.ts";
export type { LocalProposer, LocalProposerOptions } from "./swarm/store/local-proposer.ts";
export type { SwarmStoreOptions } from "./swarm/store/options.ts";
export type {
  Change,
  ChangeEvent,
  SwarmStore,
  Proposer,
  StateFork,
  Transaction,
  UserAction,
  View,
} from "./swarm/store/store.ts";
export type { AnnotationSearch } from "./swarm/store/tables/annotation-index.ts";
export type { IndexName } from "./swarm/store/tables/index-keys.ts";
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
export type { EncryptionStage } from "./swarm/objects/network.ts";
