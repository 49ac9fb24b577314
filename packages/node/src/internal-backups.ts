/**
 * The client's side of `swarm-node backup` and `restore`. This entry point promises nothing: any release may change it.
 * @packageDocumentation
 */
export { describeRestore } from "./backups/describe.ts";
export { type Restored, restoreSwarm, type RestoreSwarmOptions } from "./backups/restore.ts";
export { backUpAll, type BackUpAllOptions } from "./backups/save.ts";
