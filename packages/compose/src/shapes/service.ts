import { fieldsOf, listOf, scalarOf, textOf } from "../tree.ts";
import { build } from "./build.ts";
import { command } from "./command.ts";
import { deploy } from "./deploy.ts";
import { develop, HOOK, hooks } from "./hooks.ts";
import { blockIo, extraHosts, gpus, ulimits } from "./host.ts";
import { byName, list, names, oneOrMore, set, strings } from "./lists.ts";
import { type Fields, labels, mapOf, mapOrNameList, struct, variables } from "./mappings.ts";
import { configReferences, devices, mounts, secretReferences } from "./mounts.ts";
import { context, optionalPath } from "./paths.ts";
import { ports } from "./ports.ts";
import {
  keepEmpty,
  merge,
  nullable,
  refined,
  replaceOnMerge,
  type Shape,
  withShortForm,
} from "./shape.ts";
import { triggers } from "./triggers.ts";
import {
  anyText,
  boolean,
  bytes,
  duration,
  float,
  integer,
  matching,
  oneOf,
  string,
  stringOrNumber,
  textFrom,
  umask,
} from "./values.ts";

const rounded = integer({ rounded: true });

const dependsOn = mapOrNameList(
  struct(
    {
      condition: oneOf("service_started", "service_healthy", "service_completed_successfully"),
      required: keepEmpty(boolean),
      restart: boolean,
    },
    { required: ["condition"], defaults: { required: true } },
  ),
  ({ place }) => fieldsOf({ condition: "service_started", required: "true" }, place),
);

const envFile = withShortForm(
  struct(
    {
      path: keepEmpty(optionalPath),
      required: keepEmpty(boolean),
      format: matching(/^(?:raw|\.env|)$/, '"raw"'),
    },
    { required: ["path"] },
  ),
  (node) => (node.kind === "string" ? fieldsOf({ path: node.text }, node.place) : undefined),
);

const healthcheck = struct({
  test: withShortForm(replaceOnMerge(strings), (node) =>
    node.kind === "string"
      ? listOf([scalarOf("CMD-SHELL", node.place), node], node.place)
      : undefined,
  ),
  interval: duration,
  timeout: duration,
  start_period: duration,
  start_interval: duration,
  retries: keepEmpty(integer({ min: 0, rounded: true })),
  disable: boolean,
});

const driverOption = textFrom("a string or a number", "string", "integer", "float", "time", "null");
const loggingFields = struct({ driver: string, options: mapOf(driverOption) });

/** The schema of `logging`. Options are not merged across different drivers. */
const logging: Shape = {
  ...loggingFields,
  merge(base, over) {
    const [before, after] = [textOf(base, "driver"), textOf(over, "driver")];
    return before !== undefined && after !== undefined && before !== after
      ? over
      : merge(loggingFields, base, over);
  },
};

const attachment = struct({
  aliases: names,
  driver_opts: mapOf(stringOrNumber),
  gw_priority: rounded,
  interface_name: string,
  ipv4_address: string,
  ipv6_address: string,
  link_local_ips: names,
  mac_address: string,
  priority: rounded,
  use_service_name_alias: keepEmpty(boolean),
});

const providerOption = withShortForm(list(anyText), (node) =>
  node.kind === "list" ? undefined : listOf([node], node.place),
);

const pullPolicy = matching(
  /^(?:always|never|build|if_not_present|missing|refresh|daily|weekly|every_(?:\d+[wdhms])+)$/,
  "always, never, missing, build, refresh, daily, weekly, or like every_12h",
);

/** What a service or job extends. */
export const base: Shape<Fields> = withShortForm(
  struct({ service: keepEmpty(string), file: keepEmpty(context) }, { required: ["service"] }),
  (node) => (node.kind === "string" ? fieldsOf({ service: node.text }, node.place) : undefined),
);

/** The keys that services, jobs and `pre_start` steps have. */
const CONTAINER: Fields<Shape> = {
  annotations: labels,
  blkio_config: blockIo,
  cap_add: names,
  cap_drop: names,
  cgroup: oneOf("host", "private"),
  cgroup_parent: string,
  command,
  configs: configReferences,
  cpu_count: integer({ min: 0 }),
  cpu_percent: integer({ min: 0, max: 100 }),
  cpu_period: rounded,
  cpu_quota: rounded,
  cpu_rt_period: rounded,
  cpu_rt_runtime: rounded,
  cpu_shares: rounded,
  cpus: float,
  cpuset: string,
  credential_spec: struct({ config: string, file: string, registry: string }),
  device_cgroup_rules: set(string),
  devices,
  dns: oneOrMore(refined(names, (servers) => servers.filter((server) => server !== ""))),
  dns_opt: names,
  dns_search: oneOrMore(names),
  domainname: string,
  entrypoint: command,
  env_file: oneOrMore(list(envFile, (item) => textOf(item, "path"))),
  environment: variables({ inherit: true }),
  extra_hosts: extraHosts,
  gpus,
  group_add: set(stringOrNumber),
  hostname: string,
  image: string,
  init: keepEmpty(boolean),
  ipc: string,
  isolation: string,
  label_file: oneOrMore(list(optionalPath)),
  labels,
  logging,
  mac_address: string,
  mem_limit: bytes,
  mem_reservation: bytes,
  mem_swappiness: bytes,
  memswap_limit: bytes,
  models: mapOrNameList(nullable(struct({ endpoint_var: string, model_var: string }), null)),
  network_mode: string,
  networks: mapOrNameList(nullable(attachment, null)),
  oom_kill_disable: boolean,
  oom_score_adj: integer({ min: -1000, max: 1000 }),
  pid: nullable(string),
  pids_limit: rounded,
  platform: string,
  privileged: boolean,
  pull_policy: refined(pullPolicy, (policy) => (policy === "if_not_present" ? "missing" : policy)),
  pull_refresh_after: refined(string, (_time, { place }, { path, reading }) =>
    reading.notice(`${path} is ignored, as Compose ignores it.`, place),
  ),
  read_only: boolean,
  runtime: string,
  secrets: secretReferences,
  security_opt: set(string),
  shm_size: bytes,
  stop_grace_period: duration,
  stop_signal: string,
  storage_opt: mapOf(driverOption),
  sysctls: labels,
  tmpfs: oneOrMore(names),
  ulimits,
  umask,
  use_api_socket: boolean,
  user: string,
  userns_mode: string,
  uts: string,
  volumes: mounts,
  volumes_from: set(string),
  working_dir: string,
};

/** The keys that services and jobs have. */
const WORKLOAD: Fields<Shape> = {
  ...CONTAINER,
  build,
  depends_on: dependsOn,
  expose: list(stringOrNumber, byName),
  extends: base,
  healthcheck,
  ports,
  profiles: names,
  stdin_open: boolean,
  tty: boolean,
};

/** A step of `pre_start`. Its false and empty values stay, because they override the service's. */
const step = struct(
  {
    ...Object.fromEntries(Object.entries(CONTAINER).map(([key, shape]) => [key, keepEmpty(shape)])),
    ...HOOK,
    image: string,
    per_replica: boolean,
  },
  { defaults: { command: null } },
);

const defaults = { command: null, entrypoint: null };

/** An entry of `services`. */
export const service: Shape = struct(
  {
    ...WORKLOAD,
    attach: keepEmpty(boolean),
    container_name: matching(/[a-z\d][\w.-]/i, "a name of at least two letters or digits"),
    deploy,
    develop,
    external_links: set(string),
    links: names,
    post_start: hooks,
    pre_start: list(step),
    pre_stop: hooks,
    provider: struct({ type: string, options: mapOf(providerOption) }, { required: ["type"] }),
    restart: string,
    scale: keepEmpty(integer({ min: 0 })),
  },
  { defaults },
);

/** An entry of `jobs`. */
export const job: Shape = struct({ ...WORKLOAD, triggers }, { required: ["triggers"], defaults });
