import type { Listener } from "@waggle/relay";
import type { NetworkService, TargetPort } from "@waggle/swarm-state";
import { portKey } from "@waggle/swarm-state/internal";
import type { NetworkIndex } from "./network-index.ts";

/** What this node's relay does for one service. */
export interface ServicePlan {
  /**
   * The published ports that the relay serves. Their ids are `portKey`s, unless the kernel serves
   * the port for IPv4.
   */
  readonly listeners: readonly Listener[];
  /** Empty if the service has neither published ports nor routes. */
  readonly ingressId: string;
  /** Ports on which this relay connects to all tasks of the service. */
  readonly used: readonly TargetPort[];
  /**
   * Ports on which this relay connects to the service's tasks on this node: `used`, and those for
   * other relays.
   */
  readonly offered: readonly TargetPort[];
}

export interface PlanOptions {
  readonly index: NetworkIndex;
  readonly hasOverlay: boolean;
  /** The address on which published ports listen. */
  readonly host: string;
  /** Whether a process on this node reaches the service through a local port. */
  readonly isLinked: boolean;
  readonly servesRoutes: boolean;
  /**
   * Whether this host has IPv6 clients that the kernel cannot send through this ingress network.
   */
  readonly needsIpv6: (ingressId: string) => boolean;
}

/** The pool of all tasks of a service, or the target of one task. */
export function idOf(ownerId: string, { protocol, port }: TargetPort): string {
  return `${ownerId}/${protocol}/${port}`;
}

/**
 * The id of the service's ingress network, which is the one where it has no name. Empty if there is
 * none.
 */
export function ingressIdOf({ networks }: NetworkService): string {
  return networks.find(({ names }) => names.length === 0)?.networkId ?? "";
}

/**
 * Decides which of a service's ports the relay serves. With overlay networks, the kernel serves a
 * port unless it cannot reach all tasks, or must send the PROXY protocol.
 */
export function planService(service: NetworkService, options: PlanOptions): ServicePlan {
  const { index, hasOverlay, host, isLinked, servesRoutes, needsIpv6 } = options;
  const { id, networks, targetPorts = [], routedPorts = [] } = service;
  const ingressId = ingressIdOf(service);
  const servesAll =
    !hasOverlay || [ingressId, ...index.ingressIds].some((each) => index.hasRelayedTask(each, id));
  const listeners: Listener[] = [];
  const used = [...(isLinked ? targetPorts : [])];
  const isInRelayedNetwork = networks.some(
    ({ networkId }) => networkId !== ingressId && index.hasRelayedMember(networkId),
  );
  const offered = [...(isInRelayedNetwork ? targetPorts : [])];
  const routed = routedPorts.map((port): TargetPort => ({ protocol: "tcp", port }));
  if (servesRoutes) used.push(...routed);
  if (index.hasRelayedMember(ingressId)) offered.push(...routed);
  for (const published of service.ports) {
    const { protocol, publishedPort: port } = published;
    if (protocol === "sctp") continue;
    const target = { protocol, port: published.targetPort };
    const proxyProtocol = protocol === "tcp" ? proxyProtocolOf(service) : undefined;
    if (index.hasRelayedMember(ingressId)) offered.push(target);
    const ipv6Only = !servesAll && proxyProtocol === undefined;
    if (ipv6Only && !needsIpv6(ingressId)) continue;
    used.push(target);
    const pool = idOf(id, target);
    const listener = { id: portKey(published), protocol, host, port, pool, proxyProtocol };
    listeners.push(ipv6Only ? { ...listener, id: `ipv6/${listener.id}`, ipv6Only } : listener);
  }
  return { listeners, ingressId, used: distinct(used), offered: distinct([...used, ...offered]) };
}

function proxyProtocolOf({ proxyProtocol }: NetworkService): 1 | 2 | undefined {
  return proxyProtocol === 1 || proxyProtocol === 2 ? proxyProtocol : undefined;
}

function distinct(ports: readonly TargetPort[]): readonly TargetPort[] {
  return [...new Map(ports.map((port) => [idOf("", port), port])).values()];
}
