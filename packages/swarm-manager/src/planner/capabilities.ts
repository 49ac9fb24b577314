import { BUNDLES_FEATURE, TEMPLATES_FEATURE } from "@waggle/swarm-state";
import type { Node, Service, Task, TaskSpec, View } from "@waggle/swarm-state";
import {
  bundlesOf,
  CLIENT_ADDRESS_LABEL,
  executorFor,
  HOST_ACCESS_FEATURE,
  needsHostAccess,
  type ProcessFeature,
  processFeaturesOf,
} from "@waggle/swarm-state/internal";
import { ignoresOwnUsers } from "../rules/own-users.ts";
import { type Capability, networkNeeds } from "./network-needs.ts";
import { networksOf } from "./task-networks.ts";
import { overlayOrRelay } from "./task-relay.ts";

/** Log drivers of every Docker Engine. Others are plugins. */
const BUILT_IN_LOG_DRIVERS: ReadonlySet<string> = new Set([
  "awslogs",
  "etwlogs",
  "fluentd",
  "gcplogs",
  "gelf",
  "journald",
  "json-file",
  "local",
  "none",
  "splunk",
  "syslog",
]);

/** The fields that determine a task's requirements. */
type Demands = Pick<Task, "spec" | "hostPorts">;

/** Returns what such a task needs from a node. */
export function capabilitiesFor(
  task: Demands,
  service: Service | undefined,
  view: View,
): Capability[] {
  const { spec } = task;
  const { image } = spec.container;
  const isProcess = executorFor(image) === "process";
  const needs: Capability[] = [
    isProcess
      ? {
          isOffered: ({ executors }) => executors.includes("process"),
          name: "executor for plain processes",
        }
      : {
          isOffered: ({ executors }) => executors.includes("docker"),
          name: `container engine, which image "${image}" needs; image "process" runs a command without one`,
        },
  ];
  if (usesOverlay(spec, service)) needs.push(overlayOrRelay(view, spec));
  for (const id of networksOf(spec, service)) {
    const network = view.get("network", id);
    if (network !== undefined) needs.push(...networkNeeds(network));
  }
  if (service?.spec.labels[CLIENT_ADDRESS_LABEL] === "keep") {
    needs.push(feature(CLIENT_ADDRESS_LABEL));
  }
  if (spec.container.templates !== undefined) needs.push(feature(TEMPLATES_FEATURE));
  if (bundlesOf(spec.container).length > 0) needs.push(feature(BUNDLES_FEATURE));
  if (spec.container.ownUser !== undefined) needs.push(OWN_USERS);
  if (isProcess) {
    return [...needs, ...processLimits(spec), ...processFeaturesOf(spec.container).map(feature)];
  }
  if (needsHostAccess(task)) needs.push(feature(HOST_ACCESS_FEATURE));
  for (const { volume } of spec.container.mounts ?? []) {
    const driver = volume?.driver?.name ?? "";
    if (driver !== "" && driver !== "local") needs.push(plugin("Volume", driver));
  }
  const logDriver = spec.logDriver?.name ?? "";
  if (logDriver !== "" && !BUILT_IN_LOG_DRIVERS.has(logDriver)) {
    needs.push(plugin("Log", logDriver));
  }
  return needs;
}

const OWN_USERS: Capability = {
  isOffered: (engine) => !ignoresOwnUsers(engine),
  name: "way to give a process a user of its own: update the node",
};

const PROCESS_FEATURES: Readonly<Partial<Record<ProcessFeature, string>>> = {
  "process-files": "secrets and configs for processes",
  "process-mounts":
    "mounts, hosts and DNS settings for processes: run the node as root on Linux, with util-linux",
  "process-ulimits": "ulimits for processes: run the node on Linux, with util-linux",
  "process-oom-score": "OOM score for processes: run the node on Linux",
  "process-privileges":
    "way to change the groups and privileges of processes: run the node as root on Linux, with util-linux",
};

/** The value of `Capability.name` for each feature that a node reports. */
const FEATURES: Readonly<Partial<Record<string, string>>> = {
  ...PROCESS_FEATURES,
  [CLIENT_ADDRESS_LABEL]: `support for the label ${CLIENT_ADDRESS_LABEL}: run the node as root on Linux`,
  [TEMPLATES_FEATURE]: "executor that supports templates beyond single fields",
  [BUNDLES_FEATURE]: "executor that supports bundles",
  [HOST_ACCESS_FEATURE]:
    "executor that supports privileged containers, `pid: host`, devices, options of a tmpfs and ports on one address",
};

function feature(id: string): Capability {
  return { isOffered: ({ features = [] }) => features.includes(id), name: FEATURES[id] ?? id };
}

/**
 * The capabilities that a process needs for resource limits. Containers always have limits.
 * Processes need control groups, which only some nodes may create.
 */
function processLimits({ limits }: TaskSpec): Capability[] {
  const { memoryBytes, nanoCpus, pids = 0 } = limits;
  const amounts = { memory: memoryBytes, cpu: nanoCpus, pids };
  return Object.entries(amounts)
    .filter(([, amount]) => amount > 0)
    .map(([resource]) => ({
      isOffered: ({ processLimits: offered = [] }) => offered.includes(resource),
      name: `way to limit the ${resource} of processes: run the node as root on Linux`,
    }));
}

function usesOverlay({ networks = [] }: TaskSpec, service: Service | undefined): boolean {
  const { virtualAddresses = [], ports = service?.spec.endpoint?.ports ?? [] } =
    service?.endpoint ?? {};
  return (
    networks.length > 0 ||
    virtualAddresses.length > 0 ||
    ports.some((port) => port.publishMode === "ingress")
  );
}

/** The capability for a plugin. A name without a tag means the tag `latest`. */
function plugin(type: "Volume" | "Log", name: string): Capability {
  const short = name.replace(/:latest$/, "");
  return {
    isOffered: ({ plugins = [] }) =>
      plugins.some(
        (known) =>
          known.type === type && (known.name === short || known.name === `${short}:latest`),
      ),
    name: `${type.toLowerCase()} driver "${name}"`,
  };
}

/** Returns the first capability that the tasks need and the node does not have. */
export function missingCapability(
  node: Node,
  task: Demands,
  service: Service | undefined,
  view: View,
): Capability | undefined {
  return capabilitiesFor(task, service, view).find((need) => !isCapable(node, need));
}

/** Whether the node's description includes the capability. */
export function isCapable({ description }: Node, need: Capability): boolean {
  return description !== undefined && need.isOffered(description.engine);
}
