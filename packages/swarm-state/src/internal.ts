/**
 * Internal exports for Waggle's other packages. This entry point has no compatibility guarantee:
 * any release may change it.
 * @packageDocumentation
 */
export { assert } from "./base/assert.ts";
export { forwardAbort, onAbort, sleep, withDeadline } from "./base/abort.ts";
export { Backoff, backoffMs, type BackoffRange } from "./work/backoff.ts";
export { oneAtATime, orAborted, orTimeout, withResolvers } from "./base/promises.ts";
export type { QueuePosition, Reconciler } from "./work/reconciler.ts";
export { type ReconcileFailure, WorkQueue } from "./work/work-queue.ts";
export { indexedView } from "./indexed-view.ts";
export {
  ACCUSERS_MAX,
  BUNDLE_BYTES_MAX,
  BUNDLE_FILES_MAX,
  HANDLED_SPANS_MAX,
  HOST_ROUTES_MAX,
  KEPT_RUNS_MAX,
  NODE_CONDITIONS_MAX,
  NODE_VOLUMES_MAX,
  OPEN_ALERTS_MAX,
  WAITING_MESSAGES_MAX,
} from "./limits.ts";
export { deploymentSourceSchema, KEPT_IMAGES_SINCE, SOURCES_SINCE } from "./objects/stack.ts";
export { holdersOf, invitedUser, understoodVersion, userWithKey } from "./lookups.ts";
export { ALERTS_ID, CAUSE_CODES_SINCE } from "./objects/alerts.ts";
export { OFFSITE_ID, offsiteSettingsSchema } from "./objects/offsite.ts";
export { OFFSITE_RECORDS_MAX } from "./limits.ts";
export { addressesOf, holdsAddresses } from "./objects/address-holders.ts";
export {
  artifactIdOf,
  artifactsOf,
  IMAGE_MARKER_REPOSITORIES,
  imageCopyOf,
  isDigest,
  STORED_IMAGE_HOST,
  storedImageDigest,
  storedImageName,
} from "./objects/artifact.ts";
export { signingRoot } from "./objects/authority.ts";
export { BUNDLE_MEDIA_TYPE, bundlesOf } from "./objects/bundle.ts";
export { CAUSES_SINCE, RESTART_LOOPS_SINCE } from "./objects/causes.ts";
export { directNetworkOf } from "./objects/client-address.ts";
export {
  COMPOSE_LABEL,
  followsCompose,
  IMAGE_LABEL,
  mayComplete,
  PULL_POLICY_LABEL,
  restartConditionOf,
} from "./objects/compose-rules.ts";
export { EXPLICIT_SIGTERM } from "./objects/container-spec.ts";
export { platformFor } from "./objects/engine-platform.ts";
export { imageRepository } from "./objects/executors.ts";
export { HOST_PID_FEATURE, needsHostAccess } from "./objects/host-access.ts";
export {
  dataPathOf,
  hostPathsOf,
  pathOfPin,
  pathsOverlap,
  pinNamesOf,
  READ_PATHS_LABEL,
} from "./mounts/host-paths.ts";
export { formatIpv4, macOf, parseIpv4 } from "./objects/ipv4.ts";
export { formatIpv6, ipv6AddressOf, parseIpv6 } from "./objects/ipv6.ts";
export {
  EXTERNAL_VOLUME_LABEL,
  externalSourcesOf,
  isVolumeName,
  localSourcesOf,
  localVolumesOf,
} from "./mounts/local-volumes.ts";
export { CREATE_SUBPATH_LABEL } from "./objects/mount.ts";
export { conditionConcerns, limitConditions } from "./objects/node-condition.ts";
export { isReportedVolume } from "./objects/node-volumes.ts";
export {
  BALANCERS_FEATURE,
  conditionsOf,
  INGRESS_GROWTH_FEATURE,
  offersOverlay,
  routePortsOf,
} from "./objects/node.ts";
export {
  firstTerminalSize,
  isOneOff,
  ONE_OFF_FEATURE,
  ONE_OFF_LABEL,
  ONE_OFF_SIZE_LABEL,
  ONE_OFFS_SINCE,
} from "./objects/one-off.ts";
export { processFeaturesOf, whyNoProcess } from "./objects/process-features.ts";
export { toStackService } from "./objects/revision.ts";
export { ROUTE_HOLD_MS_MAX } from "./limits.ts";
export { isRouteLabel, readRouteLabels, renameRouteSecrets } from "./objects/route-labels.ts";
export { needsCertificate, routedPortsOf, ROUTES_SINCE, secretsOfRoute } from "./objects/route.ts";
export { ROUTE_CHECKS_FEATURE, routeChecksOf } from "./objects/route-checks.ts";
export type { RouteCheck } from "./objects/route-checks.ts";
export { lockRoute, unlockRoute } from "./session/route-lock.ts";
export {
  hasProxyOptions,
  isProtected,
  PROXY_OPTIONS_FEATURE,
  PROXY_OPTIONS_SINCE,
} from "./objects/route.ts";
export { isWildcard, ROUTE_CHECKS_SINCE, wildcardOf, WILDCARDS_SINCE } from "./objects/route.ts";
export { SCHEDULES_SINCE } from "./objects/schedule.ts";
export { isScaledToZero, openRunOf } from "./objects/service.ts";
export { targetPortsOf } from "./objects/target-ports.ts";
export { annotationsOf, shownDesiredState } from "./objects/task.ts";
export { BACKUP_RECORDS_SINCE } from "./objects/cluster.ts";
export { AUTO_FAILOVER_SINCE } from "./objects/failover.ts";
export {
  LEASE_RENEWAL_MS,
  VOLUME_LEASE_MS,
  VOLUME_LEASES_FEATURE,
  whyNoFence,
} from "./volume-leases.ts";
export { MOMENTS_SINCE, POINTS_SINCE, STANDBYS_SINCE } from "./objects/standby.ts";
export {
  awaitedBackupOf,
  awaitingBackup,
  awaitingSurvey,
  COPY_SURVEYS_SINCE,
  unconfirmedSince,
} from "./objects/volume.ts";
export { OWN_DATA_SINCE, volumeId, VOLUME_GROUPS_SINCE, VOLUMES_SINCE } from "./objects/volume.ts";
export { IDENTITY_IN_USE, CERTIFICATE_NOT_ACCEPTED, RESTART_RECORDED } from "./session/messages.ts";
export { deserializeError, type SerializedError, serializeError } from "./serialized-error.ts";
export { isSameTrust } from "./session/trust.ts";
export { mountedKey, storedKey } from "./tables/index-keys.ts";
export { findFullBlock, findHostRoute, findNetworkIn, hasNodeAddressIn } from "./subnet-lookups.ts";
export { TAR_BLOCK_BYTES, tarChecksumOf } from "./tar/header.ts";
export { validateArchiveStream } from "./tar/scanner.ts";
export { isPaused, startsUnhealthy, taskReasonOf, wasInterrupted } from "./task-reason.ts";
export { portRanges, portSpan } from "./objects/port-ranges.ts";
export { USAGE_POINTS_MAX, USAGE_STEP_MS } from "./task-usage.ts";
export { COPY_BARRIERS, CopyBarriers } from "./copy-barriers.ts";
export { stagingVolumeName } from "./volume-access.ts";
export { IMAGE_COPY_SINCE } from "./objects/container-spec.ts";
export {
  copyVolumes,
  imageRequestOf,
  type Progress,
  storeIdOf,
  storeVolumeName,
} from "./volume-copies.ts";
export { chooseCopyMethod, type CopyMethod } from "./copy-methods.ts";
export { LOG_SEARCH_TEXT_BYTES_MAX, logOriginOf, selectsLog } from "./log-search.ts";
export { isStackPattern, matchesStack, STACK_PATTERNS_SINCE } from "./objects/stack-patterns.ts";
export { ADDED_STACKS_SINCE } from "./objects/user.ts";
export { FieldShapeError } from "./schema/schema.ts";
