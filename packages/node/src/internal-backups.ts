/**
 * The client's side of `swarm-node backup`, `restore` and `volume export`. This entry point
 * promises nothing: any release may change it.
 * @packageDocumentation
 */
export { Bucket } from "./backups/bucket/bucket.ts";
export {
  describeBackups,
  listBackups,
  type ListedBackup,
  listOriginals,
} from "./backups/bucket/catalog.ts";
export { describeHidden, findBackup, type WantedBackup } from "./backups/bucket/choose.ts";
export { fingerprintOf } from "./backups/bucket/contents.ts";
export { describeRestore } from "./backups/describe.ts";
export { exportVolume } from "./backups/export.ts";
export { checkFile, createKey, writePrivate } from "./backups/files.ts";
export { RESTORE_TIMEOUT_MS, type RestoreSwarmOptions } from "./backups/options.ts";
export { readVolumeOfBackup } from "./backups/read-volume.ts";
export { recordBackup } from "./backups/record.ts";
export { type SwarmRestoreResult, restoreSwarm } from "./backups/restore.ts";
export { backUpAll, type BackUpAllOptions } from "./backups/save.ts";
export { systemClock } from "./system/clock.ts";
