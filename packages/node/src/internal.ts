/**
 * What only the other packages and the app of Waggle need. This entry point promises nothing: any
 * release may change it. It loads none of the code of a node.
 * @packageDocumentation
 */
export {
  type Host,
  isBehindNat,
  isLoopback,
  LOOPBACK,
  outsideAddresses,
} from "./base/addresses.ts";
export { codeOf, messageOf } from "./base/errors.ts";
export type { Finding } from "./base/finding.ts";
export { forwardAbort } from "./base/forward-abort.ts";
export { systemDisk } from "./system/disk.ts";
export { fitProcessToMemory } from "./system/memory-tuning.ts";
export { isFreeForTcp, LockedPorts } from "./system/port-claims.ts";
export { isRoot } from "./system/shared-socket.ts";
export { connectFailure } from "./system/socket-path.ts";
export { OPEN_FIREWALLS } from "./protocols/doctor/fixes.ts";
export { isMissingProgram } from "./protocols/doctor/run-program.ts";
export { readExcerpt } from "./system/page-excerpt.ts";
