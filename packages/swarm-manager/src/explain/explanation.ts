import type { NodeSpec, ServiceSpec } from "@waggle/swarm-state";
import type { NamedObject } from "../rules/format.ts";

/** What a {@link Finding} is about. Later releases add codes. */
export type FindingCause =
  | "no-suitable-node"
  | "waits-for-scheduler"
  | "waits-for-old-task"
  | "waits-for-node"
  | "restart-delay"
  | "restarted-by-node"
  | "starting"
  | "task-paused"
  | "failed"
  | "rejected"
  | "completed"
  | "not-restarted"
  | "restarted"
  | "interrupted"
  | "stopped"
  | "removed"
  | "moved"
  | "no-replicas"
  | "one-off"
  | "run-failed"
  | "run-skipped"
  | "schedule-blocked"
  | "node-without-task"
  | "reads-node-keys"
  | "updating"
  | "update-paused"
  | "rolled-back"
  | "deploying"
  | "deployment-failed"
  | "node-down"
  | "node-was-down"
  | "node-votes"
  | "node-restarting"
  | "replacement-held"
  | "node-suspected"
  | "node-condition"
  | "path-blocked"
  | "port-not-open"
  | "ingress-full"
  | "capacity-low"
  | "root-expiring"
  | "route"
  | "route-not-served"
  | "route-failing"
  | "artifact-lost"
  | "fetching-image"
  | "demotion-waits"
  | "node-never-connected"
  | "node-drained"
  | "node-paused"
  | "node-turns-away"
  | "volume-pinned"
  | "volume-not-pinned"
  | "waits-for-volume"
  | "left-data"
  | "cluster-member-missing"
  | "cluster-shares-node"
  | "standby"
  | "auto-failover"
  | "failing-over"
  | "failed-over"
  | "job-undone"
  | "points-moving"
  | "points-stay"
  | "data-stay"
  | "backup"
  | "offsite-backup"
  | "work-failing"
  | "state-differs"
  | "manager-unreachable";

/**
 * One reason for the state of an object. Its texts are for people, and can contain user-supplied
 * names and error messages.
 */
export interface Finding {
  readonly cause: FindingCause;
  /** `problem`: it needs attention. `info`: it is intended, or over. */
  readonly severity: "problem" | "info";
  /** One or two sentences. */
  readonly text: string;
  readonly details: readonly string[];
  /** What the user can do. Each entry is an alternative. */
  readonly advice: readonly string[];
  /** When it happened or began, in Unix milliseconds by the leader's clock. */
  readonly atMs: number | undefined;
  readonly related: readonly NamedObject[];
}

/** Why a service, task or node is in its state. */
export interface Explanation extends NamedObject {
  /** The state in one sentence. */
  readonly summary: string;
  /**
   * The findings: problems first, and causes before their effects. Gossip suspicions come last.
   * Empty if there is nothing to explain.
   */
  readonly findings: readonly Finding[];
}

/** A change whose effects are to be computed. */
export type ProposedChange =
  | { readonly type: "create"; readonly spec: ServiceSpec }
  | { readonly type: "update"; readonly serviceId: string; readonly spec: ServiceSpec }
  | { readonly type: "rollback"; readonly serviceId: string }
  | { readonly type: "update-node"; readonly nodeId: string; readonly spec: NodeSpec };

/** A task that a change would start, stop or leave pending. */
export interface PreviewedTask {
  readonly service: NamedObject;
  /** As in {@link NamedObject.name}. */
  readonly name: string;
  /** Empty if the task does not exist yet. */
  readonly taskId: string;
  /** Undefined for a pending task of a replicated service. */
  readonly node: NamedObject | undefined;
  /** Why it would stop, or stay pending. Empty if it would start. */
  readonly reason: string;
}

/** Some tasks of a {@link ChangePreview}. */
export interface PreviewedTasks {
  readonly count: number;
  /** The first ones by service and slot. */
  readonly tasks: readonly PreviewedTask[];
}

/** What a change would do if all tasks start and stop without errors, and nothing else changes. */
export interface ChangePreview {
  readonly summary: string;
  readonly started: PreviewedTasks;
  readonly stopped: PreviewedTasks;
  /** Tasks that would fit on no node. */
  readonly pending: PreviewedTasks;
  /**
   * Why they would not fit, for each service; and which tasks would leave their data, or endanger a
   * cluster.
   */
  readonly problems: readonly Finding[];
  readonly notes: readonly string[];
  /** False if the change is too large, and only its first part was computed. */
  readonly isComplete: boolean;
}
