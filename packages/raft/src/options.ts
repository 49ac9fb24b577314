import { checkClock, type Clock, systemClock } from "./clock.ts";
import { type NodeId, PRIORITY_MAX, type RaftTracer } from "@waggle/raft-core";
import type { RaftLogger } from "./logger.ts";
import type { Dial, RaftTransport } from "./transport.ts";
import type { Metrics } from "./metrics.ts";
import type { RaftStore } from "@waggle/raft-storage";
import type { StateMachine } from "./state-machine.ts";
import { checkIds, checkMethods, checkType } from "./arguments.ts";
import { invalidArgument } from "./errors.ts";
import { guardDial } from "./guards/dial.ts";
import { GuardedMachine } from "./guards/machine.ts";
import { guardLogger, guardNumber, guardTrace, type TuningCallback } from "./guards/observers.ts";
import {
  APPLY_QUEUE_BYTES_MAX_DEFAULT,
  APPLY_QUEUE_ENTRIES_MAX_DEFAULT,
  DISK_STALL_MS_DEFAULT,
  INBOUND_BYTES_MAX_DEFAULT,
  PENDING_BYTES_MAX_DEFAULT,
  PENDING_PROPOSALS_MAX_DEFAULT,
  PENDING_PROPOSALS_MAX_LIMIT,
  SNAPSHOT_BYTES_MAX_DEFAULT,
  SNAPSHOT_INTERVAL_BYTES_DEFAULT,
  TRAILING_BYTES_DEFAULT,
  WRITE_BATCH_BYTES_MAX_LIMIT,
} from "./limits.ts";
import { Recorder } from "./telemetry/recorder.ts";

/** Limits for queues inside a node. */
export interface RaftNodeLimits {
  /** Proposals without a result. Default 16 384, at most 32 768. */
  readonly pendingProposalsMax: number;
  /** Bytes of proposals without a result. Default and maximum 32 MiB. */
  readonly pendingBytesMax: number;
  /** Bytes of committed entries that are not applied. Default 32 MiB. */
  readonly applyQueueBytesMax: number;
  /** Committed entries that are not applied. Default 65 536. */
  readonly applyQueueEntriesMax: number;
  /** Bytes from peers that are not durable. Default and maximum 32 MiB. */
  readonly inboundBytesMax: number;
  /** Size of a snapshot, this node's or a peer's. Default 16 GiB. */
  readonly snapshotBytesMax: number;
}

/** Consensus settings of a member. Use the same times and modes on all members. */
export interface RaftCoreSettings {
  /**
   * The first members of a new group, the same list on each of them. Ignored if the store has data.
   */
  readonly bootstrap?: { readonly voters: readonly NodeId[] } | undefined;
  /**
   * Random numbers in [0, 1), for election timeouts and reconnects. Default `Math.random`. Tests
   * use a seeded source.
   */
  readonly random?: (() => number) | undefined;
  /** Duration of a tick in milliseconds. Default 50. */
  readonly tickMs?: number | undefined;
  /**
   * Number of ticks without a leader until a member starts an election. A random time up to the
   * same length is added. Default 10.
   */
  readonly electionTicks?: number | undefined;
  /** Ticks between heartbeats. Default 2. */
  readonly heartbeatTicks?: number | undefined;
  /**
   * Whether a candidate asks the others before it increases the term, so that a member that was cut
   * off does not disrupt the group. Default true.
   */
  readonly preVote?: boolean | undefined;
  /**
   * Whether a leader without contact to a quorum steps down, and members that hear a leader refuse
   * votes. Default true.
   */
  readonly checkQuorum?: boolean | undefined;
  /**
   * How linearizable reads are confirmed. Default `quorum`: a heartbeat round confirms each batch
   * of reads. `lease`: one round confirms the reads of almost half an election timeout. That is
   * linearizable only if all members have this mode and the same times, and no clock stands still
   * or runs twice as fast as another. Needs `checkQuorum`.
   */
  readonly readMode?: "quorum" | "lease" | undefined;
  /**
   * Election priority. This member does not vote for one with a lower priority and an equal log,
   * except in a transfer. It does not depose a leader. 0 to 2^31 − 1; default 0.
   */
  readonly priority?: number | undefined;
  /** Called for trace events of the core. Default: ignored. */
  readonly trace?: RaftTracer | undefined;
}

/** When a member takes snapshots, and how much of the log it keeps. */
export interface SnapshotSettings {
  /**
   * Number of entries between snapshots, at least 1. A function is called whenever a snapshot may
   * be due. Default: 10 000, or as many more as make the log as large as the last snapshot.
   */
  readonly intervalEntries?: number | (() => number) | undefined;
  /**
   * Number of entries before the snapshot that are kept, so that a peer that is slightly behind
   * needs no snapshot; at least 0. A function is called at every snapshot. Default 500.
   */
  readonly trailingEntries?: number | (() => number) | undefined;
  /**
   * A snapshot is also taken when the entries since the last one have this many bytes, and at least
   * as many as that snapshot. At least 1. Default 64 MiB.
   */
  readonly intervalBytes?: number | undefined;
  /** Maximum size of the trailing entries in bytes, at least 0. Default 16 MiB. */
  readonly trailingBytes?: number | undefined;
  /**
   * Enables snapshot verification. Creates a state machine that shares no state with any other.
   * Each snapshot is first restored into one, and replaces the log only if that works and gives the
   * same `fingerprint`. Needs memory for the snapshot and a second state. Default: none, so a
   * snapshot that omits a part of the state is not noticed.
   */
  readonly trialMachine?: (() => StateMachine) | undefined;
}

/** Options of a Raft member. */
export interface RaftNodeOptions<R = unknown> {
  /** The member's id. Must never have been used by another member of the group. */
  readonly id: NodeId;
  /**
   * Ids that this node had in earlier groups whose state it took over, such as one that lost its
   * quorum. Members of such a group that connect are told that they were removed from it, so that
   * they stop. Default: none.
   */
  readonly formerIds?: readonly NodeId[] | undefined;
  /** Consensus settings. Default: join an existing group, with default timeouts. */
  readonly core?: RaftCoreSettings | undefined;
  /** The log store. The node owns it and closes it when it stops. */
  readonly storage: RaftStore;
  readonly transport: RaftTransport;
  /**
   * The application's state machine, in its initial state. The node restores it from the snapshot
   * and the log.
   */
  readonly stateMachine: StateMachine<R>;
  /** Default: the system clock. */
  readonly clock?: Clock | undefined;
  readonly snapshots?: SnapshotSettings | undefined;
  /**
   * How long a write may wait for its sync until the disk counts as stalled and a leader transfers
   * leadership, in milliseconds. Default 5 000, which no healthy disk needs.
   */
  readonly diskStallMs?: number | undefined;
  /**
   * How long one `apply` or `restore` of a running node may take until the node fails, in
   * milliseconds; checked once a second. Default: the node logs an error after 30 s, and waits.
   */
  readonly applyTimeoutMs?: number | undefined;
  /**
   * Whether a follower passes membership changes to the leader. If false, it refuses them with
   * `not-leader`. Default: true if the transport has `listen`. Otherwise, route `MEMBERS_PROTOCOL`
   * to `accept` before you turn it on.
   */
  readonly forwardMemberChanges?: boolean | undefined;
  readonly limits?: Partial<RaftNodeLimits> | undefined;
  /** Default: each kind of error goes to `process.emitWarning` once. */
  readonly logger?: RaftLogger | undefined;
  /** Default: no metrics. */
  readonly metrics?: Metrics | undefined;
}

/** Options with all defaults filled in. */
export interface ResolvedOptions extends ElectionSettings {
  readonly id: NodeId;
  readonly formerIds: readonly NodeId[];
  readonly stateMachine: GuardedMachine;
  readonly trialMachine: (() => StateMachine) | undefined;
  readonly releasedBytes: () => number;
  readonly applyTimeoutMs: number;
  readonly dial: Dial;
  readonly clock: Clock;
  readonly soon: (run: () => void) => void;
  readonly random: () => number;
  readonly bootstrap: { readonly voters: readonly NodeId[] } | undefined;
  readonly readMode: "quorum" | "lease";
  readonly priority: number;
  readonly trace: RaftTracer | undefined;
  readonly snapshotIntervalEntries: () => number;
  /** Whether a large state prolongs that interval. */
  readonly isSnapshotIntervalScaled: boolean;
  readonly trailingEntries: () => number;
  readonly snapshotIntervalBytes: number;
  readonly trailingBytes: number;
  readonly diskStallMs: number;
  readonly forwardMemberChanges: boolean;
  readonly limits: RaftNodeLimits;
  readonly logger: RaftLogger;
  readonly recorder: Recorder;
}

const limitsMax: Partial<RaftNodeLimits> = {
  pendingProposalsMax: PENDING_PROPOSALS_MAX_LIMIT,
  pendingBytesMax: WRITE_BATCH_BYTES_MAX_LIMIT,
  inboundBytesMax: WRITE_BATCH_BYTES_MAX_LIMIT,
};

/** Validates all options. @throws RaftNodeError `invalid-argument`. */
export function resolveOptions(options: RaftNodeOptions): ResolvedOptions {
  const { core = {}, transport, snapshots = {}, limits } = options;
  const clock = options.clock ?? systemClock;
  checkTypes(options);
  const logger = guardLogger(options.logger, options.id);
  const stateMachine = new GuardedMachine(options.stateMachine, { logger });
  const resolved: Omit<ResolvedOptions, "recorder"> = {
    id: options.id,
    formerIds: options.formerIds ?? [],
    stateMachine,
    trialMachine: trialMachineOf(options),
    releasedBytes: guardNumber(() => stateMachine.releasedBytes(), {
      name: "the state machine's releasedBytes",
      fallback: 0,
      logger,
    }),
    applyTimeoutMs: options.applyTimeoutMs ?? Number.MAX_SAFE_INTEGER,
    dial: guardDial(transport, logger),
    clock,
    soon: (run) => {
      if (clock.soon === undefined) queueMicrotask(run);
      else clock.soon(run);
    },
    random: guardNumber(core.random ?? Math.random, { name: "core.random", fallback: 0.5, logger }),
    bootstrap: core.bootstrap,
    tickMs: core.tickMs ?? 50,
    electionTicks: core.electionTicks ?? 10,
    heartbeatTicks: core.heartbeatTicks ?? 2,
    preVote: core.preVote ?? true,
    checkQuorum: core.checkQuorum ?? true,
    readMode: core.readMode ?? "quorum",
    priority: core.priority ?? 0,
    trace: core.trace && guardTrace(core.trace, logger),
    snapshotIntervalEntries: resolveDynamicNumber(snapshots.intervalEntries, 1, {
      name: "snapshots.intervalEntries",
      fallback: 10_000,
      logger,
    }),
    isSnapshotIntervalScaled: snapshots.intervalEntries === undefined,
    trailingEntries: resolveDynamicNumber(snapshots.trailingEntries, 0, {
      name: "snapshots.trailingEntries",
      fallback: 500,
      logger,
    }),
    snapshotIntervalBytes: snapshots.intervalBytes ?? SNAPSHOT_INTERVAL_BYTES_DEFAULT,
    trailingBytes: snapshots.trailingBytes ?? TRAILING_BYTES_DEFAULT,
    diskStallMs: options.diskStallMs ?? DISK_STALL_MS_DEFAULT,
    forwardMemberChanges: options.forwardMemberChanges ?? transport.listen !== undefined,
    logger,
    limits: {
      pendingProposalsMax: limits?.pendingProposalsMax ?? PENDING_PROPOSALS_MAX_DEFAULT,
      pendingBytesMax: limits?.pendingBytesMax ?? PENDING_BYTES_MAX_DEFAULT,
      applyQueueBytesMax: limits?.applyQueueBytesMax ?? APPLY_QUEUE_BYTES_MAX_DEFAULT,
      applyQueueEntriesMax: limits?.applyQueueEntriesMax ?? APPLY_QUEUE_ENTRIES_MAX_DEFAULT,
      inboundBytesMax: limits?.inboundBytesMax ?? INBOUND_BYTES_MAX_DEFAULT,
      snapshotBytesMax: limits?.snapshotBytesMax ?? SNAPSHOT_BYTES_MAX_DEFAULT,
    },
  };
  checkValues(resolved);
  // Registers metrics last, because a registry keeps the names even if the options are invalid.
  return { ...resolved, recorder: new Recorder(resolved, options.metrics) };
}

function checkTypes(options: RaftNodeOptions): void {
  const { core = {}, snapshots = {}, limits, formerIds } = options;
  checkMethods("transport", options.transport, ["dial"]);
  checkClock(options.clock ?? systemClock);
  if (options.logger) checkMethods("logger", options.logger, ["debug", "info", "warn", "error"]);
  if (options.metrics) checkMethods("metrics", options.metrics, ["counter", "gauge", "histogram"]);
  checkType("core", core, "object");
  checkType("snapshots", snapshots, "object");
  checkType("limits", limits ?? {}, "object");
  checkIds("formerIds", formerIds ?? []);
  checkType("forwardMemberChanges", options.forwardMemberChanges ?? true, "boolean");
  checkType("core.preVote", core.preVote ?? true, "boolean");
  checkType("core.checkQuorum", core.checkQuorum ?? true, "boolean");
  checkType("core.random", core.random ?? Math.random, "function");
  if (core.trace !== undefined) checkType("core.trace", core.trace, "function");
  if (core.bootstrap === undefined) return;
  checkType("core.bootstrap", core.bootstrap, "object");
  checkIds("core.bootstrap.voters", core.bootstrap.voters);
}

function checkValues(resolved: Omit<ResolvedOptions, "recorder">): void {
  checkInteger("id", resolved.id, 1);
  checkInteger("core.priority", resolved.priority, 0, PRIORITY_MAX);
  checkInteger("snapshots.intervalBytes", resolved.snapshotIntervalBytes, 1);
  checkInteger("snapshots.trailingBytes", resolved.trailingBytes, 0);
  checkInteger("applyTimeoutMs", resolved.applyTimeoutMs, 1);
  checkInteger("diskStallMs", resolved.diskStallMs, 1);
  checkInteger("core.tickMs", resolved.tickMs, 1);
  checkInteger("core.heartbeatTicks", resolved.heartbeatTicks, 1);
  checkInteger("core.electionTicks", resolved.electionTicks, resolved.heartbeatTicks + 1);
  for (const [name, value] of Object.entries(resolved.limits) as [keyof RaftNodeLimits, number][]) {
    checkInteger(`limits.${name}`, value, 1, limitsMax[name]);
  }
  const voters = resolved.bootstrap?.voters;
  if (resolved.formerIds.includes(resolved.id)) {
    throw invalidArgument("formerIds contains the id of this node; use a new id for the new group");
  }
  if (voters !== undefined && !voters.includes(resolved.id)) {
    throw invalidArgument("core.bootstrap.voters must contain the id of this node");
  }
  if (!["quorum", "lease"].includes(resolved.readMode)) {
    throw invalidArgument('core.readMode must be "quorum" or "lease"');
  }
  if (resolved.readMode === "lease" && !resolved.checkQuorum) {
    throw invalidArgument('core.readMode "lease" needs core.checkQuorum');
  }
}

/** Validates a number. The result of a function is clamped to the range at each call. */
function resolveDynamicNumber(
  option: number | (() => number) | undefined,
  minimum: number,
  tuning: TuningCallback,
): () => number {
  const given = option ?? tuning.fallback;
  if (typeof given === "function") {
    const getValue = guardNumber(given, tuning);
    return () => Math.max(minimum, Math.trunc(getValue()));
  }
  checkInteger(tuning.name, given, minimum);
  return () => given;
}

function trialMachineOf(options: RaftNodeOptions): ResolvedOptions["trialMachine"] {
  const create = options.snapshots?.trialMachine;
  if (create === undefined) return undefined;
  checkType("snapshots.trialMachine", create, "function");
  return () => {
    const machine = create();
    if (machine !== options.stateMachine) {
      return new GuardedMachine(machine, { name: "trialMachine()" });
    }
    throw invalidArgument("snapshots.trialMachine must create a new state machine");
  };
}

/** @throws RaftNodeError `invalid-argument`. */
export function checkInteger(name: string, value: number, minimum: number, maximum?: number): void {
  if (Number.isSafeInteger(value) && value >= minimum && value <= (maximum ?? Infinity)) return;
  const range = maximum === undefined ? `at least ${minimum}` : `${minimum} to ${maximum}`;
  throw invalidArgument(`${name} must be an integer: ${range}`);
}

/** Election settings of a node. They should be the same on all members. */
export interface ElectionSettings {
  readonly tickMs: number;
  readonly electionTicks: number;
  readonly heartbeatTicks: number;
  readonly preVote: boolean;
  readonly checkQuorum: boolean;
}
