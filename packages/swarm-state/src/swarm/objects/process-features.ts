import type { ContainerSpec } from "./container-spec.ts";
import { executorFor } from "./executors.ts";

/**
 * Optional node capabilities for process tasks. A node lists these in `engine.features` of its
 * description.
 *
 * - `process-files`: secrets and configs.
 * - `process-mounts`: bind and tmpfs mounts, hosts and DNS settings.
 * - `process-ulimits`: ulimits.
 * - `process-oom-score`: the adjustment of the OOM score.
 * - `process-privileges`: groups, capabilities and `no-new-privileges`.
 * - `process-users`: a user for each service. No task needs it on a node that does not run as root.
 * - `process-hostname`: a host name of its own. No task needs it: on other nodes, it gets only the
 *   variable `HOSTNAME`.
 */
export type ProcessFeature =
  | "process-files"
  | "process-mounts"
  | "process-ulimits"
  | "process-oom-score"
  | "process-privileges"
  | "process-users"
  | "process-hostname";

/**
 * Which nodes support a spec field for process tasks: all, only those with a feature, or none.
 * `refusedAs` is Docker's name. `onlyIfNew`: nodes ignore the field, so that services stored before
 * 0.2.1 keep running.
 */
type Support =
  | "everywhere"
  | ProcessFeature
  | { readonly refusedAs: string; readonly onlyIfNew?: true };

/**
 * Support by spec field. It is exhaustive, so a new field does not compile until it is classified.
 */
const SUPPORT: Readonly<Record<keyof ContainerSpec, Support>> = {
  image: "everywhere",
  labels: "everywhere",
  command: "everywhere",
  args: "everywhere",
  hostname: "everywhere",
  env: "everywhere",
  dir: "everywhere",
  // Containers need the same feature, `BUNDLES_FEATURE`, for their mounts.
  bundle: "everywhere",
  user: "everywhere",
  ownUser: "everywhere",
  stopSignal: "everywhere",
  stopGracePeriodMs: "everywhere",
  init: "everywhere",
  // A process task sees its node's processes anyway.
  hostPid: "everywhere",
  engineNetwork: "everywhere",
  healthCheck: "everywhere",
  registryAuth: "everywhere",
  imageCopy: "everywhere",
  templates: "everywhere",
  secrets: "process-files",
  configs: "process-files",
  mounts: "process-mounts",
  hosts: "process-mounts",
  dns: "process-mounts",
  ulimits: "process-ulimits",
  oomScoreAdjust: "process-oom-score",
  groups: "process-privileges",
  capabilityAdd: "process-privileges",
  capabilityDrop: "process-privileges",
  privileges: "process-privileges",
  tty: { refusedAs: "TTY" },
  readOnly: { refusedAs: "ReadOnly" },
  openStdin: { refusedAs: "OpenStdin", onlyIfNew: true },
  sysctls: { refusedAs: "Sysctls" },
  privileged: { refusedAs: "Privileged" },
  devices: { refusedAs: "Devices" },
};

const FIELDS = Object.entries(SUPPORT) as readonly [keyof ContainerSpec, Support][];

const FEATURE_FIELDS = FIELDS.flatMap(([field, support]) =>
  typeof support === "string" && support !== "everywhere" ? [[field, support] as const] : [],
);

/**
 * Returns an error message if no node can run this spec as a process. `undefined` if its fields are
 * supported.
 * @param options - `isStored`: the swarm has accepted the spec already. Fields that nodes ignore
 *   are then tolerated.
 */
export function whyNoProcess(
  container: ContainerSpec,
  { isStored = false }: { readonly isStored?: boolean } = {},
): string | undefined {
  for (const [field, support] of FIELDS) {
    if (typeof support === "string" || (container[field] ?? false) === false) continue;
    if (isStored && support.onlyIfNew === true) continue;
    return `ContainerSpec.${support.refusedAs} is not supported for image "process", which runs a command without a container`;
  }
  const mount = container.mounts?.find(({ type }) => !["bind", "tmpfs", "bundle"].includes(type));
  return (
    mount &&
    `mounts of type ${mount.type} are not supported for image "process": use type bind or tmpfs`
  );
}

/** The features that a task with this spec needs from its node. Empty for containers. */
export function processFeaturesOf(container: ContainerSpec): readonly ProcessFeature[] {
  if (executorFor(container.image) !== "process") return [];
  const used = FEATURE_FIELDS.filter(([field]) => container[field] !== undefined);
  return [...new Set(used.map(([, feature]) => feature))];
}
