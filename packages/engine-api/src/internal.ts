/**
 * Exports for other Waggle packages only. They can change in any release.
 * @packageDocumentation
 */
export { canAccessStack } from "./access/access.ts";
export { redactError, redactCause } from "./access/redact-messages.ts";
