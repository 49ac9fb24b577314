/**
 * For `@waggle/deploy` and `swarm-node` only. Any release may change it.
 * @packageDocumentation
 */
export * from "./contexts/addresses.ts";
export * from "./contexts/credentials.ts";
export * from "./contexts/errors.ts";
export * from "./contexts/store.ts";
export * from "./contexts/write-whole.ts";
export { messageOf } from "./errors.ts";
export * from "./helpers.ts";
