/**
 * The manager of a swarm: the control API, the planners that turn services into tasks, the
 * dispatcher that serves agents, and the detection of failed nodes.
 * @packageDocumentation
 */

export type { ControlApi } from "./api/control-api.ts";
export type {
  AttachmentRequest,
  ServiceView,
  ManagerView,
  NodeView,
  ReadOptions,
  Rebalance,
  ObjectName,
  NetworkSelection,
  NodeSelection,
  ObjectSelection,
  Page,
  ServiceSelection,
  TaskSelection,
} from "./control/api.ts";
export type { JoinRequest } from "./membership/joining.ts";
export { createOrchestrator } from "./planner/orchestrator/orchestrator.ts";
export type { OrchestratorOptions } from "./planner/orchestrator/orchestrator.ts";
export { createUpdater, type UpdaterOptions } from "./planner/updater/updater.ts";
export { createNodeAddressPlanner } from "./planner/node-addresses.ts";
export { createPlanners } from "./planner/create-planners.ts";
export { createScheduler } from "./planner/scheduler/scheduler.ts";
export { createReaper } from "./planner/reaper.ts";
export type {
  ChangedIds,
  Plan,
  PlannedChange,
  Planner,
  Reason,
  ScheduledRecheck,
} from "./planner/planner.ts";
export {
  createPlannerLoop,
  type PlannerLoop,
  type PlannerLoopOptions,
  type PlannerRun,
  type PlannerStore,
} from "./loop/planner-loop.ts";
export type { CallerCall } from "./api/caller.ts";
export type { ArtifactWrites } from "./features/artifacts/api.ts";
export type { BackupWrites } from "./features/backups/api.ts";
export type {
  OffsiteUpdates,
  OffsiteDetails,
  OffsiteReads,
  OffsiteView,
  OffsiteWrites,
} from "./features/offsite/api.ts";
export type { OffsiteAttempt, OffsitePort } from "./ports/offsite.ts";
export { type CertificateView } from "./features/https/describe.ts";
export type {
  AcmeRequest,
  CertificateReads,
  CertificateWrites,
  IssuersView,
} from "./features/https/api.ts";
export type { AcmeAccess, AcmePort, IssuerPort } from "./ports/issuer.ts";
export type { RouteCertificate, RouteReads, RouteView } from "./features/routes/api.ts";
export { createManager, type Manager } from "./manager/manager.ts";
export type { FailingWork } from "./loop/reconcilers.ts";
export type { EndReason, ManagerOptions } from "./manager/options.ts";
export type { Grant, Promotion } from "./membership/certificate-calls.ts";
export type { CertificateService } from "./membership/certificate-service.ts";
export type {
  CertificateAndKey,
  CertificateSubject,
  CryptoPort,
  RootAndKey,
  SignedCertificate,
} from "./ports/crypto.ts";
export type { CertificateRequester, NodeChain } from "./authority/issue.ts";
export { type ProvenKey } from "./authority/node-key.ts";
export type { RootRequest } from "./authority/root-rotation.ts";
export type { Joiner, JoinService } from "./membership/join-service.ts";
export { createLocalRaft } from "./manager/local-raft.ts";
export type { ManagerChannels } from "./ports/manager-channels.ts";
export type { KnownManager, PeerDirectory } from "./membership/peer-directory.ts";
export type { RaftPort, RaftPortEvent, RaftPortStatus } from "./ports/raft.ts";
export type {
  Concern,
  DataLoss,
  MachineLoss,
  ServiceLoss,
  StatusReads,
  SwarmStatus,
  WorkingCount,
} from "./features/status/api.ts";
export type { AlertReads, AlertsView, AlertWrites, PerAlertUrl } from "./features/alerts/api.ts";
export type { VariableReads, VariableUpdate, VariableWrites } from "./features/variables/api.ts";
export type { PageRequest, RequestPage } from "./ports/pages.ts";
export type { CallWebhook } from "./ports/webhook.ts";
export type { OneOffCommand, OneOffRequest, OneOffWrites } from "./features/one-offs/api.ts";
export type { JobReads, JobView, JobWrites, RunView } from "./features/schedules/api.ts";
export type { NextTime } from "./rules/schedules/occurrences.ts";
export type { Clock } from "./clock.ts";
export type { Logger } from "./logger.ts";
export { ControlError, isControlError } from "./errors.ts";
export type { ControlErrorCode, ControlErrorData } from "./errors.ts";
export type { MembershipPort } from "./ports/membership.ts";
export { type ControlApiOptions, createControlApi } from "./api/create-control-api.ts";
export {
  createForwardingControlApi,
  dispatchControlCall,
  type ForwardingOptions,
} from "./api/forwarding.ts";
export { CONTROL_WRITES, type ControlWrite } from "./api/control-methods.ts";
export { initialiseCluster } from "./membership/initialise-cluster.ts";
export type { InitialiseClusterOptions } from "./membership/initialise-cluster.ts";
export { type NewClusterSettings } from "./control/validate/cluster.ts";
export { addNode, setManagerMembership, withdrawNode } from "./membership/joining.ts";
export { createRoleReconciler } from "./membership/role-reconciler.ts";
export type { RoleReconciler, RoleReconcilerOptions } from "./membership/role-reconciler.ts";
export { createDispatcher } from "./dispatcher/dispatcher.ts";
export type { Dispatcher, DispatcherOptions } from "./dispatcher/dispatcher.ts";
export type { SessionChannel, SessionPeer } from "./dispatcher/session-channel.ts";
export type {
  LateSessions,
  LeaderPort,
  ReportedStatus,
  SessionClosed,
  SessionOpened,
  SessionsAnnounced,
} from "./dispatcher/leader-port.ts";
export { createLeaderService } from "./dispatcher/leader-service.ts";
export type { LeaderServiceOptions, SessionObserver } from "./dispatcher/leader-service.ts";
export { createRemoteLeader, dispatchLeaderCall, LEADER_CALLS } from "./dispatcher/leader-calls.ts";
export type { LeaderCall } from "./dispatcher/leader-calls.ts";
export { decideNodeLiveness } from "./liveness/decide.ts";
export type { NodeFacts, LivenessDecision } from "./liveness/decide.ts";
export type {
  GossipPort,
  GossipState,
  PortState,
  GossipSilence,
  Suspicion,
} from "./ports/gossip.ts";
export { createNodeMonitor } from "./liveness/node-monitor.ts";
export type { NodeMonitor, NodeMonitorOptions } from "./liveness/node-monitor.ts";
export type { LivenessOptions } from "./liveness/options.ts";

export type {
  ChangePreview,
  Explanation,
  Finding,
  FindingCause,
  PreviewedTask,
  PreviewedTasks,
  ProposedChange,
} from "./explain/explanation.ts";
export type { NamedObject } from "./rules/format.ts";
export type {
  DeployRequest,
  Hazard,
  StackChange,
  StackOutage,
  StackData,
  StackPlan,
  StackReads,
  StackServiceStatus,
  StackSpec,
  StackView,
  StackWrites,
} from "./features/stacks/api.ts";
export type {
  VolumeCopyView,
  HistoryEntry,
  VolumeFailoverRequest,
  VolumeFailovers,
  VolumeHistories,
  VolumeHistory,
  VolumeRestoreRequest,
  VolumeRestores,
  VolumeListRequest,
  VolumeMoveRequest,
  VolumeReads,
  VolumeRemovals,
  VolumeView,
  WaitingTask,
  VolumeWrites,
} from "./features/volumes/api.ts";
export type { IngressWrites } from "./features/ingress/api.ts";
export type { FailoverObstacle, FailoverStatus, StandbyStatus } from "./rules/standby.ts";
export type { NewInvitation, UserReads, UserWrites } from "./features/users/api.ts";
export type { LeasePort, OpenData, OpenVolumes } from "./ports/volumes.ts";
