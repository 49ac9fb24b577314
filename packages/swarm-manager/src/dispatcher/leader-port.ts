import type { NodeDescription, TaskStatus } from "@waggle/swarm-state";

/** A task status, and the node whose session reported it. */
export interface ReportedStatus {
  readonly nodeId: string;
  readonly taskId: string;
  readonly status: TaskStatus;
}

/**
 * A session was opened. Sent again with the same `sessionId` when the node's description changes.
 */
export interface SessionOpened {
  /** The manager that serves the session. */
  readonly managerId: string;
  readonly nodeId: string;
  readonly sessionId: string;
  readonly description: NodeDescription;
  /** Address of the node: `host:port`. */
  readonly address: string;
}

/** A session ended. */
export interface SessionClosed {
  readonly managerId: string;
  readonly nodeId: string;
  readonly sessionId: string;
  /** `bye`: the agent shut down. `lost`: any other reason. */
  readonly reason: "bye" | "lost";
  /** For how long the agent had been silent. Absent if it sent no heartbeats. */
  readonly silentMs?: number | undefined;
}

/**
 * A manager's report of the sessions whose heartbeats are overdue, or were until now. An empty
 * report shows that the manager is alive.
 */
export interface LateSessions {
  readonly managerId: string;
  readonly sessions: readonly {
    readonly nodeId: string;
    readonly sessionId: string;
    /** Time since the agent's last message. 0 if it has responded. */
    readonly silentMs: number;
  }[];
}

/** All sessions of one manager. Sessions that are not listed are closed. */
export interface SessionsAnnounced {
  readonly managerId: string;
  readonly sessions: readonly { readonly nodeId: string; readonly sessionId: string }[];
  /** The `STATE_VERSION` of the manager's release, or the swarm's version during a hold. */
  readonly stateVersion: number;
}

/**
 * The calls from dispatchers to the leader. On the leader this is the leader service itself,
 * elsewhere `createRemoteLeader`. Arguments are plain data. Calls are idempotent, and take effect
 * in order.
 * @throws ControlError `no-leader`, `unavailable`, `unknown-outcome`: retry later. `not-found`: the
 *   node does not exist.
 */
export interface LeaderPort {
  /**
   * Resolves when the statuses are stored in the replicated state. At most
   * `STATUS_BATCH_ITEMS_MAX`.
   */
  reportStatuses(batch: { readonly statuses: readonly ReportedStatus[] }): Promise<void>;
  /** Resolves when the node is stored as ready. */
  sessionOpened(session: SessionOpened): Promise<void>;
  sessionClosed(session: SessionClosed): Promise<void>;
  announceSessions(announcement: SessionsAnnounced): Promise<void>;
  /** Reports sessions with overdue heartbeats. */
  reportLateSessions(report: LateSessions): Promise<void>;
}
