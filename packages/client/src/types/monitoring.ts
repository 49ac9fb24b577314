// Responses that are not part of Docker's API. All times are Unix milliseconds.

/**
 * Mean and maximum of a duration in milliseconds, per step. `null`: nothing was measured in the
 * step.
 */
export interface SeriesJson {
  readonly Mean: readonly (number | null)[];
  readonly Max: readonly (number | null)[];
}

/** What a manager reports about its part in the Raft group. */
export interface RaftJson {
  readonly Role: string;
  readonly Learner: boolean;
  readonly Term: number;
  readonly LastIndex: number;
  readonly CommitIndex: number;
  readonly AppliedIndex: number;
  /** Counts since the manager's start. */
  readonly Snapshots: {
    /** Log index of its last snapshot; 0 if it has none. */
    readonly Index: number;
    readonly Taken: number;
    readonly Sent: number;
    readonly Received: number;
    readonly InProgress: readonly {
      readonly Direction: "sending" | "receiving";
      readonly Bytes: number;
      readonly DoneBytes: number;
    }[];
  };
  /**
   * The last leaders that it saw, oldest first. `Leader` is a node id, or empty if the node is
   * unknown.
   */
  readonly Terms: readonly {
    readonly Term: number;
    readonly Leader: string;
    readonly At: number;
  }[];
  /** The last hour. Point `i` begins at `Start + i * Step`. Only a leader measures commits. */
  readonly Latency: {
    readonly Start: number;
    readonly Step: number;
    readonly Commit: SeriesJson;
    readonly Apply: SeriesJson;
    readonly Sync: SeriesJson;
  };
}

/** The response of `GET /swarm/managers`. */
export interface ManagersJson {
  /** Node id of the manager that responds. */
  readonly Self: string;
  /** Node id of the leader. Empty if none is known. */
  readonly Leader: string;
  readonly Managers: readonly {
    readonly NodeID: string;
    readonly Hostname: string;
    readonly Addr: string;
    /** Why `Raft` is `null`. Otherwise empty. */
    readonly Error: string;
    readonly Raft: RaftJson | null;
  }[];
}

/** A node. `Hostname` is empty if the state no longer has it. */
export interface NodeNameJson {
  readonly ID: string;
  readonly Hostname: string;
}

/** The response of `GET /swarm/gossip`. */
export interface GossipJson {
  readonly Self: string;
  /** 0 is healthy. It grows while this node's own probes fail. */
  readonly Health: number;
  readonly Members: Readonly<Record<"Alive" | "Suspect" | "Dead" | "Left", number>>;
  /** The gossip state of each node that is not alive, by node id. */
  readonly NotAlive: Readonly<Record<string, "suspect" | "dead" | "left" | "unknown">>;
  /** Newest first. */
  readonly Suspicions: readonly {
    readonly Node: NodeNameJson;
    readonly SuspectedBy: NodeNameJson | null;
    readonly ConfirmedBy: readonly NodeNameJson[];
    readonly Reason: "no-answer" | "reported" | "accused" | "exchanged";
    /** A human-readable reason. */
    readonly Why: string;
    readonly StartedAt: number;
    readonly EndedAt: number | null;
    readonly Outcome: "open" | "refuted" | "failed" | "left";
    readonly DeclaredBy: NodeNameJson | null;
  }[];
}

/** The response of `GET /swarm/load`. Nodes that did not respond are missing. */
export interface LoadJson {
  readonly Nodes: readonly {
    readonly NodeID: string;
    readonly At: number;
    /**
     * CPU utilization from 0 to 1, since the previous query or, for the first query, since boot.
     */
    readonly CPU: number;
    /** Load average of the last minute. */
    readonly Load1: number;
    readonly MemoryUsedBytes: number;
    readonly MemoryTotalBytes: number;
    /**
     * Disk space for the node's data directory, or for the Docker Engine's if that has less free
     * space. Absent while the disk does not respond.
     */
    readonly Disk?: { readonly FreeBytes: number; readonly TotalBytes: number } | undefined;
  }[];
}
