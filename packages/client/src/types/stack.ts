import type { Optional } from "./common.ts";
import type { FileSpecJson, NetworkSpecJson } from "./objects.ts";
import type { ServiceSpecJson, TaskSpecJson } from "./service-spec.ts";

/**
 * An application: services, and what they need. All names are complete, such as `shop_api`.
 * Services refer to networks, secrets and configs by name, with an empty id. Those that the stack
 * does not list must exist.
 */
export type StackSpecJson = {
  readonly Name: string;
  readonly Services: readonly StackServiceJson[];
} & Optional<{
  Networks: readonly NetworkSpecJson[];
  /** Stored under their name with a suffix, which changes with their content. */
  Secrets: readonly FileSpecJson[];
  Configs: readonly FileSpecJson[];
}>;

/** A service of a stack, and what must happen before it is created or updated. */
export type StackServiceJson = { readonly Spec: ServiceSpecJson } & Optional<{
  DependsOn: readonly StackDependencyJson[];
  /**
   * Tasks that run to completion one after the other, before the tasks of the service are created
   * or replaced.
   */
  PreStart: readonly TaskSpecJson[];
  /**
   * Credentials for the registry of its image, as in the header `X-Registry-Auth`. Default: those
   * that it has.
   */
  RegistryAuth: string;
}>;

/** What a deployment waits for. It does not delay restarts of tasks. */
export type StackDependencyJson = {
  readonly Service: string;
  readonly Condition: "started" | "healthy" | "completed";
} & Optional<{
  /** With `false`, the deployment does not wait for a service that has failed. Default: `true`. */
  Required: boolean;
  /** Whether replacing the dependency's tasks also replaces the tasks of the dependent service. */
  Restart: boolean;
}>;

/**
 * A spec to deploy, or an earlier revision to roll back to. With neither, the target is the last
 * good revision before the current one.
 */
export type DeployRequestJson = Optional<{
  Spec: StackSpecJson;
  Revision: number;
  /** `Version` of the plan. The request is refused if another revision was made since. */
  Version: number;
  Author: string;
  /** Ignored in a rollback. */
  Source: RevisionSourceJson;
  /** Default: `rollback`. */
  OnFailure: "rollback" | "stop";
  /** How long a service may be without progress, in nanoseconds. Default: ten minutes. */
  Timeout: number;
  /**
   * Replaces a revision that is being deployed, and stops running jobs of earlier revisions.
   * Without `Force`, those jobs finish first, and a request with a spec gets status 503 until that
   * revision has ended.
   */
  Force: boolean;
  /** The codes of the plan's `Hazards`. A hazard that is not named here refuses the request. */
  Accept: readonly string[];
  /** Those `NewPaths` of the plan that the nodes create as empty folders. */
  NewPaths: readonly string[];
  /** Skips the recovery point before the deployment. */
  WithoutPoint: boolean;
  /** Rollbacks only: also restores the volumes to their latest state under that revision. */
  WithData: boolean;
  /** With `WithData`: the ids or names of other entries in the histories of the volumes. */
  Points: readonly string[];
}>;

/**
 * Where the content of a revision comes from. The managers store it without a check against any
 * repository.
 */
export type RevisionSourceJson = Optional<{
  /** The full id of a Git commit. */
  Commit: string;
  /** The date of the commit, in milliseconds since 1970. */
  CommittedAtMs: number;
  /** Whether the working tree had no uncommitted changes. Absent if that is not known. */
  Clean: boolean;
  /** At most 512 characters. */
  Message: string;
}>;

/** What a deployment would do. It never contains the value of a secret or of a variable. */
export interface StackPlanJson {
  readonly Version: number;
  /** Empty if the stack is already in the desired state. */
  readonly Changes: readonly StackChangeJson[];
  /** The request is refused unless its `Accept` has their codes. */
  readonly Hazards?: readonly HazardJson[] | undefined;
  /** Information. No harm follows from it. */
  readonly Warnings: readonly string[];
  /** Each place in which the stack keeps data. */
  readonly Data?: readonly StackDataJson[] | undefined;
  /** Host paths that services of a Compose project mount, and at which no node has files. */
  readonly NewPaths?: readonly string[] | undefined;
  /**
   * The services whose replicas are spread over the nodes, and replaced one at a time. `Size`
   * counts the replicas.
   */
  readonly Clusters?:
    | readonly { readonly Services: readonly string[]; readonly Size: number }[]
    | undefined;
  /** The revision that must end before the request is accepted. */
  readonly WaitsFor?: number | undefined;
  /** The latest revision. Absent for a new stack. */
  readonly Present?: RevisionJson | undefined;
  /** The revision that a rollback restores. */
  readonly Restores?: RevisionJson | undefined;
  /** The recovery point that is taken before any service changes. */
  readonly Point?: { readonly Name: string; readonly Volumes: readonly string[] } | undefined;
}

/** A harmful step of a deployment or a rollback. */
export interface HazardJson {
  /** Names the kind of harm, such as `data-replaced`. Later releases add codes, and change none. */
  readonly Code: string;
  /** What would happen, and how to avoid it. */
  readonly Message: string;
}

/** A place in which a stack keeps data. */
export interface StackDataJson {
  /**
   * `image`: an anonymous volume, or a `VOLUME` of the image. It is known once a task has had it.
   */
  readonly Kind: "volume" | "image" | "path";
  /** The name of the volume, or the host path. */
  readonly Name: string;
  /** Only for `image`: where the container has it. */
  readonly Target?: string | undefined;
  readonly Services: readonly string[];
  /**
   * Whether the data is pinned to one node. Otherwise each node that runs one of the services has
   * its own data.
   */
  readonly Pinned: boolean;
  /** Where the data is, or would be. Absent without a pin, or if no task would be placed. */
  readonly Node?: { readonly ID: string; readonly Hostname: string } | undefined;
  /** Whether nothing binds the data to `Node` yet, so that the scheduler may choose another one. */
  readonly Forecast?: boolean | undefined;
  /** Host names of further nodes that have a volume of this name. */
  readonly OtherNodes: readonly string[];
  readonly StartsEmpty: boolean;
  /** Absent if the node has not responded in time. */
  readonly Bytes?: number | undefined;
  /** How old its standby copy may be. Absent if it gets none. */
  readonly StandbyEveryMs?: number | undefined;
  /** How long its recovery points are kept. Absent if it gets none. */
  readonly StandbyKeepMs?: number | undefined;
}

/** The change of one object. */
export interface StackChangeJson {
  readonly Kind: "network" | "secret" | "config" | "service" | "job";
  readonly Name: string;
  readonly Action: "create" | "update" | "remove" | "run";
  /** What differs, such as `replicas 2 → 3` or `variable PASSWORD`. */
  readonly Details: readonly string[];
  /** How many running tasks are replaced. */
  readonly Restarts: number;
  /** Present if the service has no running task for a while. */
  readonly Outage?: StackOutageJson | undefined;
}

/** Why all old tasks of a service stop before a new one runs. */
export interface StackOutageJson {
  /**
   * `order`: only its update order asks for that. `recreated`: the service is removed and created
   * again.
   */
  readonly Cause: "volume" | "path" | "port" | "device" | "order" | "recreated";
  /**
   * The name of the volume, the path, or the port. Absent if it has none, as with the host's
   * network.
   */
  readonly Subject?: string | undefined;
  /** How long its routes hold requests meanwhile. Absent if no route leads to its tasks. */
  readonly HoldMs?: number | undefined;
  /**
   * For `port`: true if publishing the port on all nodes would not avoid the outage, because the
   * service is bound to one address, or also uses data or a device.
   */
  readonly NeedsHost?: boolean | undefined;
  /** For `order`: it was inferred, because the single replica accepts no connections. */
  readonly IsWorker?: boolean | undefined;
}

/** A stack, and the progress of its latest revision. */
export interface StackJson {
  readonly ID: string;
  readonly Name: string;
  readonly UpdatedAt: string;
  /** When its first revision was submitted. */
  readonly CreatedAt?: string | undefined;
  readonly Revision: RevisionJson;
  /** The number of the last revision that was deployed completely. */
  readonly GoodRevision?: number | undefined;
  readonly Services: readonly StackServiceStatusJson[];
  /** Its services are being removed, each after those that depend on it. */
  readonly Removing?: boolean | undefined;
}

/** The deployment progress of one service in a stack. */
export interface StackServiceStatusJson {
  readonly Name: string;
  /** Absent until the service is created. */
  readonly ID?: string | undefined;
  readonly State: "waiting" | "updating" | "ready" | "failed";
  /** Such as `waits until shop_db is healthy`, or `2 of 3 tasks are running`. */
  readonly Message: string;
  /** `next`: the service waits for nothing, so the managers act on it within moments. */
  readonly Reason?: "next" | undefined;
  /**
   * Such as `run 3 failed`, if the last run of a scheduled job did not succeed. `State` ignores the
   * runs.
   */
  readonly FailedRun?: string | undefined;
  /**
   * The latest new task that has failed, while the deployment still waits for the service. Only for
   * users of the stack.
   */
  readonly FailedTask?: { readonly ID: string; readonly Error: string } | undefined;
}

/** One deployment of a stack. A rollback is a new revision with the content of an earlier one. */
export interface RevisionJson {
  /** From 1. */
  readonly Number: number;
  readonly CreatedAt: string;
  readonly Author: string;
  /** A rollback has the source of the revision that it restores. */
  readonly Source?: RevisionSourceJson | undefined;
  /** `replaced`: a newer revision came before this one was complete. */
  readonly State: "deploying" | "deployed" | "failed" | "replaced";
  /** The revision whose content this one restores. */
  readonly RollbackTo?: number | undefined;
  /** The volumes of which the point `before-revision-NUMBER` was taken. */
  readonly PointVolumes?: readonly string[] | undefined;
  /**
   * The volumes that a rollback has restored. `Replaced` is the entry of the volume's history with
   * the data that were given up.
   */
  readonly RestoredData?:
    | readonly { readonly Volume: string; readonly Time: string; readonly Replaced: string }[]
    | undefined;
  /**
   * The revision that ran on the data that this rollback replaces. A rollback with data to it
   * undoes this one.
   */
  readonly ReplacedRevision?: number | undefined;
  /** The services that a rollback does not restore. */
  readonly KeptImages?: readonly KeptImageJson[] | undefined;
  readonly Failure?: RevisionFailureJson | undefined;
}

/**
 * A service with data that keeps its image in a rollback, because an older one may refuse or damage
 * the data.
 */
export interface KeptImageJson {
  readonly Service: string;
  /** The revision whose image and settings it has. */
  readonly Revision: number;
  readonly Reason: "ran-well" | "starting" | "restored-image-failed";
  /** Such as `stays on the image postgres:16 of revision 2, because …`. */
  readonly Message: string;
}

/** Why a revision failed. */
export interface RevisionFailureJson {
  readonly Service: string;
  readonly Message: string;
  /** A task that failed. Its logs stay for a while after a rollback. */
  readonly TaskID?: string | undefined;
}
