// Earlier releases exported these names from the main entry point, so they stay there.
export {
  /** @deprecated Internal to Waggle's packages. */
  ACCUSERS_MAX,
  /** @deprecated Internal to Waggle's packages. */
  addressesOf,
  /** @deprecated Internal to Waggle's packages. */
  annotationsOf,
  /** @deprecated Internal to Waggle's packages. */
  artifactIdOf,
  /** @deprecated Internal to Waggle's packages. */
  artifactsOf,
  /** @deprecated Internal to Waggle's packages. */
  BUNDLE_BYTES_MAX,
  /** @deprecated Internal to Waggle's packages. */
  BUNDLE_FILES_MAX,
  /** @deprecated Internal to Waggle's packages. */
  BUNDLE_MEDIA_TYPE,
  /** @deprecated Internal to Waggle's packages. */
  bundlesOf,
  /** @deprecated Internal to Waggle's packages. */
  CAUSES_SINCE,
  /** @deprecated Internal to Waggle's packages. */
  CERTIFICATE_NOT_ACCEPTED,
  /** @deprecated Internal to Waggle's packages. */
  EXPLICIT_SIGTERM as CHOSEN_SIGTERM,
  /** @deprecated Internal to Waggle's packages. */
  conditionConcerns,
  /** @deprecated Internal to Waggle's packages. */
  conditionsOf,
  /** @deprecated Internal to Waggle's packages. */
  directNetworkOf,
  /** @deprecated Internal to Waggle's packages. */
  findFullBlock,
  /** @deprecated Internal to Waggle's packages. */
  findHostRoute,
  /** @deprecated Internal to Waggle's packages. */
  findNetworkIn,
  /** @deprecated Internal to Waggle's packages. */
  formatIpv4,
  /** @deprecated Internal to Waggle's packages. */
  formatIpv6,
  /** @deprecated Internal to Waggle's packages. */
  HANDLED_SPANS_MAX,
  /** @deprecated Internal to Waggle's packages. */
  hasNodeAddressIn,
  /** @deprecated Internal to Waggle's packages. */
  holdersOf,
  /** @deprecated Internal to Waggle's packages. */
  holdsAddresses,
  /** @deprecated Internal to Waggle's packages. */
  HOST_ROUTES_MAX,
  /** @deprecated Internal to Waggle's packages. */
  IDENTITY_IN_USE,
  /** @deprecated Internal to Waggle's packages. */
  imageRepository,
  /** @deprecated Internal to Waggle's packages. */
  invitedUser,
  /** @deprecated Internal to Waggle's packages. */
  ipv6AddressOf,
  /** @deprecated Internal to Waggle's packages. */
  isDigest,
  /** @deprecated Internal to Waggle's packages. */
  isRouteLabel,
  /** @deprecated Internal to Waggle's packages. */
  isSameTrust,
  /** @deprecated Internal to Waggle's packages. */
  isScaledToZero,
  /** @deprecated Internal to Waggle's packages. */
  isVolumeName,
  /** @deprecated Internal to Waggle's packages. */
  KEPT_RUNS_MAX,
  /** @deprecated Internal to Waggle's packages. */
  limitConditions,
  /** @deprecated Internal to Waggle's packages. */
  localSourcesOf,
  /** @deprecated Internal to Waggle's packages. */
  localVolumesOf,
  /** @deprecated Internal to Waggle's packages. */
  macOf,
  /** @deprecated Internal to Waggle's packages. */
  needsCertificate,
  /** @deprecated Internal to Waggle's packages. */
  needsHostAccess,
  /** @deprecated Internal to Waggle's packages. */
  NODE_CONDITIONS_MAX,
  /** @deprecated Internal to Waggle's packages. */
  offersOverlay,
  /** @deprecated Internal to Waggle's packages. */
  openRunOf,
  /** @deprecated Internal to Waggle's packages. */
  parseIpv4,
  /** @deprecated Internal to Waggle's packages. */
  parseIpv6,
  /** @deprecated Internal to Waggle's packages. */
  platformFor,
  /** @deprecated Internal to Waggle's packages. */
  processFeaturesOf,
  /** @deprecated Internal to Waggle's packages. */
  readRouteLabels,
  /** @deprecated Internal to Waggle's packages. */
  renameRouteSecrets,
  /** @deprecated Internal to Waggle's packages. */
  RESTART_RECORDED,
  /** @deprecated Internal to Waggle's packages. */
  routedPortsOf,
  /** @deprecated Internal to Waggle's packages. */
  routePortsOf,
  /** @deprecated Internal to Waggle's packages. */
  ROUTES_SINCE,
  /** @deprecated Internal to Waggle's packages. */
  SCHEDULES_SINCE,
  /** @deprecated Internal to Waggle's packages. */
  secretsOfRoute,
  /** @deprecated Internal to Waggle's packages. */
  shownDesiredState,
  /** @deprecated Internal to Waggle's packages. */
  signingRoot,
  /** @deprecated Internal to Waggle's packages. */
  STORED_IMAGE_HOST,
  /** @deprecated Internal to Waggle's packages. */
  storedImageDigest,
  /** @deprecated Internal to Waggle's packages. */
  storedImageName,
  /** @deprecated Internal to Waggle's packages. */
  targetPortsOf,
  /** @deprecated Internal to Waggle's packages. */
  toStackService,
  /** @deprecated Internal to Waggle's packages. */
  understoodVersion,
  /** @deprecated Internal to Waggle's packages. */
  stagingVolumeName as uploadName,
  /** @deprecated Internal to Waggle's packages. */
  USAGE_POINTS_MAX,
  /** @deprecated Internal to Waggle's packages. */
  USAGE_STEP_MS,
  /** @deprecated Internal to Waggle's packages. */
  userWithKey,
  /** @deprecated Internal to Waggle's packages. */
  volumeId,
  /** @deprecated Internal to Waggle's packages. */
  VOLUMES_SINCE,
  /** @deprecated Internal to Waggle's packages. */
  whyNoProcess,
} from "./internal.ts";
export type {
  /** @deprecated Use `MoveAttempt`. */
  MoveAttempt as VolumeCopy,
} from "./swarm/ports/volume-files.ts";
