import type { NodeDescription } from "../objects/node.ts";
import type { Task, TaskStatus } from "../objects/task.ts";
import type { Dependency, MemberState } from "./dependencies.ts";
import type { Trust } from "./trust.ts";

/** First message of a session, agent → manager. */
export interface SessionHello {
  readonly type: "hello";
  readonly nodeId: string;
  readonly description: NodeDescription;
  /** Whether the agent sends heartbeats if the manager wants them. */
  readonly offersHeartbeats?: boolean | undefined;
  /**
   * A digest of the networks, members, services and sites that the agent has. The manager may leave
   * out what is up to date.
   */
  readonly networkDigest?: string | undefined;
  /** Whether the agent applies `memberStates`. */
  readonly readsMemberStates?: boolean | undefined;
  /** Whether the agent takes an empty `host` of a member, and its `hostKey`, from its node. */
  readonly readsShortMembers?: boolean | undefined;
}

/** New task statuses, agent → manager. Repeated until acknowledged. */
export interface StatusReport {
  readonly type: "status";
  /** Increases by one per report in a session. */
  readonly sequence: number;
  readonly statuses: readonly { readonly taskId: string; readonly status: TaskStatus }[];
  /**
   * Whether this report only shows that the agent runs. It then has the sequence 0 and no statuses,
   * and is not acknowledged.
   */
  readonly heartbeat?: boolean | undefined;
}

/** The node's description changed, agent → manager. */
export interface DescriptionReport {
  readonly type: "description";
  readonly description: NodeDescription;
}

/**
 * The agent shuts down and stops its tasks, agent → manager. The node is marked down immediately.
 */
export interface SessionBye {
  readonly type: "bye";
}

/** Messages from an agent to a manager's dispatcher. */
export type AgentMessage = SessionHello | StatusReport | DescriptionReport | SessionBye;

// These three texts are codes of the protocol: nodes of all releases compare them. Never reword
// them.

/** The `reason` of a refused session if the node must renew its certificate first. */
export const CERTIFICATE_NOT_ACCEPTED = "the certificate of this node is outdated or was replaced";

/**
 * The `reason` with which a session ends when the leader has stored `NodeDescription.isRestarting`.
 */
export const RESTART_RECORDED = "the restart of this node is recorded";

/**
 * Start of the `reason` of a refused session if another process runs as the node. The address of
 * that one follows.
 */
export const IDENTITY_IN_USE = "another process runs as this node, at ";

/** The session is open, manager → agent. Reply to `hello`. */
export interface SessionAccepted {
  readonly type: "accepted";
  readonly sessionId: string;
  readonly managers: readonly ManagerPeer[];
  /** The last log index that the manager has applied. */
  readonly index?: number | undefined;
  /** Whether the manager accepts the agent's offer of heartbeats. */
  readonly wantsHeartbeats?: boolean | undefined;
}

/** A manager that the agent can connect to. */
export interface ManagerPeer {
  readonly nodeId: string;
  /** `host:port` */
  readonly address: string;
}

/**
 * The session is refused, manager → agent. `fatal`: the node is unknown, removed, or runs
 * elsewhere. Otherwise this manager cannot serve now.
 */
export interface SessionRefused {
  readonly type: "refused";
  readonly fatal: boolean;
  readonly reason: string;
}

/**
 * All tasks and dependencies of the node, at the start of a session. The agent stops and removes
 * all others. If they do not fit into one message, several follow each other directly, and take
 * effect together after the last.
 */
export interface AssignmentsComplete {
  readonly type: "assignments";
  readonly mode: "complete";
  readonly tasks: readonly Task[];
  /** Everything that the tasks need. */
  readonly dependencies?: readonly Dependency[] | undefined;
  /** Whether more messages of this set follow. */
  readonly more?: boolean | undefined;
  /**
   * In the last message of a set that responds to `networkDigest`: of the items that the digest
   * covers, the set has only those in these buckets. The agent keeps the others.
   */
  readonly staleBuckets?: StaleBuckets | undefined;
}

/** The buckets of `SessionHello.networkDigest` that differ from the manager's. */
export interface StaleBuckets {
  /** The number of all buckets. */
  readonly count: number;
  readonly indexes: readonly number[];
}

/** Changes since the previous assignments: new and changed tasks, and ids of removed ones. */
export interface AssignmentsIncremental {
  readonly type: "assignments";
  readonly mode: "incremental";
  readonly tasks: readonly Task[];
  readonly removedTaskIds: readonly string[];
  /** New and changed dependencies. They take effect before the tasks of the same message. */
  readonly dependencies?: readonly Dependency[] | undefined;
  /** New states of members that the agent has, and that are otherwise unchanged. */
  readonly memberStates?: readonly MemberState[] | undefined;
  /** Keys (`dependencyKey`) of dependencies that no task of the node needs any more. */
  readonly removedDependencies?: readonly string[] | undefined;
}

/** The tasks that a node has to run, manager → agent. */
export type Assignments = AssignmentsComplete | AssignmentsIncremental;

/** All reports up to `sequence` are stored in the replicated state, manager → agent. */
export interface StatusAcknowledged {
  readonly type: "status-acknowledged";
  readonly sequence: number;
  /**
   * Whether the manager has just confirmed that it follows the log. It then repeats the last
   * `sequence`.
   */
  readonly heartbeat?: boolean | undefined;
}

/** The list of managers changed, manager → agent. */
export interface ManagersChanged {
  readonly type: "managers";
  readonly managers: readonly ManagerPeer[];
}

/**
 * The node's trust configuration, at the start of a session and after each change, manager → agent.
 */
export interface TrustChanged {
  readonly type: "trust";
  readonly trust: Trust;
}

/** Messages from a manager's dispatcher to an agent. */
export type DispatcherMessage =
  | SessionAccepted
  | SessionRefused
  | Assignments
  | StatusAcknowledged
  | ManagersChanged
  | TrustChanged;
