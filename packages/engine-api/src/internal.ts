/**
 * What only other packages of Waggle need. It can change in any release.
 * @packageDocumentation
 */
export { hasStack } from "./access/access.ts";
export { publicError, withoutCause } from "./access/public-texts.ts";
