import type { ServiceSpec, View } from "@waggle/swarm-state";
import {
  executorFor,
  followsCompose,
  type ProcessFeature,
  readRouteLabels,
  targetPortsOf,
} from "@waggle/swarm-state/internal";
import { meetsConstraints } from "../../planner/placement.ts";
import { canUseRelay, fitsOverlayNode } from "../../planner/task-relay.ts";
import { usesIngress } from "../../rules/endpoints/allocate.ts";
import { GROW_INGRESS, ingressShortage } from "../../rules/endpoints/ingress.ts";
import { templateWarnings } from "../validate/templates.ts";

/** On Linux, only root may open lower ports by default. */
const UNPRIVILEGED_PORT_MIN = 1_024;

const HOSTNAME_FEATURE: ProcessFeature = "process-hostname";

/** Warnings about the parts of a spec that may not work as the user expects. */
export function serviceWarnings(view: View, spec: ServiceSpec): readonly string[] {
  return [
    ...networkWarnings(view, spec),
    ...ingressWarnings(view, spec),
    ...hostnameWarnings(view, spec),
    ...templateWarnings(spec),
  ];
}

/**
 * The warnings for a plan, without the information that the deployed spec has already had.
 */
export function newServiceWarnings(
  view: View,
  spec: ServiceSpec,
  before: ServiceSpec | undefined,
): string[] {
  const known =
    before === undefined
      ? []
      : [
          ...networkWarnings(view, before),
          ...hostnameWarnings(view, before),
          ...templateWarnings(before),
        ];
  return serviceWarnings(view, spec).filter((text) => !known.includes(text));
}

function ingressWarnings(view: View, spec: ServiceSpec): readonly string[] {
  const shortage = usesIngress(spec) ? ingressShortage(view) : undefined;
  return shortage === undefined ? [] : [`${shortage} ${GROW_INGRESS}`];
}

/**
 * Warnings about what will not work for a service, because nodes of the swarm have no overlay
 * networks.
 */
function networkWarnings(view: View, spec: ServiceSpec): readonly string[] {
  if (view.countBy("node", "mode", "relay") === 0) return [];
  const lowPorts = (spec.endpoint?.ports ?? [])
    .filter(({ publishMode, publishedPort }) => publishMode === "ingress" && publishedPort > 0)
    .filter(({ publishedPort }) => publishedPort < UNPRIVILEGED_PORT_MIN)
    .map(
      ({ publishedPort, protocol }) =>
        `Port ${publishedPort}/${protocol} may stay closed on nodes that do not run as root. Their logs say so. Publish a port` +
        ` from ${UNPRIVILEGED_PORT_MIN}, or lower net.ipv4.ip_unprivileged_port_start there.`,
    );
  return [...lowPorts, ...warningsOfNetworks(view, spec)];
}

function warningsOfNetworks(view: View, spec: ServiceSpec): readonly string[] {
  const { name, task, endpoint, labels } = spec;
  if ((task.networks ?? []).length === 0 || fitsOverlayNode(view, task)) return [];
  if (!canUseRelay(view, task)) {
    const isProcess = executorFor(task.container.image) === "process";
    return [
      `${name} cannot start yet: ${isProcess ? "its networks need" : "containers in networks need"} a node with overlay` +
        " networks, and none meets its constraints. `swarm-node doctor network` names what the nodes lack.",
    ];
  }
  const start = `${name} will run on nodes without overlay networks`;
  if (view.countBy("node", "mode", "overlay") > 0) {
    return [
      `${start}. Tasks on nodes with overlay networks reach it only through published ports.`,
    ];
  }
  const usesVariables =
    targetPortsOf(task, endpoint, readRouteLabels(labels).routes).length > 0 ||
    task.container.env.some((entry) => /^\w+_(?:ADDRESS|HOST|URL)=/.test(entry));
  if (usesVariables) return [];
  return [
    `${start}, where names of services do not resolve. It finds a service "web" at $WEB_ADDRESS. Other services reach it` +
      ` only if it declares its port, such as with ${followsCompose(spec) ? "`expose: [3000]`" : "--env PORT=3000"}.`,
  ];
}

/** Warns that a process with a host name may run on nodes that cannot set it. */
function hostnameWarnings(view: View, { name, task }: ServiceSpec): readonly string[] {
  const { image, hostname } = task.container;
  if (hostname === "" || executorFor(image) !== "process") return [];
  let unsupportedNodes = 0;
  for (const node of view.list("node")) {
    const { executors = [], features = [] } = node.description?.engine ?? {};
    const mayRun = executors.includes("process") && meetsConstraints(node, task);
    if (mayRun && !features.includes(HOSTNAME_FEATURE)) unsupportedNodes += 1;
  }
  if (unsupportedNodes === 0) return [];
  return [
    `On ${unsupportedNodes} of the nodes, the host name of ${name} is only the variable HOSTNAME. A process gets a real one from` +
      " nodes that run as root on Linux, with util-linux.",
  ];
}
