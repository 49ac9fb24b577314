/**
 * For the other packages of Waggle only. Any release may change it.
 * @packageDocumentation
 */
export { inferDockerReason } from "./docker-reasons.ts";
export { sleep, systemClock } from "./clock.ts";
export {
  isTlsUrl,
  readSshAddress,
  readTlsAddress,
  type SshAddress,
  type TlsAddress,
} from "./contexts/addresses.ts";
export {
  CREDENTIAL_FILES,
  EXPORT_PREFIX,
  formatExport,
  parseExport,
  readCredentials,
  writeCredentials,
} from "./contexts/credentials.ts";
export { isContextError } from "./contexts/errors.ts";
export {
  addToContext,
  updateContextMachines,
  configurationFolder,
  type Context,
  contextOf,
  credentialsFolder,
  loadCredentials,
  currentContext,
  deleteCredentials,
  findContext,
  isUserContext,
  LOCAL,
  readContextName,
  readContexts,
  type SshContext,
  storeUserContext,
  urlsOf,
  type UserContext,
  readEnvVariable,
  writeContexts,
} from "./contexts/store.ts";
export { writeFileAtomically } from "./contexts/atomic-write.ts";
export { hasReason, messageOf } from "./errors.ts";
export type { ForwardedStream } from "./forward/forwarded-stream.ts";
export { Multiplexer } from "./forward/multiplexer.ts";
export {
  codeOf,
  type Environment,
  ignoreNotFound,
  isNotFound,
  isOneOff,
  isUnanswered,
  onAbort,
  quote,
  listStackServices,
  STACK_LABEL,
} from "./helpers.ts";
export {
  isPromotable,
  managerCountWarning,
  managerWarnings,
  PROMOTABLE_LABEL,
  promotionCandidates,
} from "./manager-count.ts";
export {
  isUnsupportedRelease,
  OLDEST_LIBRARY,
  OLDEST_RELEASE,
  UPGRADE_STEP,
} from "./oldest-release.ts";
export { type OutageRetryPolicy, retryDuringOutage } from "./outage.ts";
export { mapLimited } from "./map-limited.ts";
export { type FirewalldZone, parseZones, sourceContains, zonesFor } from "./firewalld-zones.ts";
export { isPublicAddress } from "./public-address.ts";
export { waitFor, type WaitOptions } from "./wait-for.ts";
export { measureBlob } from "./measure-blob.ts";
