import { LIST_ITEMS_MAX, REVISION_MESSAGE_MAX } from "../limits.ts";
import { list, optional, record } from "../../helpers/schema/composites.ts";
import { flag, matching, number, oneOf, text } from "../../helpers/schema/scalars.ts";
import type { Schema } from "../../helpers/schema/schema.ts";
import { amount, count, longText, objectId, requiredName, shortText } from "./fields.ts";
import { metaFields, type ObjectWithoutSpec } from "./meta.ts";
import { type StandbySettings, standbySettingsSchema } from "./standby.ts";
import { type Caller, callerSchema } from "./user.ts";

/** Why a service did not become ready. */
export interface DeploymentFailure {
  readonly service: string;
  readonly message: string;
  readonly taskId?: string | undefined;
}

/** Where the content of a deployment comes from, as its author reports it. */
export interface DeploymentSource {
  /** The full id of a Git commit. */
  readonly commit?: string | undefined;
  /** The date of the commit. A shallow clone has no other way to tell which commit is newer. */
  readonly committedAtMs?: number | undefined;
  /** Whether the working tree had no uncommitted changes. Absent if that is not known. */
  readonly isClean?: boolean | undefined;
  readonly message?: string | undefined;
}

/**
 * A stateful service whose image a rollback leaves in place instead of restoring the target
 * deployment's image.
 */
export interface KeptImage {
  readonly service: string;
  /** The number of the deployment whose image and settings it has. */
  readonly revision: number;
  readonly reason: "ran-well" | "starting" | "restored-image-failed";
  /** A message that gives the image and the reason, worded to follow the service's name. */
  readonly message: string;
}

/**
 * The recovery point (point-in-time copy of volumes) that a deployment takes before it changes a
 * service.
 */
export interface DeploymentPoint {
  readonly askedAtMs: number;
  readonly volumes: readonly string[];
  /** Standby settings for volumes whose services first request recovery points in this revision. */
  readonly settings: StandbySettings;
  /** Whether the deployment continues without the recovery point if it cannot be taken soon. */
  readonly isOptional?: boolean | undefined;
  readonly isTaken?: boolean | undefined;
  /**
   * The shared `moment` ID of its recovery points, if several copy stores took them at the same
   * instant.
   */
  readonly moment?: string | undefined;
}

const DATA_PHASES = ["staging", "stopping", "swapping", "done"] as const;

/** The volumes that a rollback restores before it writes its services. */
export interface DeploymentData {
  /** The `groupId` of their move. */
  readonly moveId: string;
  readonly points: readonly { readonly volume: string; readonly atMs: number }[];
  readonly phase: (typeof DATA_PHASES)[number];
  /** The ids of the services that must have stopped before the swap. */
  readonly stopped?: readonly string[] | undefined;
  /** The number of the deployment that ran on the replaced data. */
  readonly replaces?: number | undefined;
}

/**
 * One attempt to bring a stack to the state that a revision describes. Users refer to it by number.
 */
export interface Deployment {
  /** The deployment number, starting at 1. */
  readonly number: number;
  /**
   * The deployed revision. A rollback reuses that of the deployment it restores, unless it keeps
   * some images.
   */
  readonly revisionId: string;
  readonly createdAtMs: number;
  readonly author: string;
  /** A rollback has the source of the deployment that it restores. */
  readonly source?: DeploymentSource | undefined;
  /**
   * The authenticated user. Each step, also of the rollback after a failure, has only this user's
   * rights.
   */
  readonly caller?: Caller | undefined;
  /** `replaced`: the next one began before this one was complete. */
  readonly state: "deploying" | "deployed" | "failed" | "replaced";
  /** The number of the deployment that this one restores. */
  readonly rollbackTo?: number | undefined;
  /** Only in a rollback. */
  readonly keptImages?: readonly KeptImage[] | undefined;
  readonly onFailure: "rollback" | "stop";
  /** How long a service may be without progress. */
  readonly timeoutMs: number;
  /** Whether it proceeds without waiting for the jobs of earlier deployments. */
  readonly isForced?: boolean | undefined;
  /** Host paths at which no node had files. The nodes of the first tasks create them. */
  readonly newPaths?: readonly string[] | undefined;
  /**
   * The routes, as host name and path, whose page had no server error before the deployment changed
   * a service. It fails if they have one afterwards. A published port is listed as `:8080`.
   */
  readonly workingRoutes?: readonly string[] | undefined;
  /**
   * Whether it has no recovery point: the user declined one, or an optional one could not be taken.
   */
  readonly skipsPoint?: boolean | undefined;
  readonly point?: DeploymentPoint | undefined;
  readonly data?: DeploymentData | undefined;
  /** Only in the history: it ended before it reached a service or replaced data. */
  readonly isUntouched?: boolean | undefined;
  /**
   * The numbers of the deployments in which this deployment's jobs ran, set once it has succeeded.
   * Its services need their effects.
   */
  readonly jobsRanIn?: readonly number[] | undefined;
  readonly failure?: DeploymentFailure | undefined;
}

/** The latest deployment's progress for one service. */
export interface ServiceProgress {
  readonly name: string;
  /** Absent while the service does not exist. */
  readonly serviceId?: string | undefined;
  /**
   * The state leaves `waiting` in the same transaction that writes the service, so a new leader
   * never writes the service again.
   */
  readonly state: "waiting" | "updating" | "ready" | "failed";
  /** When the service entered this state, or was first blocked. */
  readonly sinceMs: number;
  /** Why the service has not been updated although its dependencies allow it. */
  readonly obstacle?: string | undefined;
  /** When a rollback repeats a write that was refused. */
  readonly retryAtMs?: number | undefined;
  /**
   * A dependency whose tasks were replaced by an earlier deployment that ended before restarting
   * this service.
   */
  readonly restartsAfter?: string | undefined;
  /**
   * For a job that precedes a service: whether an earlier deployment already started it for the
   * same new tasks of that service.
   */
  readonly hasRunAhead?: boolean | undefined;
  /** Whether the deployment gave it new tasks. */
  readonly hasNewTasks?: boolean | undefined;
  /**
   * The number of the last earlier deployment in which it became ready, or started without a crash.
   */
  readonly lastRanIn?: number | undefined;
  /**
   * When the first of its new tasks failed. That task may be deleted with the history of its
   * replica.
   */
  readonly failingSinceMs?: number | undefined;
  /** What one of its `workingRoutes` answered, although all services were ready. */
  readonly serverError?: string | undefined;
  readonly failure?: DeploymentFailure | undefined;
}

/**
 * An application. Its services, networks, secrets and configs are those with its name in
 * `STACK_LABEL`.
 */
export interface Stack extends ObjectWithoutSpec {
  readonly kind: "stack";
  readonly name: string;
  /** The latest deployment. */
  readonly deployment: Deployment;
  /** Earlier deployments, oldest first. */
  readonly history: readonly Deployment[];
  /** One entry for each service of the latest deployment. */
  readonly progress: readonly ServiceProgress[];
  /**
   * Whether the stack is being removed. The leader removes its services, dependents first, and then
   * the stack.
   */
  readonly isRemoving?: boolean | undefined;
}

const failure = optional(
  record<DeploymentFailure>({ service: shortText, message: longText, taskId: optional(objectId) }),
);

/** Schema of {@link DeploymentSource}. */
export const deploymentSourceSchema: Schema<DeploymentSource> = record<DeploymentSource>({
  commit: optional(matching(/^(?:[\da-f]{40}|[\da-f]{64})$/, "the full id of a Git commit")),
  committedAtMs: optional(number(), { since: 21 }),
  isClean: optional(flag),
  message: optional(text(REVISION_MESSAGE_MAX)),
});

const keptImageSchema = record<KeptImage>({
  service: shortText,
  revision: count,
  reason: oneOf(["ran-well", "starting", "restored-image-failed"]),
  message: longText,
});

/** Schema of {@link Deployment}. */
export const deploymentSchema: Schema<Deployment> = record<Deployment>({
  number: count,
  revisionId: objectId,
  createdAtMs: number(),
  author: shortText,
  source: optional(deploymentSourceSchema),
  caller: optional(callerSchema),
  state: oneOf(["deploying", "deployed", "failed", "replaced"]),
  rollbackTo: optional(count),
  keptImages: optional(list(keptImageSchema, LIST_ITEMS_MAX)),
  onFailure: oneOf(["rollback", "stop"]),
  timeoutMs: amount,
  isForced: optional(flag),
  newPaths: optional(list(longText, LIST_ITEMS_MAX)),
  workingRoutes: optional(list(longText, LIST_ITEMS_MAX), { since: 21 }),
  skipsPoint: optional(flag),
  point: optional(
    record<DeploymentPoint>({
      askedAtMs: number(),
      volumes: list(requiredName, LIST_ITEMS_MAX),
      settings: standbySettingsSchema,
      isOptional: optional(flag),
      isTaken: optional(flag),
      moment: optional(objectId),
    }),
  ),
  data: optional(
    record<DeploymentData>({
      moveId: objectId,
      points: list(record({ volume: requiredName, atMs: number() }), LIST_ITEMS_MAX),
      phase: oneOf(DATA_PHASES),
      stopped: optional(list(objectId, LIST_ITEMS_MAX)),
      replaces: optional(count),
    }),
  ),
  isUntouched: optional(flag),
  jobsRanIn: optional(list(count, LIST_ITEMS_MAX)),
  failure,
});

const progressSchema = record<ServiceProgress>({
  name: shortText,
  serviceId: optional(objectId),
  state: oneOf(["waiting", "updating", "ready", "failed"]),
  sinceMs: number(),
  obstacle: optional(longText),
  retryAtMs: optional(number()),
  restartsAfter: optional(shortText),
  hasRunAhead: optional(flag),
  hasNewTasks: optional(flag),
  lastRanIn: optional(count),
  failingSinceMs: optional(number()),
  serverError: optional(longText, { since: 21 }),
  failure,
});

/** Schema of {@link Stack}. */
export const stackSchema: Schema<Stack> = record<Stack>({
  ...metaFields,
  kind: oneOf(["stack"]),
  name: requiredName,
  deployment: deploymentSchema,
  history: list(deploymentSchema, LIST_ITEMS_MAX),
  progress: list(progressSchema, LIST_ITEMS_MAX),
  isRemoving: optional(flag),
});
