/**
 * Connects to a swarm on other machines through a context of `swarm-node`, over SSH or mutual TLS.
 * @packageDocumentation
 */
export type { Environment } from "../helpers.ts";
export { ContextError, type ContextErrorCode, isContextError } from "./errors.ts";
export { currentContext } from "./store.ts";
export { type ContextOptions, withContext } from "./with-machines.ts";
