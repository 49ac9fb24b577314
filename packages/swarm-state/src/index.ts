export type { ObjectMeta, Annotations } from "./objects/meta.ts";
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
  signingRoot,
  type SwarmAuthority,
  type SwarmKeys,
  type UpgradeStage,
} from "./objects/authority.ts";
export { CAUSES_SINCE } from "./objects/causes.ts";
export type { NodeOutage, StopCause, TaskOrigin, UpdateFailure } from "./objects/causes.ts";
export {
  type Certificate,
  type CertificateOrder,
  type CertificateProblem,
  type KeyedCertificate,
} from "./objects/certificate.ts";
export {
  certificateOf,
  clusterOf,
  findArtifact,
  holdersOf,
  invitedUser,
  issuersOf,
  understoodVersion,
  userWithKey,
  volumeNamed,
} from "./lookups.ts";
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
export { hostnameOf, offersOverlay } from "./objects/node.ts";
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
  CHOSEN_SIGTERM,
  type ContainerSpec,
  type Device,
  type FileReference,
  type FileTarget,
  type HealthCheck,
  type Privileges,
  type ResourceLimit,
} from "./objects/container-spec.ts";
export type { AttachedContainer, Attachment } from "./objects/attachment.ts";
export {
  needsCertificate,
  ROUTE_LABEL,
  routedPortsOf,
  routesOf,
  ROUTES_SINCE,
  secretsOfRoute,
} from "./objects/route.ts";
export type { Route, RouteSecret } from "./objects/route.ts";
export { isRouteLabel, readRouteLabels, renameRouteSecrets } from "./objects/route-labels.ts";
export type { LabelledRoutes, RouteSpec } from "./objects/route-labels.ts";
export { routePortsOf, ROUTES_FEATURE, SERVE_ROUTES_LABEL } from "./objects/node.ts";
export type { RoutePorts } from "./objects/node.ts";
export type { Site, SiteRoute } from "./session/site.ts";
export { type TargetPort, targetPortsOf } from "./objects/target-ports.ts";
export { HOST_ACCESS_FEATURE, needsHostAccess } from "./objects/host-access.ts";
export { CLIENT_ADDRESS_LABEL, directNetworkOf } from "./objects/client-address.ts";
export { SCHEDULE_LABEL, SCHEDULES_SINCE } from "./objects/schedule.ts";
export { isScaledToZero, openRunOf } from "./objects/service.ts";
export type { JobRun, Schedule, ScheduleSpec, SkippedTimes, TimeSpan } from "./objects/schedule.ts";
export { CREATE_SUBPATH_LABEL, type Mount } from "./objects/mount.ts";
export { toStackService } from "./objects/revision.ts";
export type { Revision, RevisionSpec, StackDependency, StackService } from "./objects/revision.ts";
export type { Deployment, DeploymentFailure, ServiceProgress, Stack } from "./objects/stack.ts";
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
  annotationsOf,
  type ContainerStatus,
  type DesiredState,
  hasEnded,
  type KeptVolume,
  type LocalRestarts,
  replicaNumber,
  shownDesiredState,
  type Task,
  TASK_STATES,
  taskName,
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
export { addressesOf, holdsAddresses } from "./objects/address-holders.ts";
export {
  artifactIdOf,
  artifactsOf,
  isDigest,
  STORED_IMAGE_HOST,
  STORED_IMAGES_FEATURE,
  storedImageDigest,
  storedImageName,
} from "./objects/artifact.ts";
export type { Artifact, BlobReference } from "./objects/artifact.ts";
export {
  ACCUSERS_MAX,
  BUNDLE_BYTES_MAX,
  BUNDLE_FILES_MAX,
  FORKS_MAX,
  HANDLED_SPANS_MAX,
  HOST_ROUTES_MAX,
  IN_FLIGHT_BYTES_MAX,
  KEPT_RUNS_MAX,
  NODE_CONDITIONS_MAX,
  NODE_VOLUMES_MAX,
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
export { BUNDLE_MEDIA_TYPE, BUNDLES_FEATURE, bundlesOf } from "./objects/bundle.ts";
export { ENGINE_PLATFORM_FEATURE, platformFor } from "./objects/engine-platform.ts";
export { executorFor, imageRepository, PROCESS_IMAGE } from "./objects/executors.ts";
export { processFeaturesOf, whyNoProcess } from "./objects/process-features.ts";
export type { ProcessFeature } from "./objects/process-features.ts";
export type { ExecutorName } from "./objects/executors.ts";
export { STATE_VERSION } from "./objects/state-version.ts";
export {
  addressKey,
  type IndexName,
  jobKey,
  mountedKey,
  portKey,
  replicaKey,
  STACK_LABEL,
} from "./tables/index-keys.ts";
export type { AnnotationSearch } from "./tables/annotation-index.ts";
export {
  findFullBlock,
  findHostRoute,
  findNetworkIn,
  hasNodeAddressIn,
  type HostRouteSearch,
} from "./tables/subnet-lookups.ts";
export { indexedView } from "./indexed-view.ts";
export { textKeys } from "./tables/text-index.ts";
export type { HostRoute } from "./objects/node.ts";
export { conditionsOf } from "./objects/node.ts";
export { conditionConcerns, limitConditions } from "./objects/node-condition.ts";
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
export { IDENTITY_IN_USE, CERTIFICATE_NOT_ACCEPTED, RESTART_RECORDED } from "./session/messages.ts";
export { isSameTrust, type Trust } from "./session/trust.ts";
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
export { formatIpv4, macOf, parseIpv4 } from "./objects/ipv4.ts";
export { formatIpv6, ipv6AddressOf, parseIpv6 } from "./objects/ipv6.ts";
export {
  type ArchiveOptions,
  type Exec,
  type ExecCommand,
  type ExecOutput,
  type LogLine,
  type PathStat,
  type TaskAccess,
  TaskAccessError,
  type TaskAccessErrorCode,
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
export {
  EXTERNAL_VOLUME_LABEL,
  externalSourcesOf,
  isVolumeName,
  localSourcesOf,
  localVolumesOf,
  PIN_VOLUMES_LABEL,
  SHARE_VOLUMES_LABEL,
  type VolumeUser,
} from "./objects/local-volumes.ts";
export {
  dataPathOf,
  type HostPath,
  hostPathsOf,
  pathOfPin,
  pathsOverlap,
  pinNamesOf,
  READ_PATHS_LABEL,
} from "./objects/host-paths.ts";
export { isReportedVolume, type NodeVolume, type NodeVolumes } from "./objects/node-volumes.ts";
export type { DataAccess, DataFacts } from "./data-access.ts";
export { ROLES } from "./objects/user.ts";
export type { Caller, Role, User, UserInvitation, UserKey } from "./objects/user.ts";
export { OWN_DATA_SINCE, volumeId, VOLUME_GROUPS_SINCE, VOLUMES_SINCE } from "./objects/volume.ts";
export type { Volume, VolumeMove, VolumeReplica } from "./objects/volume.ts";
export { TAR_BLOCK_BYTES, type TarEntry } from "./tar/header.ts";
export { type TarVisitor, wholeArchive } from "./tar/scanner.ts";
export {
  VOLUME_FILES_FEATURE,
  type VolumeCopy,
  type VolumeDeparture,
  type VolumeFiles,
  type VolumeStageOptions,
} from "./volume-files.ts";
export { uploadName, VOLUMES_FEATURE } from "./volume-access.ts";
export type { VolumeAccess, VolumeFacts, VolumeWriteOptions } from "./volume-access.ts";
export { type TaskUsage, USAGE_POINTS_MAX, USAGE_STEP_MS, type UsagePoint } from "./task-usage.ts";
