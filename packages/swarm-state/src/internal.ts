/**
 * Internal exports for Waggle's other packages. This entry point has no compatibility guarantee:
 * any release may change it.
 * @packageDocumentation
 */
export { OLDEST_STATE_VERSION } from "./swarm/objects/state-version.ts";
export { forwardAbort, onAbort, sleep, withDeadline, withScope } from "./helpers/abort.ts";
export { assert } from "./helpers/assert.ts";
export { Backoff, backoffMs, type BackoffRange } from "./helpers/backoff.ts";
export { type PeriodicWork, runPeriodically } from "./helpers/periodic.ts";
export {
  createConcurrencyLimiter,
  oneAtATime,
  orAborted,
  orTimeout,
  singleFlight,
} from "./helpers/promises.ts";
export { FieldShapeError } from "./helpers/schema/schema.ts";
export { groupBy, messageOf } from "./helpers/values.ts";
export {
  ACCUSERS_MAX,
  BUNDLE_BYTES_MAX,
  BUNDLE_FILES_MAX,
  FORKS_MAX,
  HANDLED_SPANS_MAX,
  HOST_ROUTES_MAX,
  KEPT_RUNS_MAX,
  NODE_CONDITIONS_MAX,
  NODE_VOLUMES_MAX,
  OFFSITE_RECORDS_MAX,
  OFFSITE_VOLUMES_MAX,
  OPEN_ALERTS_MAX,
  ROUTE_HOLD_MS_MAX,
  SESSION_MESSAGE_BYTES_MAX,
  WAITING_MESSAGES_MAX,
} from "./swarm/limits.ts";
export { SHORT_TEXT_MAX } from "./core/limits.ts";
export {
  dataPathOf,
  type HostPath,
  hostPathsOf,
  isDataMount,
  pathOfPin,
  pathsOverlap,
  pinNamesOf,
  READ_PATHS_LABEL,
} from "./swarm/mounts/host-paths.ts";
export {
  EXTERNAL_VOLUME_LABEL,
  externalSourcesOf,
  isVolumeName,
  localSourcesOf,
  localVolumesOf,
  PIN_VOLUMES_LABEL,
  SHARE_VOLUMES_LABEL,
  type VolumeUser,
} from "./swarm/mounts/local-volumes.ts";
export { addressesOf, holdsAddresses } from "./swarm/objects/address-holders.ts";
export { ALERTS_ID } from "./swarm/objects/alerts.ts";
export {
  artifactIdOf,
  artifactsOf,
  IMAGE_MARKER_REPOSITORIES,
  imageCopyOf,
  isDigest,
  STORED_IMAGE_HOST,
  storedImageDigest,
  storedImageName,
} from "./swarm/objects/artifact.ts";
export { signingRoot } from "./swarm/objects/authority.ts";
export { BUNDLE_MEDIA_TYPE, bundlesOf } from "./swarm/objects/bundle.ts";
export {
  CLIENT_ADDRESS_LABEL,
  directNetworkOf,
  ingressAddressOf,
} from "./swarm/objects/client-address.ts";
export {
  COMPOSE_LABEL,
  followsCompose,
  IMAGE_LABEL,
  BASE_IMAGE_LABEL,
  INFERRED_ORDER_LABEL,
  mayComplete,
  PULL_POLICY_LABEL,
  restartConditionOf,
} from "./swarm/objects/compose-rules.ts";
export { EXPLICIT_SIGTERM } from "./swarm/objects/container-spec.ts";
export { ENGINE_PLATFORM_FEATURE, platformFor } from "./swarm/objects/engine-platform.ts";
export {
  executorFor,
  type ExecutorName,
  imageRepository,
  PROCESS_IMAGE,
} from "./swarm/objects/executors.ts";
export { HOST_ACCESS_FEATURE, needsHostAccess } from "./swarm/objects/host-access.ts";
export { formatIpv4, macOf, parseIpv4 } from "./swarm/objects/ipv4.ts";
export { formatIpv6, ipv6AddressOf, parseIpv6 } from "./swarm/objects/ipv6.ts";
export { CREATE_SUBPATH_LABEL } from "./swarm/objects/mount.ts";
export { conditionConcerns, limitConditions } from "./swarm/objects/node-condition.ts";
export { isReportedVolume } from "./swarm/objects/node-volumes.ts";
export {
  conditionsOf,
  hostnameOf,
  offersOverlay,
  routePortsOf,
  SERVE_ROUTES_LABEL,
} from "./swarm/objects/node.ts";
export { OFFSITE_ID, offsiteSettingsSchema } from "./swarm/objects/offsite.ts";
export {
  firstTerminalSize,
  isOneOff,
  ONE_OFF_LABEL,
  ONE_OFF_SIZE_LABEL,
} from "./swarm/objects/one-off.ts";
export { portRanges, portSpan } from "./swarm/objects/port-ranges.ts";
export {
  type ProcessFeature,
  processFeaturesOf,
  whyNoProcess,
} from "./swarm/objects/process-features.ts";
export { toStackService } from "./swarm/objects/revision.ts";
export { isWebPort, routeChecksOf, routePagesOf } from "./swarm/objects/route-checks.ts";
export type { PageResult, RouteCheck, ServerError } from "./swarm/objects/route-checks.ts";
export {
  isRouteLabel,
  readRouteLabels,
  renameRouteSecrets,
  type RouteSpec,
} from "./swarm/objects/route-labels.ts";
export {
  isProtected,
  isWildcard,
  needsCertificate,
  routedPortsOf,
  routesOf,
  secretsOfRoute,
  wildcardOf,
} from "./swarm/objects/route.ts";
export { isScaledToZero, openRunOf } from "./swarm/objects/service.ts";
export {
  grantedSinceMs,
  isStackPattern,
  isStackUser,
  matchesStack,
  seesStack,
} from "./swarm/objects/stack-patterns.ts";
export { deploymentSourceSchema } from "./swarm/objects/stack.ts";
export { targetPortsOf } from "./swarm/objects/target-ports.ts";
export {
  annotationsOf,
  replicaNumber,
  shownDesiredState,
  taskName,
  taskStateRank,
} from "./swarm/objects/task.ts";
export { blockOf, type VolumeBlock, withBlock } from "./swarm/objects/volume-block.ts";
export {
  createMove,
  dataSourceOf,
  operationOf,
  stagingVolumeName,
} from "./swarm/objects/volume-operation.ts";
export type {
  DataSource,
  FailoverOperation,
  MoveStart,
  RestoreOperation,
  VolumeOperation,
} from "./swarm/objects/volume-operation.ts";
export { volumeId } from "./swarm/objects/volume.ts";
export { COPY_BARRIERS, CopyBarriers } from "./swarm/ports/copy-barriers.ts";
export { UNREAD_FEATURES } from "./swarm/objects/unread-features.ts";
export { chooseCopyMethod, type CopyMethod } from "./swarm/ports/copy-methods.ts";
export { LOG_SEARCH_TEXT_BYTES_MAX, logOriginOf, selectsLog } from "./swarm/ports/log-search.ts";
export { deserializeError, serializeError } from "./swarm/ports/serialized-error.ts";
export { imageRequestOf, NO_REGISTRY_LOGIN } from "./swarm/ports/image-request.ts";
export type { SerializedError } from "./swarm/ports/serialized-error.ts";
export { USAGE_POINTS_MAX, USAGE_STEP_MS } from "./swarm/ports/task-usage.ts";
export {
  type CopySides,
  copyVolumes,
  type Progress,
  storeIdOf,
  storeVolumeName,
} from "./swarm/ports/volume-copies.ts";
export {
  LEASE_RENEWAL_MS,
  VOLUME_LEASE_MS,
  VOLUME_LEASES_FEATURE,
  whyNoFence,
} from "./swarm/ports/volume-leases.ts";
export {
  CERTIFICATE_NOT_ACCEPTED,
  IDENTITY_IN_USE,
  RESTART_RECORDED,
} from "./swarm/session/messages.ts";
export { dependencyKey, stateOfMember } from "./swarm/session/dependencies.ts";
export { expandMember, shortenMember } from "./swarm/session/short-members.ts";
export {
  hashItem,
  inBuckets,
  type ItemHash,
  NetworkDigest,
  type NetworkItem,
} from "./swarm/session/network-digest.ts";
export { lockRoute, unlockRoute } from "./swarm/session/route-lock.ts";
export { isSameTrust } from "./swarm/session/trust.ts";
export { isManagersTooOldError } from "./swarm/store/errors.ts";
export {
  certificateOf,
  clusterOf,
  findArtifact,
  holdersOf,
  invitedUser,
  issuersOf,
  swarmStateVersion,
  userWithKey,
} from "./swarm/store/lookups.ts";
export {
  findFullBlock,
  findHostRoute,
  findNetworkIn,
  hasNodeAddressIn,
} from "./swarm/store/subnet-lookups.ts";
export {
  addressKey,
  hasIndexKey,
  jobKey,
  mountedKey,
  portKey,
  replicaKey,
  STACK_LABEL,
  storedKey,
} from "./swarm/store/tables/index-keys.ts";
export { TAR_BLOCK_BYTES, tarChecksumOf, type TarEntry } from "./swarm/tar/header.ts";
export { type TarVisitor, validateArchiveStream } from "./swarm/tar/scanner.ts";
export {
  isPaused,
  startsUnhealthy,
  startsWithServerErrors,
  taskReasonOf,
  wasInterrupted,
} from "./swarm/task-reason.ts";
export type { QueuePosition, Reconciler } from "./swarm/work/reconciler.ts";
export { type ReconcileFailure, WorkQueue } from "./swarm/work/work-queue.ts";
export { type TimeSliceClock, TimeSlicer } from "./helpers/time-slicer.ts";
export {
  DEFAULT_ADDRESS_POOL,
  DEFAULT_CLUSTER_NAME,
  DEFAULT_NODE_CERTIFICATE_MS,
  DEFAULT_NODE_DOWN_MS,
  DEFAULT_NODE_RESTART_MS,
  DEFAULT_RESTART_POLICY,
  DEFAULT_STOP_GRACE_PERIOD_MS,
  DEFAULT_STOP_SIGNAL,
  DEFAULT_TASK_HISTORY_LIMIT,
  NO_RESOURCES,
} from "./swarm/defaults.ts";
export { STANDBY_FAILOVER_LABEL, STANDBY_MAX_AGE_LABEL } from "./swarm/objects/failover.ts";
export { isObjectId } from "./swarm/objects/fields.ts";
export { SCHEDULE_LABEL } from "./swarm/objects/schedule.ts";
export {
  STANDBY_EVERY_LABEL,
  STANDBY_KEEP_LABEL,
  STANDBY_MAX_PAUSE_LABEL,
} from "./swarm/objects/standby.ts";
export { VOLUMES_FEATURE } from "./swarm/ports/volume-access.ts";
export { textKeys } from "./swarm/store/tables/text-index.ts";
export { ENCRYPTION_STAGES_FEATURE } from "./swarm/objects/network.ts";
export { createMask, type Mask, type NamedValue, namedVariables } from "./helpers/mask.ts";
export { decodeUtf8 } from "./helpers/utf8.ts";
