import type { NodeNameJson } from "./monitoring.ts";
import type { ServiceSpecJson } from "./service-spec.ts";

/** A service, task or node. */
export type NamedJson = Readonly<{ Kind: string; ID: string; Name: string }>;

/** One reason for the state of an object. */
export interface FindingJson {
  /** A stable name, for programs. */
  readonly Cause: string;
  readonly Severity: "problem" | "info";
  readonly Text: string;
  readonly Details: readonly string[];
  readonly Advice: readonly string[];
  readonly Time: string | null;
  readonly Related: readonly NamedJson[];
}

/** The response of `GET /services/:id/explain`, and of the same route for tasks and nodes. */
export interface ExplanationJson extends NamedJson {
  readonly Summary: string;
  readonly Findings: readonly FindingJson[];
}

/** The request of `POST /swarm/plan`. */
export type PlanRequestJson = Readonly<
  | { Action: "create"; Spec: ServiceSpecJson }
  | { Action: "update"; Service: string; Spec: ServiceSpecJson }
  | { Action: "scale"; Service: string; Replicas: number }
  | { Action: "rollback" | "restart"; Service: string }
  | { Action: "drain"; Node: string }
>;

/** The response of `POST /swarm/plan`. The lists may be shorter than `Counts` says. */
export interface PlanJson extends Readonly<
  Record<"Start" | "Stop" | "Pending", readonly PlannedTaskJson[]>
> {
  readonly Summary: string;
  readonly Counts: Readonly<Record<"Start" | "Stop" | "Pending", number>>;
  readonly Problems: readonly FindingJson[];
  readonly Notes: readonly string[];
  readonly Complete: boolean;
}

/** A task that a change would start, stop or leave pending. */
export interface PlannedTaskJson {
  readonly Service: Omit<NamedJson, "Kind">;
  readonly Name: string;
  readonly TaskID?: string;
  readonly Node?: NodeNameJson;
  readonly Reason?: string;
}

/** The response of `POST /services/rebalance`. */
export interface RebalanceJson {
  readonly Moves: readonly Readonly<{
    Service: Omit<NamedJson, "Kind">;
    TaskID: string;
    Slot: number;
    From: NodeNameJson;
    To: NodeNameJson;
    Reason: string;
  }>[];
  readonly Skipped: readonly Readonly<{ Service: Omit<NamedJson, "Kind">; Reason: string }>[];
  /** False if more moves are needed than one request makes. */
  readonly Complete: boolean;
}

/** An item of the response of `POST /nodes/:id/check-path`. */
export interface CheckJson {
  readonly level: "ok" | "warning" | "fault";
  /** A stable name, for programs. */
  readonly check: string;
  readonly subject: string;
  readonly message: string;
  readonly fix?: string;
}
