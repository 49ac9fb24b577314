// What a manager sends to the page, besides the answers of the Engine API. Times are Unix milliseconds.
import type { GossipJson, LoadJson, ManagersJson } from "@waggle/engine-api";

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
}

export interface ServiceRow {
  readonly id: string;
  readonly name: string;
  readonly createdAtMs: number;
  /** The image, or the command of a process. */
  readonly runs: string;
  readonly mode: string;
  /** Only in mode `replicated`. */
  readonly replicas?: number | undefined;
  /** Changes with each change of the service. */
  readonly version: number;
  /** Increases when the service needs new tasks. */
  readonly specVersion: number;
  readonly canRollBack: boolean;
  readonly update?:
    | { readonly state: string; readonly message: string; readonly startedAtMs: number }
    | undefined;
}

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
  /** When it reached its state. */
  readonly atMs: number;
  readonly error?: string | undefined;
  readonly exitCode?: number | undefined;
  /** Reservations. Absent: none. */
  readonly nanoCpus?: number | undefined;
  readonly memoryBytes?: number | undefined;
}

/** New and changed objects, and the ids of deleted ones. */
export interface Rows {
  readonly nodes: NodeRow[];
  readonly services: ServiceRow[];
  readonly tasks: TaskRow[];
  readonly deleted: string[];
}

/** The manager that serves a dashboard. */
export interface Server {
  readonly nodeId: string;
  /** Where it listens. Behind a tunnel, the browser uses another port. */
  readonly port: number;
}

/**
 * The server-sent events of `GET /live`. First come `hello`, `rows` with all objects except ended tasks, and `complete`.
 * Then `rows` has the changes. `leader` comes every second; its id is empty while there is none. `load`, `managers` and
 * `gossip` come every few seconds. `expired` ends the stream when the token has changed.
 */
export type LiveMessage =
  | ({ readonly type: "hello" } & Server)
  | ({ readonly type: "rows" } & Rows)
  | { readonly type: "complete" }
  | { readonly type: "leader"; readonly nodeId: string }
  | ({ readonly type: "load" } & LoadJson)
  | ({ readonly type: "managers" } & ManagersJson)
  | ({ readonly type: "gossip" } & GossipJson)
  | { readonly type: "expired" };

/** The answer of `GET /history/SERVICE`. */
export interface History {
  /** The tasks that ended last, newest first. */
  readonly ended: readonly TaskRow[];
  /** One task of each version of the task spec that a stored task has, newest first. */
  readonly versions: readonly TaskRow[];
}

/** The answer of `GET /proof?nonce=TEXT`. The page checks it before it sends its token to another process. */
export interface Proof {
  /** HMAC-SHA256 of `NONCE NODE_ID PORT` with the token as key, in base64. */
  readonly proof: string;
  readonly hasLeader: boolean;
}
