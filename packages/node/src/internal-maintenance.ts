// For Waggle's app, which examines a machine or a data directory without a running node.
export { readIdentity } from "./base/identity/identity-file.ts";
export { type Identity } from "./base/identity/identity.ts";
export { formatUnlockKey, parseUnlockKey } from "./base/identity/autolock.ts";
export { assertCanListen } from "./peer/network/cannot-listen.ts";
export {
  DEFAULT_PORT,
  parseAddressOption,
  resolveListenAddress,
} from "./peer/network/address-option.ts";
export { runProgram } from "./protocols/doctor/run-program.ts";
export { probeManager, type ManagerProbe } from "./system/probe-manager.ts";
export { CLOCK_DIFFERENCE_MS_MAX, DOCTOR_ANSWER_MS } from "./protocols/limits.ts";
export { removeLeftoverNetworks } from "./system/host-network.ts";
export { systemNetwork } from "./system/network.ts";
export { describeLostAddress } from "./membership/address/problems.ts";
export { isLost, readAddressRecord } from "./peer/network/address-record.ts";
export { OVERLAY_MARKER_FILE } from "./task-networks/overlay/overlay-marker.ts";
