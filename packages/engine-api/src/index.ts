/**
 * The Docker Engine API for a swarm, so that the `docker` command and other clients can manage it.
 * @packageDocumentation
 */
export { createEngineApi, type EngineApi } from "./engine-api.ts";
export { hasStack } from "./access/access.ts";
export { publicError, withoutCause } from "./access/public-texts.ts";
export { EngineApiError, isEngineApiError } from "./errors.ts";
export { createEventHistory, type EventHistory, type EventKinds } from "./events/event-history.ts";
export { API_VERSION, API_VERSION_MIN } from "./http/api-version.ts";
export {
  CONNECTIONS_CHECK_INTERVAL_MS,
  CONNECTIONS_MAX,
  ENGINE_ANSWER_BYTES_MAX,
  ENGINE_PING_TIMEOUT_MS,
  ENGINE_TIMEOUT_MS,
  HEADERS_TIMEOUT_MS,
  JSON_DEPTH_MAX,
  JSON_VALUES_MAX,
  LIST_TURN_MS,
  LOG_FAILURES_MAX,
  LOG_FOLLOW_INTERVAL_MS,
  LOG_READERS_MAX,
  PATH_PARAMETER_LENGTH_MAX,
  REQUEST_BODY_BYTES_MAX,
  REQUEST_TIMEOUT_MS,
  URL_LENGTH_MAX,
} from "./limits.ts";
export type { HttpListeners, UpgradeListener } from "./http/server.ts";
export type { SwarmEvent } from "./events/swarm-event.ts";
export type {
  GossipJson,
  LoadJson,
  ManagersJson,
  NodeNameJson,
  RaftJson,
  SeriesJson,
} from "../../client/src/types/monitoring.ts";
export type {
  ArtifactsPort,
  AttachmentsPort,
  EnginePorts,
  EventsPort,
  LocalEngine,
  LocalRaftStatus,
  LocalSwarmStatus,
  LocalTasksPort,
  LogLine,
  LogOptions,
  LogsPort,
  PreparedEndpoint,
  MonitoringPort,
  SwarmInitRequest,
  SwarmJoinRequest,
  SwarmPort,
  SwarmRecovery,
  SwarmRecoveryRequest,
  SwarmRestore,
  SwarmRestoreRequest,
  SystemInfo,
  SystemPort,
  TasksPort,
  WantedEndpoint,
  UsersPort,
} from "./ports.ts";
export type { AcmeJson, AcmeRequestJson, CertificateJson } from "../../client/src/types/certificate.ts";
export type {
  DriverJson,
  GenericResourceJson,
  MetaJson,
  Optional,
  TextMap,
  TlsInfoJson,
} from "../../client/src/types/common.ts";
export type {
  CheckJson,
  ExplanationJson,
  FindingJson,
  NamedJson,
  PlanJson,
  PlanRequestJson,
  PlannedTaskJson,
  RebalanceJson,
} from "../../client/src/types/diagnosis.ts";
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
} from "../../client/src/types/objects.ts";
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
} from "../../client/src/types/service-spec.ts";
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
} from "../../client/src/types/swarm.ts";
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
} from "../../client/src/types/stack.ts";
export type { JobJson, JobRunJson, ScheduleJson } from "../../client/src/types/job.ts";
export type { MeasuredJson, ServiceUsageJson, TaskUsageJson, UsageJson } from "../../client/src/types/usage.ts";
export type {
  InvitationJson,
  InviteRequestJson,
  UserJson,
  UserRequestJson,
  UserRightsJson,
  WhoAmIJson,
} from "../../client/src/types/user.ts";
export type {
  PinnedVolumeJson,
  VolumeCopyJson,
  VolumeMoveJson,
  VolumeNodeJson,
  WaitingTaskJson,
} from "../../client/src/types/volume.ts";
export type { RouteCertificateJson, RouteJson } from "../../client/src/types/route.ts";
