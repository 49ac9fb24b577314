/**
 * A typed client for the API of a Waggle node.
 * @packageDocumentation
 */
export { type Client, createClient } from "./client.ts";
export { ClientError, type ClientErrorCode, isClientError } from "./errors.ts";
export type { Artifacts, BlobUpload } from "./artifacts.ts";
export type { Clock } from "./clock.ts";
export type { Exec } from "./exec.ts";
export type { PortForward } from "./forward/port-forward.ts";
export type { Output } from "./frames.ts";
export type { JobRunOptions, Jobs, JobWaitOptions } from "./jobs.ts";
export type { Collection, Files, Networks, Nodes, Tasks, UsageOptions } from "./objects.ts";
export type { OneOff, OneOffOptions } from "./one-off/one-off.ts";
export type {
  CallOptions,
  ClientOptions,
  Filters,
  ListOptions,
  Method,
  RequestOptions,
} from "./options.ts";
export type { Routes } from "./routes.ts";
export type { ServiceResult, Services, SpecOptions } from "./services.ts";
export type { Stacks } from "./stacks.ts";
export type { Logs, LogSearchOptions } from "./logs.ts";
export type { FoundLineJson, MissingLogsJson, PrunedLogsJson } from "./types/logs.ts";
export type {
  EventMessage,
  EventOptions,
  LogLine,
  LogOptions,
  TaskLogOptions,
  Time,
} from "./streams.ts";
export type { BackupOptions, RestoreOptions, RotateOptions, Swarm } from "./swarm.ts";
export type { Alerts } from "./alerts.ts";
export type * from "./types/alert.ts";
export type { OffsiteBackups } from "./offsite.ts";
export type * from "./types/offsite.ts";
export type { Variables } from "./variables.ts";
export type * from "./types/variable.ts";
export type { Certificates } from "./certificates.ts";
export type { Change } from "./update.ts";
export type { Users } from "./users.ts";
export type { WaitOptions } from "./wait.ts";
export type * from "./types/certificate.ts";
export type * from "./types/common.ts";
export type * from "./types/diagnosis.ts";
export type * from "./types/job.ts";
export type * from "./types/monitoring.ts";
export type * from "./types/objects.ts";
export type * from "./types/one-off.ts";
export type * from "./types/reasons.ts";
export type * from "./types/route.ts";
export type * from "./types/service-spec.ts";
export type * from "./types/stack.ts";
export type * from "./types/status.ts";
export type * from "./types/swarm.ts";
export type * from "./types/disks.ts";
export type * from "./types/usage.ts";
export type * from "./types/user.ts";
export type * from "./types/volume.ts";
export type {
  Volumes,
  VolumeExportOptions,
  VolumeFailoverOptions,
  VolumeImportOptions,
  VolumeRestoreOptions,
  VolumeListOptions,
  VolumeMoveOptions,
  VolumeRemoveOptions,
  VolumeSnapshotOptions,
  VolumeWaitOptions,
} from "./volumes.ts";
