/**
 * For `@waggle/node` only. Any release may change it.
 * @packageDocumentation
 */
export { memoryBytes } from "./memory.ts";
export { LATENCY_BOUNDS_MS } from "./http-types.ts";
