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
export type { AcmeJson, AcmeRequestJson, CertificateJson } from "./types/certificate.ts";
export type {
  AvailabilityJson,
  DriverJson,
  GenericResourceJson,
  MetaJson,
  Optional,
  TextMap,
  TlsInfoJson,
} from "./types/common.ts";
export type {
  CheckJson,
  ExplanationJson,
  FindingJson,
  NamedJson,
  PlanJson,
  PlanRequestJson,
  PlannedTaskJson,
  RebalanceJson,
} from "./types/diagnosis.ts";
export type { JobJson, JobRunJson, ScheduleJson } from "./types/job.ts";
export type {
  GossipJson,
  LoadJson,
  ManagersJson,
  NodeNameJson,
  RaftJson,
  SeriesJson,
} from "./types/monitoring.ts";
export type {
  EventJson,
  ExecConfigJson,
  ExecJson,
  FileJson,
  FileSpecJson,
  LocalTaskJson,
  NetworkJson,
  NetworkMemberJson,
  NetworkSpecJson,
  NodeJson,
  NodeSpecJson,
  ServiceJson,
  StoredServiceSpecJson,
  SubnetJson,
  TaskJson,
  TaskNetworkJson,
  UpdateStatusJson,
} from "./types/objects.ts";
export type { RouteCertificateJson, RouteJson } from "./types/route.ts";
export type {
  ContainerSpecJson,
  EndpointSpecJson,
  FileTargetJson,
  MountJson,
  PortJson,
  PrivilegesJson,
  ResourcesJson,
  ServiceModeJson,
  ServiceSpecJson,
  TaskSpecJson,
  UpdateConfigJson,
} from "./types/service-spec.ts";
export type {
  DeployRequestJson,
  RevisionFailureJson,
  RevisionJson,
  StackChangeJson,
  StackDataJson,
  StackDependencyJson,
  StackJson,
  StackPlanJson,
  StackServiceJson,
  StackServiceStatusJson,
  StackSpecJson,
} from "./types/stack.ts";
export type {
  ClusterJson,
  InfoJson,
  InitRequestJson,
  JoinRequestJson,
  MembershipJson,
  RecoveryJson,
  RecoveryRequestJson,
  RestoreJson,
  SwarmInfoJson,
  SwarmJson,
  SwarmSpecJson,
  VersionJson,
} from "./types/swarm.ts";
export type { MeasuredJson, ServiceUsageJson, TaskUsageJson, UsageJson } from "./types/usage.ts";
export type {
  InvitationJson,
  InviteRequestJson,
  UserJson,
  UserRequestJson,
  UserRightsJson,
  WhoAmIJson,
} from "./types/user.ts";
export type {
  PinnedVolumeJson,
  VolumeCopyJson,
  VolumeMoveJson,
  VolumeNodeJson,
  WaitingTaskJson,
} from "./types/volume.ts";
export type {
  VolumeExportOptions,
  VolumeImportOptions,
  VolumeListOptions,
  VolumeMoveOptions,
  VolumeRemoveOptions,
  Volumes,
  VolumeWaitOptions,
} from "./volumes.ts";
