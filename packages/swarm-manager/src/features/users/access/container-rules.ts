import type { ContainerSpec, FileReference, Labels, Mount, Privileges } from "@waggle/swarm-state";
import {
  CREATE_SUBPATH_LABEL,
  executorFor,
  EXTERNAL_VOLUME_LABEL,
  PIN_VOLUMES_LABEL,
  STACK_LABEL,
  STORED_IMAGE_HOST,
} from "@waggle/swarm-state/internal";
import { any, each, fields, keys, never, oneOf, type Rule } from "./field-rules.ts";
import { ownerText, owns, ownsStack, stackOfName } from "../../../rules/ownership.ts";
import { volumeName } from "./volume-rules.ts";

/** The capabilities that containers have by default. */
const DEFAULT_CAPABILITIES = [
  "AUDIT_WRITE",
  "CHOWN",
  "DAC_OVERRIDE",
  "FOWNER",
  "FSETID",
  "KILL",
  "MKNOD",
  "NET_BIND_SERVICE",
  "NET_RAW",
  "SETFCAP",
  "SETGID",
  "SETPCAP",
  "SETUID",
  "SYS_CHROOT",
];

/** The allowed sysctls, which affect only the container's own network. */
const SYSCTLS = [
  "net.core.somaxconn",
  "net.ipv4.ip_local_port_range",
  "net.ipv4.ip_unprivileged_port_start",
  "net.ipv4.ping_group_range",
  "net.ipv4.tcp_fin_timeout",
  "net.ipv4.tcp_keepalive_intvl",
  "net.ipv4.tcp_keepalive_probes",
  "net.ipv4.tcp_keepalive_time",
  "net.ipv4.tcp_syncookies",
];

/** Matches names that an Engine treats as an id prefix of any of its images. */
const IMAGE_ID = /^(?:sha256:)?[\da-f]+$/;

/**
 * The name that a build gives its image, such as `shop_web`, in each form that an Engine accepts.
 */
const BUILT_IMAGE = /^(?:(?:index\.)?docker\.io\/)?(?:library\/)?([\w.-]+)(?:[:@][^/]*)?$/;

/**
 * The rule for image names. If a pull fails, a node uses the image that its Engine has under that
 * name.
 */
const imageName: Rule<string> = (image, scope) => {
  if (executorFor(image) === "process") return "a process without a container";
  if (IMAGE_ID.test(image)) return "the id of an image instead of its name";
  // Nodes have such tags for the uploaded and private images of all stacks.
  if (image.startsWith(`${STORED_IMAGE_HOST}/`) && /^[^@]*:/.test(image)) {
    return `a tag of ${STORED_IMAGE_HOST}`;
  }
  const stack = stackOfName(scope, BUILT_IMAGE.exec(image)?.[1] ?? "");
  if (stack === undefined || ownsStack(scope.caller, stack)) return undefined;
  return `the image ${image}, which is a name of stack ${stack}`;
};

/** A network, secret or config must be in one of the user's stacks. */
export function ownObject(kind: "network" | "secret" | "config"): Rule<string> {
  return (id, { view, caller }) => {
    const spec = view.get(kind, id)?.spec;
    if (spec === undefined) return `a ${kind} that was removed`;
    return owns(caller, spec) ? undefined : `the ${kind} ${spec.name} of ${ownerText(spec)}`;
  };
}

/** Restricts the container and volume labels that nodes and tools act on. */
const engineLabels: Rule<Labels> = (labels, scope) => {
  const stack = labels[STACK_LABEL];
  if (stack !== undefined && !ownsStack(scope.caller, stack)) return `the label of another stack`;
  const isReserved = (name: string): boolean =>
    name.startsWith("waggle.") &&
    ![PIN_VOLUMES_LABEL, CREATE_SUBPATH_LABEL, EXTERNAL_VOLUME_LABEL].includes(name);
  return keys((name) => (isReserved(name) ? `the label ${name}` : undefined))(labels, scope);
};

const mountFields = fields<Mount>({
  type: oneOf("mount type", ["volume", "tmpfs", "bundle"]),
  source: any,
  target: any,
  readOnly: any,
  bind: never("options of a bind mount"),
  volume: fields<NonNullable<Mount["volume"]>>({
    noCopy: any,
    subpath: any,
    labels: engineLabels,
    // With options, even the driver `local` binds any path.
    driver: fields<{ name: string; options: Labels }>({
      name: oneOf("volume driver", ["", "local"]),
      options: keys(oneOf("volume option", [])),
    }),
  }),
  tmpfs: fields<NonNullable<Mount["tmpfs"]>>({
    sizeBytes: any,
    mode: any,
    options: (options) => (options.includes("dev") ? "the tmpfs option dev" : undefined),
  }),
});

const mount: Rule<Mount> = (value, scope) =>
  mountFields(value, scope) ??
  (value.type === "volume" ? volumeName(value.source, scope) : undefined);

/**
 * The rule for secrets and configs. Their templates read only the task's own variables, secrets and
 * configs.
 */
const files = (kind: "secret" | "config"): Rule<readonly FileReference[]> =>
  each(
    fields<FileReference>({
      id: ownObject(kind),
      name: any,
      // Refuse setuid, setgid and sticky bits, because the file also exists on the node's disk.
      file: ({ mode }) => (mode > 0o777 ? `a ${kind} with a mode above 0777` : undefined),
    }),
  );

/**
 * The rule for container specs. Images and bundles in the managers' image store have their own
 * rule, which depends on the stored service.
 */
export const containerRule: Rule<ContainerSpec> = fields<ContainerSpec>({
  image: imageName,
  labels: engineLabels,
  command: any,
  args: any,
  hostname: any,
  env: any,
  dir: any,
  bundle: any,
  user: any,
  ownUser: any,
  stopSignal: any,
  stopGracePeriodMs: any,
  tty: any,
  init: any,
  readOnly: any,
  groups: any,
  openStdin: any,
  engineNetwork: oneOf("network", ["bridge", "none"]),
  mounts: each(mount),
  healthCheck: any,
  hosts: any,
  dns: any,
  secrets: files("secret"),
  configs: files("config"),
  sysctls: keys(oneOf("sysctl", SYSCTLS)),
  capabilityAdd: each((name, scope) =>
    oneOf("capability", DEFAULT_CAPABILITIES)(name.toUpperCase().replace(/^CAP_/, ""), scope),
  ),
  capabilityDrop: any,
  ulimits: each(({ name }, scope) =>
    oneOf("ulimit", ["core", "memlock", "nofile", "nproc", "stack"])(name, scope),
  ),
  oomScoreAdjust: (score) => (score < 0 ? "a negative OOM score" : undefined),
  privileges: fields<Privileges>({
    noNewPrivileges: any,
    seccomp: ({ mode }, scope) => oneOf("seccomp mode", ["default"])(mode, scope),
    appArmor: oneOf("AppArmor mode", ["default"]),
    seLinux: (settings) =>
      Object.values(settings).some(Boolean) ? "settings of SELinux" : undefined,
  }),
  privileged: never("a privileged container"),
  hostPid: never("access to the processes of its node"),
  devices: each(never("a device")),
  registryAuth: any,
  imageCopy: any,
  templates: any,
});
