import { fieldsOf, listOf, scalarOf, textOf } from "../tree.ts";
import { build } from "./build.ts";
import { command } from "./command.ts";
import { deploy } from "./deploy.ts";
import { develop, hooks, startHooks } from "./hooks.ts";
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

const logOption = textFrom("a string or a number", "string", "integer", "float", "time", "null");
const loggingFields = struct({ driver: string, options: mapOf(logOption) });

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
});

const providerOption = withShortForm(list(anyText), (node) =>
  node.kind === "list" ? undefined : listOf([node], node.place),
);

const pullPolicy = matching(
  /^(?:always|never|build|if_not_present|missing|refresh|daily|weekly|every_(?:\d+[wdhms])+)$/,
  "always, never, missing, build, refresh, daily, weekly, or like every_12h",
);

/** What a service extends. */
export const base: Shape<Fields> = withShortForm(
  struct({ service: keepEmpty(string), file: keepEmpty(context) }, { required: ["service"] }),
  (node) => (node.kind === "string" ? fieldsOf({ service: node.text }, node.place) : undefined),
);

/** An entry of `services`. */
export const service: Shape = struct(
  {
    annotations: labels,
    attach: keepEmpty(boolean),
    blkio_config: blockIo,
    build,
    cap_add: names,
    cap_drop: names,
    cgroup: oneOf("host", "private"),
    cgroup_parent: string,
    command,
    configs: configReferences,
    container_name: matching(/[a-z\d][\w.-]/i, "a name of at least two letters or digits"),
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
    depends_on: dependsOn,
    deploy,
    develop,
    device_cgroup_rules: set(string),
    devices,
    dns: oneOrMore(refined(names, (servers) => servers.filter((server) => server !== ""))),
    dns_opt: names,
    dns_search: oneOrMore(names),
    domainname: string,
    entrypoint: command,
    env_file: oneOrMore(list(envFile, (item) => textOf(item, "path"))),
    environment: variables({ inherit: true }),
    expose: list(stringOrNumber, byName),
    extends: base,
    external_links: set(string),
    extra_hosts: extraHosts,
    gpus,
    group_add: set(stringOrNumber),
    healthcheck,
    hostname: string,
    image: string,
    init: keepEmpty(boolean),
    ipc: string,
    isolation: string,
    label_file: oneOrMore(list(optionalPath)),
    labels,
    links: names,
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
    ports,
    post_start: hooks,
    pre_start: startHooks,
    pre_stop: hooks,
    privileged: boolean,
    profiles: names,
    provider: struct({ type: string, options: mapOf(providerOption) }, { required: ["type"] }),
    pull_policy: refined(pullPolicy, (policy) =>
      policy === "if_not_present" ? "missing" : policy,
    ),
    pull_refresh_after: refined(string, (_time, { place }, { path, reading }) =>
      reading.notice(`${path} is ignored, as Compose ignores it.`, place),
    ),
    read_only: boolean,
    restart: string,
    runtime: string,
    scale: keepEmpty(integer({ min: 0 })),
    secrets: secretReferences,
    security_opt: set(string),
    shm_size: bytes,
    stdin_open: boolean,
    stop_grace_period: duration,
    stop_signal: string,
    storage_opt: mapOf(stringOrNumber),
    sysctls: labels,
    tmpfs: oneOrMore(names),
    tty: boolean,
    ulimits,
    use_api_socket: boolean,
    user: string,
    userns_mode: string,
    uts: string,
    volumes: mounts,
    volumes_from: set(string),
    working_dir: string,
  },
  { defaults: { command: null, entrypoint: null } },
);
