import { LIST_ITEMS_MAX } from "../limits.ts";
import { list, optional, record, variants } from "../../helpers/schema/composites.ts";
import { flag, integer, number, oneOf } from "../../helpers/schema/scalars.ts";
import type { Schema } from "../../helpers/schema/schema.ts";
import { type UpdateFailure, updateFailureSchema } from "./causes.ts";
import { amount, count, longText, portNumber, requiredName, shortText } from "./fields.ts";
import { annotationFields, type Annotations, metaFields, type ObjectMeta } from "./meta.ts";
import { type NetworkAddress, networkAddressSchema } from "./network-address.ts";
import { type Route, routeSchema } from "./route.ts";
import { type JobRun, type Schedule, scheduleSchema } from "./schedule.ts";
import { type TaskSpec, taskSpecSchema } from "./task-spec.ts";

/** Runs a fixed number of tasks. */
export interface ReplicatedMode {
  readonly type: "replicated";
  readonly replicas: number;
}

/** Runs one task on every node that meets the placement constraints. */
export interface GlobalMode {
  readonly type: "global";
}

/** Runs tasks until a number of them have completed. */
export interface ReplicatedJobMode {
  readonly type: "replicated-job";
  /** Tasks that run at the same time. With 0, no task starts. */
  readonly maxConcurrent: number;
  readonly totalCompletions: number;
}

/** Runs one task to completion on every node that meets the placement constraints. */
export interface GlobalJobMode {
  readonly type: "global-job";
}

/** How many tasks a service has. */
export type ServiceMode = ReplicatedMode | GlobalMode | ReplicatedJobMode | GlobalJobMode;

/** How a service is updated or rolled back. */
export interface UpdateConfig {
  /** Tasks that are updated at the same time; 0 means all. Default 1. */
  readonly parallelism: number;
  readonly delayMs: number;
  readonly failureAction: "pause" | "continue" | "rollback";
  /** How long a new task is monitored for failure. Default 5 000. */
  readonly monitorMs: number;
  readonly maxFailureRatio: number;
  readonly order: "stop-first" | "start-first";
}

/** A published port. */
export interface PortConfig {
  readonly name: string;
  readonly protocol: "tcp" | "udp" | "sctp";
  readonly targetPort: number;
  /** 0: the managers choose a port. */
  readonly publishedPort: number;
  readonly publishMode: "ingress" | "host";
  /** Only in mode `host`: the one IP address of the node on which the port opens. Absent: all. */
  readonly address?: string | undefined;
}

/**
 * How clients reach a service: by a virtual IP or by DNS round-robin, and by its published ports.
 */
export interface EndpointSpec {
  readonly mode: "vip" | "dnsrr";
  readonly ports: readonly PortConfig[];
}

/** The addresses and ports that the managers assigned for an {@link EndpointSpec}. */
export interface ServiceEndpoint {
  /** One virtual IP per network of the service. Empty in mode `dnsrr`. */
  readonly virtualAddresses: readonly NetworkAddress[];
  /** The ports of the spec, each with its published port. */
  readonly ports: readonly PortConfig[];
  /**
   * Version of the PROXY protocol, 1 or 2, with which connections through its TCP ports in mode
   * `ingress` begin.
   */
  readonly proxyProtocol?: number | undefined;
  /** The routes that the labels of the service describe. */
  readonly routes?: readonly Route[] | undefined;
  /**
   * Only in the ingress network: whether its tasks are kept apart from others there. The services
   * without it, which earlier releases have written, still reach each other.
   */
  readonly isIsolated?: boolean | undefined;
}

/** The user-defined settings of a service. */
export interface ServiceSpec extends Annotations {
  readonly task: TaskSpec;
  readonly mode: ServiceMode;
  readonly update: UpdateConfig | undefined;
  readonly rollback: UpdateConfig | undefined;
  readonly endpoint: EndpointSpec | undefined;
}

/** Progress of the latest update or rollback. */
export interface UpdateStatus {
  readonly state:
    | "updating"
    | "paused"
    | "completed"
    | "rollback-started"
    | "rollback-paused"
    | "rollback-completed";
  readonly startedAtMs: number;
  readonly completedAtMs: number | undefined;
  readonly message: string;
  /** Present if the update was paused or rolled back because tasks failed. */
  readonly failure?: UpdateFailure | undefined;
}

/** The current run of a job. */
export interface JobStatus {
  /**
   * Number of the run, from 0. A changed task spec starts a new run, unless the job has a schedule.
   */
  readonly iteration: number;
  readonly startedAtMs: number;
}

/** A service: a task spec, and how many tasks run it. */
export interface Service extends ObjectMeta {
  readonly kind: "service";
  readonly spec: ServiceSpec;
  /**
   * Increases when a change of the spec requires new tasks. Each task has the `specVersion` that it
   * was created from.
   */
  readonly specVersion: number;
  /** The spec that a rollback restores. */
  readonly previousSpec: ServiceSpec | undefined;
  readonly previousSpecVersion: number | undefined;
  /** Whether the last update changed nothing, and so has not replaced `previousSpec`. */
  readonly isSpecRepeated?: boolean | undefined;
  readonly updateStatus: UpdateStatus | undefined;
  readonly endpoint?: ServiceEndpoint | undefined;
  /** Only for jobs. */
  readonly jobStatus?: JobStatus | undefined;
  /** Only for jobs with the label `waggle.schedule`. */
  readonly schedule?: Schedule | undefined;
}

const updateConfig = record<UpdateConfig>({
  parallelism: count,
  delayMs: amount,
  failureAction: oneOf(["pause", "continue", "rollback"]),
  monitorMs: amount,
  maxFailureRatio: number(0, 1),
  order: oneOf(["stop-first", "start-first"]),
});

export const portSchema: Schema<PortConfig> = record<PortConfig>({
  name: shortText,
  protocol: oneOf(["tcp", "udp", "sctp"]),
  targetPort: portNumber,
  publishedPort: portNumber,
  publishMode: oneOf(["ingress", "host"]),
  address: optional(shortText),
});

/** Schema of {@link ServiceSpec}. */
export const serviceSpecSchema: Schema<ServiceSpec> = record<ServiceSpec>({
  ...annotationFields,
  name: requiredName,
  task: taskSpecSchema,
  mode: variants<ServiceMode, "type">("type", {
    replicated: {
      schema: record<ReplicatedMode>({ type: oneOf(["replicated"]), replicas: count }),
    },
    global: { schema: record<GlobalMode>({ type: oneOf(["global"]) }) },
    "replicated-job": {
      schema: record<ReplicatedJobMode>({
        type: oneOf(["replicated-job"]),
        maxConcurrent: count,
        totalCompletions: count,
      }),
    },
    "global-job": { schema: record<GlobalJobMode>({ type: oneOf(["global-job"]) }) },
  }),
  update: optional(updateConfig),
  rollback: optional(updateConfig),
  endpoint: optional(
    record<EndpointSpec>({
      mode: oneOf(["vip", "dnsrr"]),
      ports: list(portSchema, LIST_ITEMS_MAX),
    }),
  ),
});

/** Schema of {@link Service}. */
export const serviceSchema: Schema<Service> = record<Service>({
  ...metaFields,
  kind: oneOf(["service"]),
  spec: serviceSpecSchema,
  specVersion: count,
  previousSpec: optional(serviceSpecSchema),
  previousSpecVersion: optional(count),
  isSpecRepeated: optional(flag),
  updateStatus: optional(
    record<UpdateStatus>({
      state: oneOf([
        "updating",
        "paused",
        "completed",
        "rollback-started",
        "rollback-paused",
        "rollback-completed",
      ]),
      startedAtMs: number(),
      completedAtMs: optional(number()),
      message: longText,
      failure: optional(updateFailureSchema),
    }),
  ),
  endpoint: optional(
    record<ServiceEndpoint>({
      virtualAddresses: list(networkAddressSchema, LIST_ITEMS_MAX),
      ports: list(portSchema, LIST_ITEMS_MAX),
      proxyProtocol: optional(integer(1, 2)),
      routes: optional(list(routeSchema, LIST_ITEMS_MAX)),
      isIsolated: optional(flag, { since: 22 }),
    }),
  ),
  jobStatus: optional(record<JobStatus>({ iteration: count, startedAtMs: number() })),
  schedule: optional(scheduleSchema),
});

/** The run under way, if the service is a scheduled job and has one. */
export function openRunOf({ schedule }: Pick<Service, "schedule">): JobRun | undefined {
  const run = schedule?.runs.at(-1);
  return run?.state === "running" ? run : undefined;
}

/** Whether the job is scaled to 0. It then starts no runs. */
export function isScaledToZero({ spec: { mode } }: Service): boolean {
  return (
    mode.type === "replicated-job" && Math.min(mode.maxConcurrent, mode.totalCompletions) === 0
  );
}
