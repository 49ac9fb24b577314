/**
 * A store in memory, with the same behaviour and limits as the file store. It does not survive its
 * process.
 * @packageDocumentation
 */
export type { MemoryStoreOptions } from "./options.ts";
export { createMemoryStore } from "./store.ts";
