/**
 * A typed client for the API of a Waggle node.
 * @packageDocumentation
 */
export { type Client, createClient } from "./client.ts";
export { ClientError, type ClientErrorCode, isClientError } from "./errors.ts";
export type { Artifacts, BlobUpload } from "./artifacts.ts";
export type { Clock } from "./clock.ts";
export type { Exec } from "./exec.ts";
export type { Output } from "./frames.ts";
export type { JobRunOptions, Jobs, JobWaitOptions } from "./jobs.ts";
export type { Collection, Files, Networks, Nodes, Tasks, UsageOptions } from "./objects.ts";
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
export type { EventMessage, EventOptions, LogLine, LogOptions, Time } from "./streams.ts";
export type { BackupOptions, RestoreOptions, RotateOptions, Swarm } from "./swarm.ts";
export type { Certificates } from "./certificates.ts";
export type { Change } from "./update.ts";
export type { Users } from "./users.ts";
export type { WaitOptions } from "./wait.ts";
export type {
  AcmeJson,
  AcmeRequestJson,
  CertificateJson,
  CheckJson,
  ContainerSpecJson,
  DeployRequestJson,
  EndpointSpecJson,
  ExecConfigJson,
  ExplanationJson,
  FileJson,
  FileSpecJson,
  FindingJson,
  GossipJson,
  InfoJson,
  InvitationJson,
  InviteRequestJson,
  InitRequestJson,
  JobJson,
  JobRunJson,
  JoinRequestJson,
  LoadJson,
  LocalTaskJson,
  ManagersJson,
  MountJson,
  MeasuredJson,
  NetworkJson,
  NetworkSpecJson,
  NodeJson,
  NodeSpecJson,
  PinnedVolumeJson,
  PlanJson,
  PlanRequestJson,
  PortJson,
  RebalanceJson,
  RecoveryJson,
  RestoreJson,
  RevisionFailureJson,
  RevisionJson,
  RouteCertificateJson,
  RouteJson,
  ScheduleJson,
  ServiceJson,
  ServiceModeJson,
  ServiceSpecJson,
  StackChangeJson,
  StackDataJson,
  StackDependencyJson,
  StackJson,
  StackPlanJson,
  StackServiceJson,
  StackServiceStatusJson,
  StackSpecJson,
  SwarmJson,
  SwarmSpecJson,
  TaskJson,
  TaskSpecJson,
  UpdateConfigJson,
  UsageJson,
  VersionJson,
  UserJson,
  UserRequestJson,
  UserRightsJson,
  VolumeCopyJson,
  VolumeMoveJson,
  VolumeNodeJson,
  WaitingTaskJson,
  WhoAmIJson,
} from "@waggle/engine-api";
export type {
  VolumeExportOptions,
  VolumeImportOptions,
  VolumeListOptions,
  VolumeMoveOptions,
  VolumeRemoveOptions,
  Volumes,
  VolumeWaitOptions,
} from "./volumes.ts";
