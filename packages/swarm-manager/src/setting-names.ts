/** The names that users know for settings, by field. Each name can follow "invalid". */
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
  ownUser: "users of processes",
  pids: "process limits",
  ports: "published ports",
  privileged: "privileged mode",
  privileges: "security options",
  proxyProtocol: "PROXY protocol",
  registryAuth: "registry credentials",
  routes: "routes",
  secrets: "secrets",
  sysctls: "sysctls",
  templates: "templates",
  ulimits: "ulimits",
  user: "user settings",
};

/**
 * The name of the setting at a path such as `spec.mounts[0].type`: that of its innermost known
 * field. Label keys are not fields.
 */
export function settingName(path: string): string | undefined {
  const fields = path.replace(/\blabels\..*/s, "labels").split(/[.[]/);
  return SETTINGS[fields.findLast((field) => Object.hasOwn(SETTINGS, field)) ?? ""];
}
