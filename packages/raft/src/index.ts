/**
 * A Raft member: connects the state machine of `@waggle/raft-core` to a store, a network and your
 * application.
 * @packageDocumentation
 */
export { createRaftNode } from "./create.ts";
export { recoverGroup, restoreGroup } from "./recovery.ts";
export { type Clock, systemClock } from "./clock.ts";
export { RaftNodeError, isRaftNodeError } from "./errors.ts";
export {
  type BookTransportOptions,
  createPeerTransport,
  type PeerTransport,
  type PeerTransportOptions,
} from "./network/peer-transport.ts";
export { type AddressBook, createAddressBook } from "./network/address-book.ts";
export {
  FORWARD_PROTOCOL,
  MEMBERS_PROTOCOL,
  RAFT_PROTOCOL,
  SNAPSHOT_PROTOCOL,
} from "./network/connection.ts";
export { NO_NODE, nodeId } from "@waggle/raft-core";
export {
  APPLY_QUEUE_BYTES_MAX_DEFAULT,
  APPLY_QUEUE_ENTRIES_MAX_DEFAULT,
  CATCH_UP_ROUNDS_MAX,
  CATCH_UP_STALL_MS,
  CHANGE_TIMEOUT_MS,
  DIAL_TIMEOUT_MS,
  DISK_STALL_MS_DEFAULT,
  REMOVAL_GRACE_ELECTION_TIMEOUTS,
  INBOUND_BYTES_MAX_DEFAULT,
  INBOUND_CONNECTIONS_MAX,
  LEADER_TIMEOUT_MS_DEFAULT,
  MEMBER_CONTEXT_BYTES_MAX,
  OUTBOUND_BYTES_MAX,
  PENDING_BYTES_MAX_DEFAULT,
  PENDING_PROPOSALS_MAX_DEFAULT,
  PENDING_PROPOSALS_MAX_LIMIT,
  PENDING_READS_MAX,
  PROPOSAL_BYTES_MAX,
  READ_TIMEOUT_MS_DEFAULT,
  RECOVERY_GAP_DEFAULT,
  SNAPSHOT_BYTES_MAX_DEFAULT,
  SNAPSHOT_SENDS_MAX,
  SNAPSHOT_STALL_MS,
  STOP_APPLY_MS,
  STOP_CLOSE_MS,
  STOP_STORE_MS,
  STOP_TRANSFER_MS,
  WRITE_BATCH_BYTES_MAX_LIMIT,
} from "./limits.ts";
export type {
  RaftCoreSettings,
  RaftNodeLimits,
  RaftNodeOptions,
  SnapshotSettings,
} from "./options.ts";
export type { RaftLogger } from "./logger.ts";
export type {
  LogPosition,
  NewGroupOptions,
  RecoverGroupOptions,
  RecoveryReport,
  RestoreBackupOptions,
  RestoreGroupOptions,
} from "./recovery.ts";
export type { Dial, RaftTransport } from "./transport.ts";
export type { PeerConnection } from "./network/connection.ts";
export type {
  AppliedEntry,
  MemberFormat,
  ResultOf,
  StateCheckStatus,
  StateDifference,
  StateFormats,
  StateHash,
  StateMachine,
} from "./state-machine.ts";
export type { ProposalResult } from "./replica/proposals/proposals.ts";
export type {
  CallOptions,
  LeaderWork,
  NewMember,
  ProposalOutcome,
  RaftNode,
  RaftNodeStatus,
  ReadOptions,
  StaleRead,
  StopContext,
  StopTask,
  StorageStatus,
  LeadershipTerm,
} from "./node.ts";
export type { ElectionSettings } from "./options.ts";
export type { RaftNodeEvent, RaftNodeListener } from "./events.ts";
export type { Metrics } from "./metrics.ts";
export type {
  AppendDiagnostics,
  ApplyDiagnostics,
  RaftDiagnostics,
  SnapshotDiagnostics,
} from "./diagnostics.ts";
export type { SnapshotTransfer } from "./diagnostics.ts";
export type {
  MemberProgress,
  ProposalPlace,
  RaftNodeErrorCode,
  RaftNodeErrorDetails,
  RaftNodeOutcome,
} from "./errors.ts";
export type { ConfChange, ConfState, NodeId, RaftStatus } from "@waggle/raft-core";
