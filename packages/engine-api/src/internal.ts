/**
 * Exports for other Waggle packages only. They can change in any release.
 * @packageDocumentation
 */
export { hasStack } from "./access/access.ts";
export { publicError, withoutCause } from "./access/public-texts.ts";
