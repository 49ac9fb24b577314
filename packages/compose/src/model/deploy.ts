import type { Bytes, DeviceRequest, Duration, Extensible, Named } from "./common.ts";

/** The `deploy` of a service. */
export interface Deploy extends Extensible {
  readonly mode?: string;
  readonly replicas?: number;
  readonly labels?: Named<string>;
  readonly update_config?: UpdateConfig;
  readonly rollback_config?: UpdateConfig;
  readonly resources: Extensible & {
    readonly limits?: Resources;
    readonly reservations?: Resources;
  };
  readonly restart_policy?: RestartPolicy;
  readonly placement: Placement;
  readonly endpoint_mode?: string;
}

/** How tasks are replaced. */
export interface UpdateConfig extends Extensible {
  readonly parallelism?: number;
  readonly delay?: Duration;
  readonly monitor?: Duration;
  readonly failure_action?: string;
  readonly max_failure_ratio?: number;
  readonly order?: "start-first" | "stop-first";
}

/** The limits or reservations of a task. */
export interface Resources extends Extensible {
  readonly cpus?: number;
  readonly memory?: Bytes;
  readonly pids?: number;
  readonly devices?: readonly DeviceRequest[];
  readonly generic_resources?: readonly GenericResource[];
}

/** An amount of something that nodes offer. */
export interface GenericResource extends Extensible {
  readonly discrete_resource_spec?: Extensible & { readonly kind: string; readonly value: number };
}

/** When a task that ended is started again. */
export interface RestartPolicy extends Extensible {
  readonly condition?: string;
  readonly delay?: Duration;
  readonly window?: Duration;
  readonly max_attempts?: number;
}

/** On which nodes tasks run. */
export interface Placement extends Extensible {
  readonly constraints?: readonly string[];
  readonly preferences?: readonly (Extensible & { readonly spread?: string })[];
  readonly max_replicas_per_node?: number;
}
