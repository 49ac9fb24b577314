/**
 * A member of a memberlist cluster on Node.js: UDP, TCP and encryption, compatible with HashiCorp
 * memberlist.
 * @packageDocumentation
 */
export { isSecurityError, SecurityError, type SecurityErrorCode } from "../security/errors.ts";
export { createKeyRing, type KeyInput, type KeyRing, type RingKey } from "../security/key-ring.ts";
export { isSocketError, SocketError, type SocketErrorCode } from "./errors.ts";
export { startSwimMember, type SwimMember, type SwimMemberOptions } from "./member.ts";
export type { SecurityOptions } from "../security/security.ts";
export type { SwimSocketsCounts } from "./counts.ts";
