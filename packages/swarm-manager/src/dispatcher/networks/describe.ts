import {
  type NetworkAddress,
  type NetworkMember,
  type NetworkService,
  type Node,
  type NodeDescription,
  type Service,
  type SwarmObject,
  type Task,
  taskHostname,
  type View,
} from "@waggle/swarm-state";
import {
  CLIENT_ADDRESS_LABEL,
  directNetworkOf,
  followsCompose,
  holdsAddresses,
  isOneOff,
  type NetworkItem,
  routedPortsOf,
  routesOf,
  targetPortsOf,
  taskName,
} from "@waggle/swarm-state/internal";
import { isDnsName } from "../../addressing/dns-name.ts";
import { hostOf } from "../../addressing/host-port.ts";
import { usesWireGuard } from "../../planner/network-needs.ts";
import { composeNameOf, namesOfOnlyReplica } from "./compose-names.ts";
import { relayNetworksOfNode } from "./relay-networks.ts";
import { siblingFieldsOf } from "./siblings.ts";

/**
 * The id of a pseudo-network through which sites (the virtual hosts of routes) are distributed.
 * Every node that serves routes follows it.
 */
export const SITES = "sites";

const NONE: readonly never[] = Object.freeze([]);

/**
 * Converts a node, service or network to what agents get for it. Undefined if it is in no network.
 * Items are deeply frozen, so that each is encoded once.
 */
export function describeObject(
  view: View,
  object: SwarmObject | undefined,
): NetworkItem | undefined {
  switch (object?.kind) {
    case "node":
      return describeNode(view, object);
    case "service":
      return describeService(view, object);
    case "network":
      return object;
    default:
      return undefined;
  }
}

/**
 * Converts a task to a network member. Undefined if the task is in no network or has ended, or if
 * its node has no known address.
 */
export function describeTask(view: View, task: Task): NetworkMember | undefined {
  const { addresses = NONE, relayNetworkIds, targetPorts } = task;
  if ((addresses.length === 0 && relayNetworkIds === undefined) || !holdsAddresses(task)) {
    return undefined;
  }
  const node = view.get("node", task.nodeId);
  if (node?.description === undefined) return undefined;
  const isWanted = task.desiredState === "running" && node.status.state !== "down";
  const isRunning = task.status.state === "running";
  return Object.freeze({
    kind: "member",
    id: task.id,
    nodeId: node.id,
    host: hostOf(node.description.address),
    ...hostKeyOf(view, node, addresses),
    addresses,
    serviceId: task.serviceId,
    names: Object.freeze([taskName(task)]),
    ...(addresses.length > 0 && dnsOf(task, node)),
    ready: isWanted && isRunning,
    ...(isWanted && !isRunning && { isStarting: true }),
    ...(followsCompose(task.service) && {
      replica: task.slot === 0 ? node.id : String(task.slot),
      ...(isWanted && task.status.state === "starting" && { isStandby: true }),
    }),
    ...(relayNetworkIds && { relayNetworkIds, ...(targetPorts && { targetPorts }) }),
    ...relayPortOf(node.description),
    directNetworkId:
      node.description.engine.features?.includes(CLIENT_ADDRESS_LABEL) === true
        ? directNetworkOf(task)
        : undefined,
  });
}

/**
 * Converts a node to a network member. Undefined if the node is in no network, or has no known
 * address of its own.
 */
function describeNode(view: View, node: Node): NetworkMember | undefined {
  const { description } = node;
  const relayNetworkIds = Object.freeze(relayNetworksOfNode(view, node));
  // A node that has lost its overlay networks may still have addresses.
  const addresses = relayNetworkIds.length > 0 ? NONE : (node.addresses ?? NONE);
  if (addresses.length + relayNetworkIds.length === 0 || description === undefined) {
    return undefined;
  }
  return Object.freeze({
    kind: "member",
    id: node.id,
    nodeId: node.id,
    host: hostOf(description.address),
    ...hostKeyOf(view, node, addresses),
    addresses,
    serviceId: "",
    names: Object.freeze([]),
    ready: node.status.state !== "down",
    ...(relayNetworkIds.length > 0 && { relayNetworkIds }),
    ...relayPortOf(description),
    ...(node.spec.availability === "drain" && { isDrained: true }),
    overlayMtu: description.overlayMtu,
  });
}

/** The members for the attachments of a node. */
export function describeAttachments(view: View, node: Node | undefined): readonly NetworkMember[] {
  if (node?.attachments === undefined || node.description === undefined) return [];
  const host = hostOf(node.description.address);
  const relayPort = relayPortOf(node.description);
  return node.attachments.map(({ id, networkId, address, aliases, container }) => {
    const ready = container?.isStopped === false && node.status.state !== "down";
    // A container's name need not be a valid DNS name.
    const names = ready ? [container.name, container.id.slice(0, 12), ...aliases] : [];
    const addresses = Object.freeze([Object.freeze({ networkId, address })]);
    return Object.freeze({
      kind: "member",
      id,
      nodeId: node.id,
      host,
      ...hostKeyOf(view, node, addresses),
      addresses,
      serviceId: id,
      names: Object.freeze([...new Set(names.filter(isDnsName))]),
      ready,
      containerId: container?.id ?? "",
      ...relayPort,
    });
  });
}

function relayPortOf({ engine: { relay } }: NodeDescription): Pick<NetworkMember, "relayPort"> {
  return relay === undefined || relay.port === 0 ? {} : { relayPort: relay.port };
}

/**
 * Returns the WireGuard key of a member's node. Only members of encrypted networks carry the key,
 * so that replacing it changes nothing in other networks.
 */
function hostKeyOf(
  view: View,
  { description }: Node,
  addresses: readonly NetworkAddress[],
): Pick<NetworkMember, "hostKey"> {
  const hostKey = description?.engine.wireGuardKey;
  const isEncrypted = ({ networkId }: NetworkAddress): boolean =>
    usesWireGuard(view.get("network", networkId));
  return hostKey !== undefined && addresses.some(isEncrypted) ? { hostKey } : {};
}

/**
 * Converts a service to a network item. Undefined if the service is in no network. The ingress
 * network is the one where the service has an address although its spec does not name the network.
 * There the service has published ports but no DNS name.
 */
function describeService(view: View, { id, spec, endpoint }: Service): NetworkService | undefined {
  const namesIn = new Map<string, readonly string[]>();
  for (const { networkId, aliases } of spec.task.networks ?? []) {
    const names = [...(namesIn.get(networkId) ?? [spec.name]), ...aliases];
    namesIn.set(networkId, [
      ...names,
      ...namesOfOnlyReplica(spec).filter((name) => !names.includes(name)),
    ]);
  }
  const virtualAddresses = endpoint?.virtualAddresses ?? [];
  for (const { networkId } of virtualAddresses) {
    if (!namesIn.has(networkId)) namesIn.set(networkId, []);
  }
  if (namesIn.size === 0) return undefined;

  const addressIn = new Map(virtualAddresses.map((each) => [each.networkId, each.address]));
  const networks = [...namesIn].map(([networkId, names]) =>
    Object.freeze({
      networkId,
      names: Object.freeze(names),
      virtualAddress: addressIn.get(networkId),
    }),
  );
  const ports = (endpoint?.ports ?? []).filter((port) => port.publishMode === "ingress");
  const routes = routesOf({ endpoint });
  const targetPorts = targetPortsOf(spec.task, spec.endpoint, routes).map((port) =>
    Object.freeze(port),
  );
  const routedPorts = routedPortsOf(routes);
  return Object.freeze({
    kind: "endpoint",
    id,
    networks: Object.freeze(networks),
    ports: Object.freeze(ports),
    ...(targetPorts.length > 0 && { targetPorts: Object.freeze(targetPorts) }),
    ...(routedPorts.length > 0 && { routedPorts: Object.freeze(routedPorts) }),
    ...(endpoint?.proxyProtocol !== undefined && { proxyProtocol: endpoint.proxyProtocol }),
    ...(endpoint?.isIsolated === true && { isIsolated: true }),
    ...siblingFieldsOf(view, spec),
  });
}

/** Ids of the networks that an item belongs to. */
export function networksOf(item: NetworkItem): readonly string[] {
  if (item.kind === "network") return [item.id];
  if (item.kind === "site") return [SITES];
  if (item.kind === "member" && item.relayNetworkIds !== undefined) return item.relayNetworkIds;
  const places = item.kind === "member" ? item.addresses : item.networks;
  return places.map(({ networkId }) => networkId);
}

/** Removes everything that concerns other networks from an item. */
export function reduceTo(item: NetworkItem, networkIds: ReadonlySet<string>): NetworkItem {
  if (item.kind === "network" || item.kind === "site") return item;
  if (item.kind === "member" && item.relayNetworkIds !== undefined) {
    const relayNetworkIds = item.relayNetworkIds.filter((id) => networkIds.has(id));
    return Object.freeze({ ...item, relayNetworkIds: Object.freeze(relayNetworkIds) });
  }
  if (item.kind === "member") {
    const addresses = item.addresses.filter(({ networkId }) => networkIds.has(networkId));
    return Object.freeze({ ...item, addresses: Object.freeze(addresses) });
  }
  const networks = item.networks.filter(({ networkId }) => networkIds.has(networkId));
  const hasIngress = networks.some(({ names }) => names.length === 0);
  return Object.freeze({
    ...item,
    networks: Object.freeze(networks),
    ports: hasIngress ? item.ports : Object.freeze([]),
  });
}

/**
 * Caches expanded host names. A template can be slow, and each change of a node describes all of
 * its tasks again.
 */
const hostnames = new WeakMap<Task, string>();

/** What the DNS servers of the nodes must know of a task, besides its name. */
export function dnsOf(task: Task, node: Node): Pick<NetworkMember, "aliases" | "resolvers"> {
  // Only the replica's current task gets its DNS names. Its replacement and one-off commands have
  // the same host name.
  const isCurrent = task.desiredState === "running" && node.status.state !== "down";
  const shortId = task.status.container?.containerId.slice(0, 12) ?? "";
  const ofReplica = [hostnameOfTask(task, node), composeNameOf(task.service, task.slot)];
  const aliases = [...(isCurrent && !isOneOff(task.service) ? ofReplica : []), shortId].filter(
    isDnsName,
  );
  const { servers = [] } = task.spec.container.dns ?? {};
  return {
    ...(aliases.length > 0 && { aliases: Object.freeze(aliases) }),
    ...(servers.length > 0 && { resolvers: servers }),
  };
}

function hostnameOfTask(task: Task, { description }: Node): string {
  if (task.spec.container.hostname === "" || description === undefined) return "";
  const node = { hostname: description.hostname, ...description.platform };
  return hostnames.getOrInsertComputed(task, () => taskHostname(task, node));
}
