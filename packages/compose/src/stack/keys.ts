// How each Compose key is translated. The types require a row for every key of the model, and the
// manual shows the same rows.
import type { Build } from "../model/build.ts";
import type { FileReference } from "../model/common.ts";
import type { Deploy, Resources } from "../model/deploy.ts";
import type { AddressPool, ComposeModel, FileObject, Network, Volume } from "../model/project.ts";
import type { Attachment, BindOptions, Mount, Port, Service, Step } from "../model/service.ts";

/** The treatment of a key. */
export interface KeyRule {
  readonly result: "done" | "notice" | "refused";
  /** What the key becomes, why it has no effect, or what to write instead. */
  readonly text: string;
  /** Values for which the rule does not apply, because they match what a task gets by default. */
  readonly unless?: readonly unknown[];
  readonly isOnlyForContainers?: boolean;
  /** The keys of its value, or of each item of a list. */
  readonly keys?: KeyRules;
  /** The keys of each value of a mapping by names. */
  readonly each?: KeyRules;
}

/** Rows by their key. */
export type KeyRules = Readonly<Record<string, KeyRule>>;

type Rows<T> = Readonly<Record<Exclude<keyof T, `x-${string}`>, KeyRule>>;

const supported = (text: string): KeyRule => ({ result: "done", text });
const notice = (text: string, ...unless: unknown[]): KeyRule => ({
  result: "notice",
  text,
  unless,
});
const refused = (text: string, ...unless: unknown[]): KeyRule => ({
  result: "refused",
  text,
  unless,
});

const SAME = supported("as in Compose");
const CONTAINERS = { ...supported("as in Compose; not for processes"), isOnlyForContainers: true };
const SWARM = supported("as in Docker Swarm");
const LIMIT = supported("a limit or reservation; `deploy.resources` wins");
const ALIAS = supported("a further name of the service");
const READ = supported("applied when the project is read");
const TUNING = notice("tasks have only limits of processors, memory and processes");
const LOCAL = supported("ignored: only Compose on your machine uses it");
const REAL_TIME = refused("remove it: tasks get no budget of real-time scheduling", 0);
const ROUTE = refused("remove it: the swarm chooses a task's interfaces and routes", 0);
const WINDOWS = refused("remove it: only Windows has it", "default");
const ADDRESS = refused("remove it, and use the service's name: each task gets a new address");
const GPU = refused("reserve `deploy.resources.reservations.generic_resources`, or use `devices`");
const HOOK = refused("use `pre_start`, or run the command in the image's entry point");
const MODELS = refused("run it as a service with an image");

const BUILDX = supported("as in Compose; needs an Engine and `docker buildx` on your machine");
const ATTESTATION = notice("the swarm stores no attestations", "false");
const MOUNT_OPTION = notice("write it in the Dockerfile's `RUN --mount`");

const BUILD_SECRET: Rows<FileReference> = {
  source: SAME,
  target: SAME,
  uid: MOUNT_OPTION,
  gid: MOUNT_OPTION,
  mode: MOUNT_OPTION,
};

const BUILD: Rows<Build> = {
  additional_contexts: BUILDX,
  args: SAME,
  cache_from: SAME,
  cache_to: BUILDX,
  context: SAME,
  dockerfile: SAME,
  dockerfile_inline: SAME,
  entitlements: BUILDX,
  extra_hosts: SAME,
  isolation: WINDOWS,
  labels: SAME,
  network: SAME,
  no_cache: SAME,
  no_cache_filter: BUILDX,
  platforms: supported("one of them that the nodes have is built"),
  privileged: BUILDX,
  provenance: ATTESTATION,
  pull: SAME,
  sbom: ATTESTATION,
  secrets: { ...BUILDX, keys: BUILD_SECRET },
  shm_size: SAME,
  ssh: BUILDX,
  tags: SAME,
  target: SAME,
  ulimits: SAME,
};

const RESOURCES: Rows<Resources> = {
  cpus: SWARM,
  memory: SWARM,
  pids: SWARM,
  generic_resources: SWARM,
  devices: GPU,
};

const DEPLOY: Rows<Deploy> = {
  mode: SWARM,
  replicas: SWARM,
  labels: SWARM,
  update_config: SWARM,
  rollback_config: SWARM,
  restart_policy: SWARM,
  placement: SWARM,
  endpoint_mode: SWARM,
  resources: {
    ...SWARM,
    keys: { limits: { ...SWARM, keys: RESOURCES }, reservations: { ...SWARM, keys: RESOURCES } },
  },
};

const ATTACHMENT: Rows<Attachment> = {
  aliases: SAME,
  use_service_name_alias: SAME,
  driver_opts: CONTAINERS,
  gw_priority: ROUTE,
  priority: notice("a task joins all its networks before it starts"),
  interface_name: ROUTE,
  ipv4_address: ADDRESS,
  ipv6_address: ADDRESS,
  link_local_ips: ADDRESS,
  mac_address: ADDRESS,
};

const PORT: Rows<Port> = {
  name: SAME,
  target: SAME,
  protocol: SAME,
  published: SAME,
  mode: SWARM,
  host_ip: supported("opens only on that address, on the nodes of the tasks; not for processes"),
  app_protocol: LOCAL,
};

const BIND: Rows<BindOptions> = {
  propagation: SAME,
  recursive: SAME,
  create_host_path: supported(
    "as in Compose, [if no node has files there](VOLUMES.md#missing-bind-mount-sources)",
  ),
  selinux: supported("relative paths and volumes always count as `z`"),
};

const MOUNT: Rows<Mount> = {
  type: SAME,
  source: SAME,
  target: SAME,
  read_only: SAME,
  volume: SAME,
  tmpfs: SAME,
  bind: { ...SAME, keys: BIND },
  image: { ...SAME, keys: { subpath: refused("mount the whole image") } },
  consistency: LOCAL,
};

const STEP: Rows<Step> = {
  command: SAME,
  entrypoint: SAME,
  image: SAME,
  user: SAME,
  working_dir: SAME,
  environment: SAME,
  privileged: CONTAINERS,
  per_replica: refused(
    "run the command in the image's entry point, or remove it to run the step once for all replicas",
  ),
};

const SERVICE: Rows<Service> = {
  annotations: notice("use `labels`"),
  attach: LOCAL,
  blkio_config: TUNING,
  build: {
    ...supported("an image in the swarm's store; with `image: process`, a bundle"),
    keys: BUILD,
  },
  cap_add: SAME,
  cap_drop: SAME,
  cgroup: refused("remove it, or mount the node's `/sys/fs/cgroup`", "private"),
  cgroup_parent: refused("set its limits in `deploy.resources`, and remove it"),
  command: SAME,
  configs: SAME,
  container_name: ALIAS,
  cpu_count: TUNING,
  cpu_percent: TUNING,
  cpu_period: LIMIT,
  cpu_quota: LIMIT,
  cpu_rt_period: REAL_TIME,
  cpu_rt_runtime: REAL_TIME,
  cpu_shares: TUNING,
  cpus: LIMIT,
  cpuset: TUNING,
  credential_spec: WINDOWS,
  depends_on: supported("the order of a deployment"),
  deploy: { ...SWARM, keys: DEPLOY },
  develop: LOCAL,
  device_cgroup_rules: refused("use `devices` or `privileged`"),
  devices: CONTAINERS,
  dns: SAME,
  dns_opt: SAME,
  dns_search: SAME,
  domainname: refused("write the whole name in `hostname`"),
  entrypoint: SAME,
  environment: SAME,
  expose: supported("declares the ports of a process; containers need none"),
  external_links: supported("a name resolves in a shared network; an alias is refused"),
  extra_hosts: SAME,
  gpus: GPU,
  group_add: SAME,
  healthcheck: supported("as in Compose; a task that turns unhealthy is replaced; jobs have none"),
  hostname: SAME,
  image: SAME,
  init: SAME,
  ipc: refused("remove it, and set `shm_size` for more shared memory", "private", "shareable"),
  isolation: WINDOWS,
  label_file: READ,
  labels: SAME,
  links: ALIAS,
  logging: SAME,
  mac_address: ADDRESS,
  mem_limit: LIMIT,
  mem_reservation: LIMIT,
  mem_swappiness: TUNING,
  memswap_limit: TUNING,
  models: MODELS,
  network_mode: supported("`host`, `bridge` or `none`; others are refused"),
  networks: { ...SAME, each: ATTACHMENT },
  oom_kill_disable: notice("use `oom_score_adj`"),
  oom_score_adj: SAME,
  pid: supported("`host`; others are refused"),
  pids_limit: LIMIT,
  platform: supported("only nodes of that platform run the service"),
  ports: {
    ...supported("open on all nodes, unless all networks of the service are internal"),
    keys: PORT,
  },
  post_start: HOOK,
  pre_start: { ...supported("jobs that run before the service gets new tasks"), keys: STEP },
  pre_stop: refused("handle `stop_signal` in the image's entry point"),
  privileged: CONTAINERS,
  profiles: READ,
  provider: MODELS,
  pull_policy: supported(
    "`missing` and `never` keep the image that the service runs, or that a node has. `always` also renews that of a service with data",
  ),
  read_only: CONTAINERS,
  restart: supported("the restart policy; `deploy.restart_policy` wins"),
  runtime: refused("make it the default runtime of the nodes' Engines, and remove it", "runc"),
  scale: supported("the number of replicas"),
  secrets: SAME,
  security_opt: supported(
    "`no-new-privileges`, `seccomp`, `label` and `apparmor=unconfined`; others are refused",
  ),
  shm_size: supported("a tmpfs at `/dev/shm`"),
  stdin_open: CONTAINERS,
  stop_grace_period: SAME,
  stop_signal: SAME,
  storage_opt: refused("set it in `storage-opts` of the nodes' Engines, and remove it"),
  sysctls: CONTAINERS,
  tmpfs: SAME,
  tty: CONTAINERS,
  ulimits: SAME,
  umask: refused("run `umask` in the entry point, before the program", 0o022),
  use_api_socket: refused("mount `/var/run/docker.sock`"),
  user: SAME,
  userns_mode: notice("the node's Engine decides"),
  uts: refused('write `hostname: "{{.Node.Hostname}}"`'),
  volumes: { ...supported("see [Mounts](#mounts)"), keys: MOUNT },
  volumes_from: supported(
    "the `volumes` of that service; refused if it has an anonymous one, or a `VOLUME` of its image",
  ),
  working_dir: SAME,
};

const POOL: Rows<AddressPool> = {
  subnet: SAME,
  gateway: supported("stays free; the gateway of a task is the address of its node"),
  ip_range: SAME,
  aux_addresses: refused("keep addresses free with `ip_range`"),
};

const IPAM: Rows<Network["ipam"]> = {
  driver: refused("remove it: the managers choose addresses", "default"),
  options: refused("remove it: the managers choose addresses"),
  config: { ...SAME, keys: POOL },
};

const RESOURCE = { name: SAME, external: SAME, labels: SAME };

const NETWORK: Rows<Network> = {
  ...RESOURCE,
  driver: refused(
    "use `bridge`, `overlay`, or `network_mode: host` without `networks` (opens all ports)",
    "bridge",
    "overlay",
  ),
  driver_opts: supported(
    "`encrypted` and the MTU; those that restrict or redirect traffic are refused, and others get a notice",
  ),
  ipam: { ...SAME, keys: IPAM },
  internal: SAME,
  attachable: SAME,
  enable_ipv4: supported("only `true`"),
  enable_ipv6: SAME,
};

const VOLUME: Rows<Volume> = { ...RESOURCE, driver: SAME, driver_opts: SAME };

const PLUGIN = refused("use `file`, `environment` or `external`: the managers keep the content");

const FILE: Rows<FileObject> = {
  ...RESOURCE,
  file: SAME,
  environment: SAME,
  content: SAME,
  template_driver: SWARM,
  driver: PLUGIN,
  driver_opts: PLUGIN,
};

/** The keys of a project. */
export const KEYS: Rows<ComposeModel> = {
  name: supported("the name of the stack"),
  services: { ...SAME, each: SERVICE },
  jobs: supported("[scheduled jobs, or commands for `once`](SCHEDULES.md#the-top-level-jobs)"),
  networks: { ...supported("overlay networks"), each: NETWORK },
  volumes: { ...supported("see [Mounts](#mounts)"), each: VOLUME },
  secrets: { ...SAME, each: FILE },
  configs: { ...SAME, each: FILE },
  models: MODELS,
};
