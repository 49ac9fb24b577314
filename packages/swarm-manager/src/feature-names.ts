// The names that users know for the kinds and fields of the state, for error messages.

/**
 * Features by object kind, in the plural. For a write that a leader on an older release does not
 * know, the kind is the end of the method's name in lower case.
 */
const KINDS: Readonly<Record<string, string>> = {
  acmeauthority: "ACME certificates",
  action: "users",
  alerts: "alerts",
  artifact: "images and bundles",
  attachment: "standalone containers on swarm networks",
  backup: "backup records",
  certificate: "certificates",
  config: "configs",
  ingress: "larger ingress networks",
  invitation: "user invitations",
  issuers: "certificates",
  job: "scheduled jobs",
  network: "networks",
  offsite: "off-site backups",
  oneoff: "one-off commands",
  revision: "stacks",
  secret: "secrets",
  service: "service operations of this kind",
  stack: "stacks",
  user: "users",
  variables: "stored variables",
  volume: "volume operations of this kind",
};

/** Features by the field that stores them, in the plural. */
const FEATURES: Readonly<Record<string, string>> = {
  autolock: "locked managers (autolock)",
  dataPathPort: "custom data path ports",
  encrypted: "encrypted networks",
  encryptNetworks: "encrypted networks",
  expectBackupMs: "checks for overdue backups (--expect-backup)",
  failover: "volume failovers",
  forceRotate: "root certificate rotations",
  ipv6: "IPv6 networks",
  ipv6Subnet: "IPv6 networks",
  isForced: "forced deployments (--force)",
  isRetired: "larger ingress networks",
  nodeCertificateMs: "custom node certificate lifetimes (--cert-expiry)",
  nodeDownMs: "custom node failure timeouts (--down-after)",
  nodeRestartMs: "custom node restart timeouts (--restart-wait)",
  oneOff: "one-off commands",
  overIpv6: "networks between IPv6 nodes",
  pinVolumes: "pinned volumes (--pin-volumes)",
  points: "rollbacks to a chosen recovery point (--point)",
  root: "root certificate rotations",
  schedule: "scheduled jobs",
  skipsPoint: "deployments without a recovery point (--no-point)",
  stackPatterns: "patterns of stacks (--stack 'NAME-*')",
  standby: "standby copies",
  autoFailover: "automatic failovers (failover: auto)",
  storeId: "failovers to a chosen copy",
  trustedProxies: "swarms with trusted proxies",
  unlockKey: "unlock keys",
  withData: "rollbacks with data (--with-data)",
};

/** Settings, mostly of services, by field. Each name can follow "services with" and "invalid". */
const SETTINGS: Readonly<Record<string, string>> = {
  address: "port bind addresses",
  aliases: "network aliases",
  args: "command arguments",
  bundle: "uploaded folders",
  capabilityAdd: "added capabilities",
  capabilityDrop: "dropped capabilities",
  command: "entrypoint arguments",
  configs: "configs",
  constraints: "placement constraints",
  devices: "devices",
  dir: "working directory",
  dns: "DNS settings",
  driverOptions: "driver options",
  endpoint: "endpoint settings",
  engineNetwork: "network mode host, bridge or none",
  env: "environment variables",
  generic: "generic resources",
  global: "global mode",
  "global-job": "global-job mode",
  groups: "supplementary groups",
  healthCheck: "health checks",
  holdMs: "route hold times",
  hostname: "host name",
  hostPid: "host PID mode (pid: host)",
  hosts: "extra hosts",
  image: "image name",
  imageCopy: "stored copies of private images",
  labels: "labels",
  mounts: "mount settings",
  networks: "networks",
  oomScoreAdjust: "OOM score adjustment",
  openStdin: "open stdin",
  pids: "process limits",
  ports: "published ports",
  privileged: "privileged mode",
  privileges: "security options",
  proxyProtocol: "PROXY protocol",
  proxyOptions: "routes with sticky, strip_prefix, compress, allow or response_headers",
  registryAuth: "registry credentials",
  "replicated-job": "replicated-job mode",
  routeChecks: "route checks",
  routes: "routes",
  secrets: "secrets",
  sysctls: "sysctls",
  templates: "templates",
  ulimits: "ulimits",
  user: "user settings",
  wildcards: "wildcards",
};

/**
 * Looks up the innermost known field of a path such as `spec.mounts[0].type`. Label keys are not
 * fields.
 */
function lookUp(names: Readonly<Record<string, string>>, path: string): string | undefined {
  const fields = path.replace(/\blabels\..*/s, "labels").split(/[.[]/);
  return names[fields.findLast((field) => Object.hasOwn(names, field)) ?? ""];
}

/** The name of the setting at a path, such as `environment variables`. */
export function settingName(path: string): string | undefined {
  return lookUp(SETTINGS, path);
}

/**
 * The plural name of a feature, such as `services with health checks`. It never shows a field name.
 */
export function featureName(kind: string, path: string): string {
  if (path === "") return KINDS[kind] ?? "operations of this kind";
  const feature = lookUp(FEATURES, path);
  if (feature !== undefined) return feature;
  const hasServices = ["service", "task", "stack", "revision", "oneoff"].includes(kind);
  const setting = hasServices ? settingName(path) : undefined;
  return setting === undefined ? "some of the requested settings" : `services with ${setting}`;
}
