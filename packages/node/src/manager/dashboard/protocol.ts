// The messages that a manager sends to the page, apart from Engine API responses. Times are Unix
// milliseconds.
import type { GossipJson, LoadJson, ManagersJson } from "@waggle/engine-api";
import type { StandbyStatus } from "@waggle/swarm-manager";
import type { RevisionChange } from "@waggle/swarm-manager/internal";
import type {
  Caller,
  Deployment,
  LastBackup,
  OpenAlert,
  PortConfig,
  Volume,
} from "@waggle/swarm-state";

export interface NodeRow {
  readonly id: string;
  readonly name: string;
  /** Changes with each change of the node. */
  readonly version: number;
  /** Whether it is a member of the Raft group. */
  readonly isManager: boolean;
  readonly availability: "active" | "pause" | "drain";
  readonly state: "unknown" | "down" | "ready" | "disconnected";
  readonly message: string;
  /** The kinds of its conditions, such as `disk`. Absent if it has none. */
  readonly problems?: readonly string[] | undefined;
  readonly address: string;
  readonly nanoCpus: number;
  readonly memoryBytes: number;
  /** The port of its dashboard, on its loopback. Only on managers. */
  readonly dashboardPort?: number | undefined;
  /** `host:port` of its dashboard over HTTPS. Only on managers, while the swarm has users. */
  readonly dashboardAddress?: string | undefined;
}

export interface ServiceRow {
  readonly id: string;
  readonly name: string;
  /** The name of its stack. Empty if it has none. */
  readonly stack: string;
  readonly createdAtMs: number;
  /** The image, or the command of a process. */
  readonly runs: string;
  readonly mode: string;
  /** Only in mode `replicated`. */
  readonly replicas?: number | undefined;
  /** Only for a job with a schedule. */
  readonly isScheduled?: boolean | undefined;
  /** Only for a job whose run is over, and for a set-up service that has completed. */
  readonly outcome?: "completed" | "failed" | undefined;
  /** Absent if it has none. */
  readonly ports?: readonly PortRow[] | undefined;
  /** Changes with each change of the service. */
  readonly version: number;
  /** Increases when the service needs new tasks. */
  readonly specVersion: number;
  readonly canRollBack: boolean;
  readonly update?:
    | { readonly state: string; readonly message: string; readonly startedAtMs: number }
    | undefined;
}

export type PortRow = Pick<PortConfig, "publishedPort" | "targetPort" | "protocol"> & {
  /** The number of ports, if this is the first of a range. */
  readonly count?: number | undefined;
};

/** A stack with revisions. Other stacks are only a label of their services. */
export interface StackRow {
  readonly id: string;
  readonly name: string;
  /** Changes with each step of a deployment. */
  readonly version: number;
  /** The latest one. */
  readonly revision: RevisionRow;
}

export type RevisionRow = Pick<
  Deployment,
  "number" | "createdAtMs" | "author" | "source" | "state" | "rollbackTo" | "failure"
>;

export interface TaskRow {
  readonly id: string;
  readonly serviceId: string;
  /** Empty until the task has a node. */
  readonly nodeId: string;
  /** The number of its replica. Absent in global services and global jobs. */
  readonly replica?: number | undefined;
  readonly state: string;
  readonly desired: "ready" | "running" | "shutdown" | "remove";
  readonly hasEnded: boolean;
  readonly specVersion: number;
  /** When the task entered its current state. */
  readonly atMs: number;
  readonly error?: string | undefined;
  readonly exitCode?: number | undefined;
  /** How many tasks of its replica ended by themselves right before it. Absent: none. */
  readonly restarts?: number | undefined;
  /** Reservations. Absent: none. */
  readonly nanoCpus?: number | undefined;
  readonly memoryBytes?: number | undefined;
}

/** New and changed objects, and the ids of deleted ones. */
export interface Rows {
  readonly nodes: NodeRow[];
  readonly services: ServiceRow[];
  readonly tasks: TaskRow[];
  readonly stacks: StackRow[];
  readonly deleted: string[];
}

/** An event of the swarm, in words. */
export interface ChangeRow {
  /** Unix microseconds. */
  readonly timeUs: number;
  readonly text: string;
  /**
   * The user who made the change. Absent for the managers' own changes, and for an administrator
   * who is not signed in as a user.
   */
  readonly user?: string | undefined;
  /** The object that changed. */
  readonly kind: string;
  readonly id: string;
  readonly isProblem: boolean;
}

/** The manager that serves a dashboard. */
export interface Server {
  readonly nodeId: string;
  /** Where it listens. Behind a tunnel, the browser uses another port. */
  readonly port: number;
}

/**
 * The server-sent events of `GET /live`. First come `hello`, `rows` with all objects except ended
 * tasks, and `complete`. Then `rows` has the changed objects, and `changes` the recent events.
 * `leader` comes every second; its id is empty while there is none. `load`, `managers` and `gossip`
 * come every few seconds. `expired` ends the stream when the token has changed. Without a `caller`,
 * the user is an administrator.
 */
export type LiveMessage =
  | ({ readonly type: "hello"; readonly caller?: Caller | undefined } & Server)
  | ({ readonly type: "rows" } & Rows)
  | { readonly type: "complete" }
  | { readonly type: "changes"; readonly changes: readonly ChangeRow[] }
  | { readonly type: "leader"; readonly nodeId: string }
  | ({ readonly type: "load" } & LoadJson)
  | ({ readonly type: "managers" } & ManagersJson)
  | ({ readonly type: "gossip" } & GossipJson)
  | { readonly type: "expired" };

/** The response of `GET /history/SERVICE`. */
export interface History {
  /** The tasks that ended last, newest first. */
  readonly ended: readonly TaskRow[];
  /** One task of each version of the task spec that a stored task has, newest first. */
  readonly versions: readonly TaskRow[];
}

/** An item of the response of `GET /revisions/STACK_ID`, which is sorted newest first. */
export interface RevisionDetails extends RevisionRow {
  /** Compared with the revision before it. Absent if that one is no longer kept. */
  readonly changes?: readonly RevisionChange[] | undefined;
}

/** A volume, secret or config, and the ids of the stack's services that use it. */
export interface UsedObject {
  readonly name: string;
  readonly serviceIds: readonly string[];
}

/** The response of `GET /storage/SERVICE`, for all services in the stack of this one. */
export interface Storage {
  /** `pin` is absent if the volume is not bound to one node, or not yet. */
  readonly volumes: readonly (UsedObject & {
    readonly pin?: Pick<Volume, "nodeId" | "move" | "failure"> | undefined;
    readonly standby?: StandbyStatus | undefined;
  })[];
  readonly secrets: readonly UsedObject[];
  readonly configs: readonly UsedObject[];
}

/** A volume or a host path on one node. */
export interface DataRow {
  readonly name: string;
  readonly nodeId: string;
  /** `excluded` is a pinned volume that off-site backups leave out. */
  readonly kind: "volume" | "path" | "unpinned" | "excluded";
  /** When it was first pinned. */
  readonly createdAtMs?: number | undefined;
  readonly standby?: StandbyStatus | undefined;
}

/** The response of `GET /risks`. */
export interface Risks {
  readonly data: readonly DataRow[];
  /** Whether `data` was truncated. */
  readonly isPartial: boolean;
  readonly lastBackup?: LastBackup | undefined;
  /** Absent if no bucket is set. */
  readonly offsite?:
    | {
        /** When the last complete backup began. It was read back and checked. */
        readonly checkedAtMs?: number | undefined;
        readonly problem?: "paused" | "failed" | "late" | "partial" | undefined;
        /** Whether a sharp shrink of the data waits for a confirmation. */
        readonly hasShrunk?: boolean | undefined;
      }
    | undefined;
  /** Only for administrators. */
  readonly alerts?:
    | { readonly isOn: boolean; readonly open: readonly OpenAlert[]; readonly undelivered: number }
    | undefined;
}

/**
 * The response of `GET /proof?nonce=TEXT`. The page checks it before it sends its token to another
 * process.
 */
export interface Proof {
  /** HMAC-SHA256 of `NONCE NODE_ID PORT` with the token as key, in base64. Empty over HTTPS. */
  readonly proof: string;
  readonly hasLeader: boolean;
}
