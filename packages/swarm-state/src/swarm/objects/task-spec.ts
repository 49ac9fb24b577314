import { LIST_ITEMS_MAX } from "../limits.ts";
import { list, optional, record } from "../../helpers/schema/composites.ts";
import { oneOf } from "../../helpers/schema/scalars.ts";
import type { Schema } from "../../helpers/schema/schema.ts";
import { containerSpecSchema, type ContainerSpec } from "./container-spec.ts";
import { amount, count, labels, type Labels, longTexts, objectId, shortText } from "./fields.ts";
import { type GenericResource, genericResources } from "./generic-resource.ts";

/** A task's resource reservations or limits. */
export interface ResourceAmounts {
  readonly nanoCpus: number;
  readonly memoryBytes: number;
  /** Processes and threads; only for limits. Absent: unlimited. */
  readonly pids?: number | undefined;
  /** Only for reservations. */
  readonly generic?: readonly GenericResource[] | undefined;
}

/** When a task that ended is replaced by a new one. */
export interface RestartPolicy {
  readonly condition: "none" | "on-failure" | "any";
  /** Default 5 000. */
  readonly delayMs: number;
  /** 0 means unlimited. */
  readonly maxAttempts: number;
  /** Only restarts within this time count as attempts; 0 counts all. */
  readonly windowMs: number;
}

/** Which nodes can run a task, and how tasks are spread over them. */
export interface Placement {
  /** e.g. `node.role==manager`, `node.labels.zone != a`. */
  readonly constraints: readonly string[];
  /** Node labels to spread over, most important first, e.g. `node.labels.zone`. */
  readonly spread: readonly string[];
  /** 0 means unlimited. */
  readonly maxReplicasPerNode: number;
  readonly platforms: readonly { readonly os: string; readonly architecture: string }[];
}

/** A log driver of the Engine, with its options. */
export interface LogDriver {
  readonly name: string;
  readonly options: Labels;
}

/** A network that the service's tasks are connected to. */
export interface NetworkReference {
  readonly networkId: string;
  /** Additional DNS names of the service in this network. */
  readonly aliases: readonly string[];
  /**
   * Options of a container's endpoint in the Docker Engine, such as
   * `com.docker.network.endpoint.sysctls`.
   */
  readonly driverOptions?: Readonly<Record<string, string>> | undefined;
}

/** The task template of a service: what each task runs, and its placement and restart policy. */
export interface TaskSpec {
  readonly container: ContainerSpec;
  readonly limits: ResourceAmounts;
  readonly reservations: ResourceAmounts;
  readonly restart: RestartPolicy;
  readonly placement: Placement;
  readonly logDriver: LogDriver | undefined;
  /** A counter. Increasing it replaces all tasks even if nothing else changed. */
  readonly forceUpdate: number;
  readonly networks?: readonly NetworkReference[] | undefined;
}

const resourceAmounts = record<ResourceAmounts>({
  nanoCpus: amount,
  memoryBytes: amount,
  pids: optional(count),
  generic: optional(genericResources),
});

export const taskSpecSchema: Schema<TaskSpec> = record<TaskSpec>({
  container: containerSpecSchema,
  limits: resourceAmounts,
  reservations: resourceAmounts,
  restart: record<RestartPolicy>({
    condition: oneOf(["none", "on-failure", "any"]),
    delayMs: amount,
    maxAttempts: count,
    windowMs: amount,
  }),
  placement: record<Placement>({
    constraints: longTexts,
    spread: longTexts,
    maxReplicasPerNode: count,
    platforms: list(
      record<Placement["platforms"][number]>({ os: shortText, architecture: shortText }),
      LIST_ITEMS_MAX,
    ),
  }),
  logDriver: optional(record<LogDriver>({ name: shortText, options: labels })),
  forceUpdate: count,
  networks: optional(
    list(
      record<NetworkReference>({
        networkId: objectId,
        aliases: longTexts,
        driverOptions: optional(labels),
      }),
      LIST_ITEMS_MAX,
    ),
  ),
});
