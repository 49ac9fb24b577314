import type {
  Deployment,
  DeploymentSource,
  FileContent,
  NetworkSpec,
  ServiceProgress,
  StackService,
} from "@waggle/swarm-state";
import type { Explanation } from "../../explain/explanation.ts";
import type { NamedObject } from "../../rules/format.ts";

/**
 * The desired state of a stack. Networks, secrets and configs that it names but does not list must
 * exist.
 */
export interface StackSpec {
  /**
   * The services. Each has `preStart` steps, which complete in order before it gets new tasks. Only
   * the task spec of a step is used.
   */
  readonly services: readonly (StackService & { readonly preStart: readonly StackService[] })[];
  readonly networks: readonly NetworkSpec[];
  readonly secrets: readonly FileContent[];
  readonly configs: readonly FileContent[];
}

/**
 * A request to deploy a spec, or to roll back to a deployment. With neither, it rolls back to the
 * last good deployment with different content.
 */
export interface DeployRequest {
  readonly name: string;
  readonly spec?: StackSpec | undefined;
  /** The number of a kept deployment. */
  readonly rollbackTo?: number | undefined;
  /** `version` of the plan. The request is refused if another deployment began since. */
  readonly version?: number | undefined;
  /** Ignored for an authenticated user, whose name is stored. */
  readonly author?: string | undefined;
  /** Ignored in a rollback. */
  readonly source?: DeploymentSource | undefined;
  /** Default: `rollback`. */
  readonly onFailure?: Deployment["onFailure"] | undefined;
  /** How long a service may be without progress. Default: ten minutes. */
  readonly timeoutMs?: number | undefined;
  /**
   * Replaces a deployment in progress, and stops running jobs of earlier revisions. Default: waits
   * for both to finish.
   */
  readonly force?: boolean | undefined;
  /** The codes of the hazards that the caller accepts. Any other hazard refuses the request. */
  readonly accept?: readonly string[] | undefined;
  /** Those `newPaths` of the plan that the nodes create as empty folders. Default: none. */
  readonly newPaths?: readonly string[] | undefined;
  /**
   * Skips the recovery point before the deployment. By default, one is taken of each volume that
   * keeps recovery points.
   */
  readonly withoutPoint?: boolean | undefined;
  /**
   * For a rollback: also restores the volumes to their latest state under that revision. By default
   * they are unchanged.
   */
  readonly withData?: boolean | undefined;
  /**
   * Only with `withData`: the ids or names of other entries in the histories of the volumes. A
   * volume with none of them stays as it is.
   */
  readonly points?: readonly string[] | undefined;
}

/** A harmful step of a deployment. */
export interface Hazard {
  /** Names the kind of harm, such as `data-replaced`. Codes do not change between releases. */
  readonly code: string;
  /** What would happen, and how to avoid it. */
  readonly message: string;
}

/** The change of one object. */
export interface StackChange {
  readonly kind: "network" | "secret" | "config" | "service" | "job";
  readonly name: string;
  readonly action: "create" | "update" | "remove" | "run";
  /** What differs. Values that could be secret are left out. */
  readonly details: readonly string[];
  /** How many running tasks are replaced. */
  readonly restarts: number;
  /** Present if the service has no running task for a while. */
  readonly outage?: StackOutage | undefined;
}

/** Why all old tasks of a service stop before a new one runs. */
export interface StackOutage {
  /**
   * `order`: only its update order asks for that. `recreated`: the service is removed and created
   * again.
   */
  readonly cause: "volume" | "path" | "port" | "device" | "order" | "recreated";
  /**
   * The name of the volume, the path, or the port. Absent if it has none, as with the host's
   * network.
   */
  readonly subject?: string | undefined;
  /** How long its routes hold requests meanwhile. Absent if no route leads to its tasks. */
  readonly holdMs?: number | undefined;
  /**
   * For `port`: publishing the port in ingress mode would not avoid the outage, because the service
   * is bound to one address, or also has data or a device.
   */
  readonly needsHost?: boolean | undefined;
  /** For `order`: it was inferred, because the single replica accepts no connections. */
  readonly isWorker?: boolean | undefined;
}

/** A volume or host path in which a stack keeps data. */
export interface StackData {
  /** `image`: an anonymous volume, or a `VOLUME` of the image. */
  readonly kind: "volume" | "image" | "path";
  /** The name of the volume, or the path of the host. */
  readonly name: string;
  /** Only for `image`: where the container has it. */
  readonly target?: string | undefined;
  readonly services: readonly string[];
  /**
   * Whether the data is pinned to one node. If not, each node that runs one of the services has its
   * own data.
   */
  readonly isPinned: boolean;
  /** Where the data are, or would be. Absent without a pin, or if no task would be placed. */
  readonly node?: NamedObject | undefined;
  /** Whether nothing binds the data to `node` yet, so that the scheduler may choose another one. */
  readonly isForecast?: boolean | undefined;
  /** Further nodes that have a volume of this name. */
  readonly otherNodes: readonly NamedObject[];
  readonly startsEmpty: boolean;
  readonly bytes?: number | undefined;
  /** How old its standby copy may be. Absent if it gets none. */
  readonly standbyEveryMs?: number | undefined;
  /** How long its recovery points are kept. Absent if it gets none. */
  readonly standbyKeepMs?: number | undefined;
}

/** What a deployment would do. */
export interface StackPlan {
  /** The number of the latest deployment, or 0. */
  readonly version: number;
  readonly changes: readonly StackChange[];
  /** The request is refused unless its `accept` has their codes. */
  readonly hazards: readonly Hazard[];
  /** Information. No harm follows from it. */
  readonly warnings: readonly string[];
  readonly data?: readonly StackData[] | undefined;
  /** Paths of the host that services of a Compose project mount, and at which no node has files. */
  readonly newPaths?: readonly string[] | undefined;
  /**
   * The services whose replicas are spread over the nodes, and replaced one at a time. `size`
   * counts the replicas.
   */
  readonly clusters?:
    | readonly { readonly services: readonly string[]; readonly size: number }[]
    | undefined;
  /** The number of a deployment that must end before the request is accepted. */
  readonly waitsFor?: number | undefined;
  /** The latest deployment. */
  readonly present?: Deployment | undefined;
  /** The deployment that a rollback restores. Absent otherwise. */
  readonly restores?: Deployment | undefined;
  /** The recovery point that is taken first. */
  readonly point?: { readonly name: string; readonly volumes: readonly string[] } | undefined;
}

/** The progress of one service of a stack. */
export interface StackServiceStatus extends Pick<ServiceProgress, "name" | "serviceId" | "state"> {
  readonly message: string;
  /** `next`: the service waits for nothing, so the leader writes it within moments. */
  readonly reason?: "next" | undefined;
  /**
   * Such as `run 3 failed`, if the last run of a scheduled job did not succeed. A deployment does
   * not wait for runs, so `state` ignores this.
   */
  readonly failedRun?: string | undefined;
  /** The latest new task that has failed, while the deployment still waits for the service. */
  readonly failedTask?: { readonly id: string; readonly error: string } | undefined;
}

/** A stack with the state of its services. */
export interface StackView {
  readonly id: string;
  readonly name: string;
  /** When its first revision was submitted. */
  readonly createdAtMs?: number | undefined;
  readonly updatedAtMs: number;
  readonly deployment: Deployment;
  /** The number of the last deployment that was completed. */
  readonly lastGood: number | undefined;
  readonly services: readonly StackServiceStatus[];
  /** Its services are being removed, each after those that depend on it. */
  readonly isRemoving?: boolean | undefined;
}

/** The reads of the control API for stacks. They take complete names. */
export interface StackReads {
  listStacks(): Promise<readonly StackView[]>;
  getStack(name: string): Promise<StackView>;
  /** Lists a stack's deployments, oldest first. */
  listDeployments(name: string): Promise<readonly Deployment[]>;
  /** Computes a deployment without a change. Fails as `deployStack` would, but lists hazards. */
  planStack(request: DeployRequest): Promise<StackPlan>;
  /** What a deployment waits for, or why it failed. */
  explainStack(name: string): Promise<Omit<Explanation, "kind">>;
}

/** The writes of the control API for stacks. */
export interface StackWrites {
  /**
   * Begins a deployment, which the leader then carries out. If nothing would change, returns the
   * latest one, which keeps its source. If that is still in progress, it takes over `timeoutMs`,
   * `withoutPoint` and an `onFailure` of `stop`. While another one is in progress, a spec without
   * `force` is refused as `unavailable`.
   */
  deployStack(request: DeployRequest): Promise<Deployment>;
  /**
   * Removes all that has the stack's label, each service when those that depend on it have stopped.
   * Volumes stay.
   */
  removeStack(request: { readonly name: string }): Promise<void>;
}
