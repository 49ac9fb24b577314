import type { Build } from "./build.ts";
import type {
  Bytes,
  DeviceRequest,
  Duration,
  Extensible,
  FileReference,
  Hook,
  Named,
  Ulimit,
} from "./common.ts";
import type { Deploy } from "./deploy.ts";

/** An entry of `services`. The Compose specification explains the keys. */
export interface Service extends Extensible {
  readonly annotations?: Named<string>;
  readonly attach?: boolean;
  readonly blkio_config?: Named<unknown>;
  readonly build?: Build;
  readonly cap_add?: readonly string[];
  readonly cap_drop?: readonly string[];
  readonly cgroup?: string;
  readonly cgroup_parent?: string;
  /** Overrides the image's command. null keeps it, and an empty list clears it. */
  readonly command: readonly string[] | null;
  readonly configs?: readonly FileReference[];
  readonly container_name?: string;
  readonly cpu_count?: number;
  readonly cpu_percent?: number;
  readonly cpu_period?: number;
  readonly cpu_quota?: number;
  readonly cpu_rt_period?: number;
  readonly cpu_rt_runtime?: number;
  readonly cpu_shares?: number;
  readonly cpus?: number;
  readonly cpuset?: string;
  readonly credential_spec?: Extensible & {
    readonly config?: string;
    readonly file?: string;
    readonly registry?: string;
  };
  readonly depends_on?: Named<Dependency>;
  readonly deploy?: Deploy;
  readonly develop?: Named<unknown>;
  readonly device_cgroup_rules?: readonly string[];
  readonly devices?: readonly Device[];
  readonly dns?: readonly string[];
  readonly dns_opt?: readonly string[];
  readonly dns_search?: readonly string[];
  readonly domainname?: string;
  /** Like `command`. */
  readonly entrypoint: readonly string[] | null;
  /**
   * The environment, including the variables of `env_file`. null means that a variable has no value
   * anywhere.
   */
  readonly environment?: Named<string | null>;
  readonly expose?: readonly string[];
  readonly external_links?: readonly string[];
  /** Each is `NAME=ADDRESS`. */
  readonly extra_hosts?: readonly string[];
  readonly gpus?: readonly DeviceRequest[];
  readonly group_add?: readonly string[];
  readonly healthcheck?: Healthcheck;
  readonly hostname?: string;
  readonly image?: string;
  readonly init?: boolean;
  readonly ipc?: string;
  readonly isolation?: string;
  readonly label_file?: readonly string[];
  /** The container labels, including those of `label_file`. */
  readonly labels?: Named<string>;
  readonly links?: readonly string[];
  readonly logging?: Extensible & { readonly driver?: string; readonly options?: Named<string> };
  readonly mac_address?: string;
  readonly mem_limit?: Bytes;
  readonly mem_reservation?: Bytes;
  readonly mem_swappiness?: Bytes;
  readonly memswap_limit?: Bytes;
  readonly models?: Named<Named<unknown> | null>;
  readonly network_mode?: string;
  readonly networks?: Named<Attachment | null>;
  readonly oom_kill_disable?: boolean;
  readonly oom_score_adj?: number;
  readonly pid?: string;
  readonly pids_limit?: number;
  readonly platform?: string;
  readonly ports?: readonly Port[];
  readonly post_start?: readonly Hook[];
  readonly pre_start?: readonly Step[];
  readonly pre_stop?: readonly Hook[];
  readonly privileged?: boolean;
  readonly profiles?: readonly string[];
  readonly provider?: Extensible & {
    readonly type?: string;
    readonly options?: Named<readonly string[]>;
  };
  readonly pull_policy?: string;
  readonly read_only?: boolean;
  readonly restart?: string;
  readonly runtime?: string;
  readonly scale?: number;
  readonly secrets?: readonly FileReference[];
  readonly security_opt?: readonly string[];
  readonly shm_size?: Bytes;
  readonly stdin_open?: boolean;
  readonly stop_grace_period?: Duration;
  readonly stop_signal?: string;
  readonly storage_opt?: Named<string>;
  readonly sysctls?: Named<string>;
  readonly tmpfs?: readonly string[];
  readonly tty?: boolean;
  readonly ulimits?: Named<Ulimit>;
  readonly umask?: number;
  readonly use_api_socket?: boolean;
  readonly user?: string;
  readonly userns_mode?: string;
  readonly uts?: string;
  readonly volumes?: readonly Mount[];
  readonly volumes_from?: readonly string[];
  readonly working_dir?: string;
}

/**
 * A step of `pre_start`. It may also have the other keys that describe a container, which are kept
 * if they differ from those of its service.
 */
export interface Step extends Hook {
  readonly entrypoint?: readonly string[] | null;
}

/** What a service waits for. */
export interface Dependency extends Extensible {
  readonly condition: "service_started" | "service_healthy" | "service_completed_successfully";
  readonly required: boolean;
  readonly restart?: boolean;
}

/** A device of the host in a container. */
export interface Device extends Extensible {
  readonly source?: string;
  readonly target?: string;
  readonly permissions?: string;
}

/** How the health of a container is tested. */
export interface Healthcheck extends Extensible {
  /** Starts with `CMD`, `CMD-SHELL` or `NONE`. */
  readonly test?: readonly string[];
  readonly interval?: Duration;
  readonly timeout?: Duration;
  readonly start_period?: Duration;
  readonly start_interval?: Duration;
  readonly retries?: number;
  readonly disable?: boolean;
}

/** The settings of a service in one network. */
export interface Attachment extends Extensible {
  readonly aliases?: readonly string[];
  readonly driver_opts?: Named<string>;
  readonly gw_priority?: number;
  readonly interface_name?: string;
  readonly ipv4_address?: string;
  readonly ipv6_address?: string;
  readonly link_local_ips?: readonly string[];
  readonly mac_address?: string;
  readonly priority?: number;
  /** Whether the key of the service is one of its names in this network. Default: true. */
  readonly use_service_name_alias?: boolean;
}

/** One port of a container. */
export interface Port extends Extensible {
  readonly name?: string;
  readonly mode?: string;
  readonly host_ip?: string;
  readonly target?: number;
  /** A port, or a range such as `"7000-7002"` out of which one is taken. */
  readonly published?: string;
  readonly protocol?: string;
  readonly app_protocol?: string;
}

/** An entry of the `volumes` of a service. */
export interface Mount extends Extensible {
  readonly type: "bind" | "volume" | "tmpfs" | "cluster" | "npipe" | "image";
  /** For a volume, its key in the top-level `volumes`. An anonymous one has none. */
  readonly source?: string;
  readonly target?: string;
  readonly read_only?: boolean;
  readonly consistency?: string;
  readonly bind?: BindOptions;
  readonly volume?: Extensible & {
    readonly labels?: Named<string>;
    readonly nocopy?: boolean;
    readonly subpath?: string;
  };
  readonly tmpfs?: Extensible & { readonly size?: Bytes; readonly mode?: number };
  readonly image?: Extensible & { readonly subpath?: string };
}

/** The options of a bind mount. */
export interface BindOptions extends Extensible {
  readonly selinux?: string;
  readonly propagation?: string;
  readonly recursive?: string;
  /** Left out if it is true. */
  readonly create_host_path?: boolean;
}
