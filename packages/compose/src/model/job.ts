import type { Extensible } from "./common.ts";
import type { Service } from "./service.ts";

type OnlyForServices =
  | "attach"
  | "container_name"
  | "deploy"
  | "develop"
  | "external_links"
  | "links"
  | "post_start"
  | "pre_start"
  | "pre_stop"
  | "provider"
  | "restart"
  | "scale";

/** An entry of the top-level `jobs`: a container that runs to its end, when it is triggered. */
export interface Job extends Omit<Service, OnlyForServices> {
  readonly triggers: Extensible & {
    /** Whether a command may start the job. Default: true. */
    readonly manual?: boolean;
    readonly schedule?: readonly JobSchedule[];
  };
}

/** When a job runs. */
export interface JobSchedule extends Extensible {
  readonly cron: string;
  readonly timezone?: string;
  /** What becomes of a run that is due while another is in progress. Default: `forbid`. */
  readonly concurrency?: "forbid" | "queue";
  /** What becomes of the runs that were due during an outage. Default: `one`. */
  readonly missed_fires?: "one" | "skip";
}
