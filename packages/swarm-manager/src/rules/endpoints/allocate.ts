import type {
  Network,
  NetworkAddress,
  PortConfig,
  Service,
  ServiceEndpoint,
  ServiceSpec,
  View,
} from "@waggle/swarm-state";
import {
  addressKey,
  hostnameOf,
  portKey,
  readRouteLabels,
  swarmStateVersion,
} from "@waggle/swarm-state/internal";
import { chooseAddress, isAddressTaken } from "../../addressing/choose-address.ts";
import { invalid, precondition } from "../../errors.ts";
import { requireObject } from "../../require.ts";
import { CHOSEN_PORT_MAX, CHOSEN_PORT_MIN } from "../limits.ts";
import { GROW_INGRESS } from "./ingress.ts";
import { resolveRoutes } from "./routes.ts";

export const PROXY_PROTOCOL_LABEL = "waggle.proxy-protocol";

const ISOLATION_VERSION = 22;

/** What {@link allocateEndpoint} needs to know of the service. */
export interface EndpointRequest {
  readonly serviceId: string;
  readonly spec: ServiceSpec;
  /** The current endpoint. Addresses and ports that are still needed stay the same. */
  readonly before: ServiceEndpoint | undefined;
  /** Returns the ingress network. Called only if the service needs it. */
  readonly ingress: () => Network;
  /** Whether a service that is not yet isolated in the ingress network becomes so. */
  readonly isolates: boolean;
}

/**
 * Allocates virtual IPs and published ports for a service, and reads its routes. Returns undefined
 * if it needs none. Call it in the transaction that writes the service, so that no other service
 * gets the same ones.
 * @throws ControlError `failed-precondition` if a network has no free address, or no port is free.
 */
export function allocateEndpoint(
  view: View,
  { serviceId, spec, before, ingress, isolates }: EndpointRequest,
): ServiceEndpoint | undefined {
  const networks = (spec.task.networks ?? []).map(({ networkId }) =>
    requireObject(view, "network", networkId),
  );
  const published = spec.endpoint?.ports ?? [];
  const proxyProtocol = proxyProtocolOf(view, spec);
  const routes = resolveRoutes(view, spec);
  if (networks.length + published.length + routes.length === 0) return undefined;
  if (usesIngress(spec)) networks.unshift(retiredIngressOf(view, before) ?? ingress());
  const isIsolated = before?.isIsolated === true || (isolates && canIsolate(view));
  const isVirtual = spec.endpoint?.mode !== "dnsrr";
  return {
    virtualAddresses: isVirtual
      ? networks.map((network) => virtualAddress(view, network, { serviceId, before }))
      : [],
    ports: choosePorts(view, published, before?.ports ?? []),
    ...(proxyProtocol !== undefined && { proxyProtocol }),
    ...(routes.length > 0 && { routes }),
    ...(isIsolated && usesIngress(spec) && { isIsolated }),
  };
}

/**
 * Whether the service is in the ingress network as an earlier release left it, and could be
 * isolated now. An upgrade does not do that, because its tasks may depend on reaching others there.
 */
export function awaitsIsolation(view: View, { spec, endpoint }: Service): boolean {
  return endpoint?.isIsolated !== true && usesIngress(spec) && canIsolate(view);
}

/** False while an update can be undone: earlier releases would not maintain the nodes' rules. */
function canIsolate(view: View): boolean {
  return swarmStateVersion(view) >= ISOLATION_VERSION;
}

/** Whether the tasks are connected to the ingress network. */
export function usesIngress({ labels, endpoint }: ServiceSpec): boolean {
  return (
    endpoint?.ports.some((port) => port.publishMode === "ingress") === true ||
    readRouteLabels(labels).routes.some(({ port }) => port !== undefined)
  );
}

/**
 * The retired ingress network that the service is still in. An update leaves it there, because
 * some nodes may not have joined the new one yet.
 */
function retiredIngressOf(view: View, endpoint: ServiceEndpoint | undefined): Network | undefined {
  return endpoint?.virtualAddresses
    .map(({ networkId }) => view.get("network", networkId))
    .find((network) => network?.isRetired === true);
}

/**
 * The service's virtual IP in the network: the one that it has, or a free one.
 * @throws ControlError `failed-precondition`
 */
export function virtualAddress(
  view: View,
  network: Network,
  { serviceId, before }: Pick<EndpointRequest, "serviceId" | "before">,
): NetworkAddress {
  const networkId = network.id;
  const kept = before?.virtualAddresses.find((address) => address.networkId === networkId);
  if (kept !== undefined) return kept;
  const address = chooseAddress(network, {
    holderId: serviceId,
    isTaken: (candidate) => isAddressTaken(view, addressKey({ networkId, address: candidate })),
    isRecent: () => false,
  });
  if (address !== undefined) return { networkId, address };
  const advice = network.spec.ingress ? `. ${GROW_INGRESS}` : "";
  throw precondition(
    `network ${network.spec.name} (${network.subnet}) has no free address for the service${advice}`,
  );
}

/** Allocates published ports. In mode `host`, the task's node chooses the port if none is given. */
function choosePorts(
  view: View,
  published: readonly PortConfig[],
  before: readonly PortConfig[],
): readonly PortConfig[] {
  const chosen = new Set(published.filter((port) => port.publishedPort !== 0).map(portKey));
  return published.map((port) => {
    if (port.publishedPort !== 0 || port.publishMode === "host") return port;
    const kept = before.find(
      (other) =>
        other.publishMode === "ingress" &&
        other.protocol === port.protocol &&
        other.targetPort === port.targetPort &&
        !chosen.has(portKey(other)),
    );
    const result =
      kept === undefined
        ? freePort(view, port, chosen)
        : { ...port, publishedPort: kept.publishedPort };
    chosen.add(portKey(result));
    return result;
  });
}

function freePort(view: View, port: PortConfig, chosen: ReadonlySet<string>): PortConfig {
  for (let publishedPort = CHOSEN_PORT_MIN; publishedPort <= CHOSEN_PORT_MAX; publishedPort++) {
    const candidate = { ...port, publishedPort };
    const key = portKey(candidate);
    const [user] = view.listBy("service", "port", key);
    if (user === undefined && !chosen.has(key)) return candidate;
  }
  throw precondition(
    `no port from ${CHOSEN_PORT_MIN} to ${CHOSEN_PORT_MAX} is free: name the port to publish`,
  );
}

/**
 * The version of the PROXY protocol that the service's label asks for.
 * @throws ControlError `invalid-argument`; `failed-precondition` if a node would send connections
 *   without the header.
 */
function proxyProtocolOf(view: View, { labels, endpoint }: ServiceSpec): 1 | 2 | undefined {
  const value = labels[PROXY_PROTOCOL_LABEL];
  if (value === undefined) return undefined;
  if (value !== "1" && value !== "2") {
    throw invalid(`the label ${PROXY_PROTOCOL_LABEL} must be 1 or 2`);
  }
  const ports = endpoint?.ports ?? [];
  if (!ports.some(({ protocol, publishMode }) => protocol === "tcp" && publishMode === "ingress")) {
    throw invalid(
      `the label ${PROXY_PROTOCOL_LABEL} needs a TCP port that is published in mode ingress: publish one, or remove the label`,
    );
  }
  for (const node of view.listBy("node", "mode", "overlay")) {
    if (node.description?.engine.relay === undefined) {
      throw precondition(
        `node ${hostnameOf(node)} cannot send the PROXY protocol: update or remove the node, or remove the label ${PROXY_PROTOCOL_LABEL}`,
      );
    }
  }
  return value === "1" ? 1 : 2;
}
