import { isDeepStrictEqual } from "node:util";
import type { Address, Changes, Listener, Peer, Target } from "@waggle/relay";
import type { NetworkUpdate } from "@waggle/swarm-agent";
import { portKey } from "@waggle/swarm-state";
import type {
  Network,
  NetworkMember,
  NetworkService,
  RoutePorts,
  TargetPort,
} from "@waggle/swarm-state";
import { LOOPBACK } from "../../base/addresses.ts";
import { ChangeTracker } from "./change-tracker.ts";
import type { ServiceLink } from "./local-ports.ts";
import { NetworkIndex } from "./network-index.ts";
import { idOf, ingressIdOf, planService, type ServicePlan } from "./service-plan.ts";
import { type SiteChanges, Sites } from "./sites.ts";

export interface LocalTask {
  readonly hasEnded: boolean;
  /** The pid of a process task. A container's pid may belong to another machine. */
  readonly pid: number | undefined;
}

export interface RelayStateOptions {
  readonly nodeId: string;
  readonly hasOverlay: boolean;
  /** The address on which published ports listen. */
  readonly host: string;
  readonly routePorts: RoutePorts;
  /** The port that a task on this node uses in place of a target port. */
  readonly localPortOf: (taskId: string, targetPort: number) => number | undefined;
  /**
   * What the agent knows of a task on this node. The managers learn it later, or not at all while
   * they are unreachable.
   */
  readonly localTaskOf?: (taskId: string) => LocalTask | undefined;
  /** Ids of the nodes that gossip has declared dead. Call `nodeChanged` after changing it. */
  readonly lost: ReadonlySet<string>;
}

/** What has changed for the relay. */
export interface RelayStateChanges {
  /** Listeners of links and routes. */
  readonly listeners: Required<Changes<Listener>>;
  readonly targets: Required<Changes<Target>>;
  readonly peers: Required<Changes<Peer>>;
  /** Listeners of published ports. */
  readonly published: Required<Changes<Listener>>;
  readonly sites: SiteChanges;
}

/**
 * Derives the state of this node's relay from the members and services of its networks. Does no
 * I/O.
 */
export class RelayState {
  readonly index = new NetworkIndex();
  readonly #options: RelayStateOptions;
  readonly #sites: Sites;
  readonly #plans = new Map<string, ServicePlan>();
  #links: readonly ServiceLink[] = [];
  /** Ids of the services to which links lead. */
  #linked: ReadonlySet<string> = new Set();
  readonly #staleServices = new Set<string>();
  readonly #staleMembers = new Set<string>();
  readonly #staleNodes = new Set<string>();
  #areLinksStale = false;
  #servesIpv6 = false;
  /** Ids of the ingress networks that have IPv6. */
  readonly #ipv6IngressIds = new Set<string>();
  readonly #listeners = new ChangeTracker<Listener>();
  readonly #published = new ChangeTracker<Listener>();
  readonly #targets = new ChangeTracker<Target>();
  readonly #peers = new ChangeTracker<Peer>();

  constructor(options: RelayStateOptions) {
    this.#options = options;
    this.#sites = new Sites(options);
  }

  update({ changed, sites = [], removed }: Omit<NetworkUpdate, "complete">): void {
    const hadNoSites = this.#sites.isEmpty;
    for (const key of removed) {
      const [kind, id = ""] = key.split("/");
      if (kind === "member") this.#setMember(id, undefined);
      else if (kind === "endpoint") this.#setService(id, undefined);
      else if (kind === "site") this.#sites.set(id, undefined);
      else if (kind === "network") this.#setIngress(id, undefined);
    }
    for (const site of sites) this.#sites.set(site.id, site);
    if (this.#sites.isEmpty !== hadNoSites) this.#markServices();
    for (const item of changed) {
      if (item.kind === "member") this.#setMember(item.id, item);
      else if (item.kind === "endpoint") this.#setService(item.id, item);
      else if (item.spec.ingress) this.#setIngress(item.id, item);
    }
  }

  /** Adds listeners for IPv6 to the ports that the kernel serves only for IPv4. */
  serveIpv6(): void {
    this.#servesIpv6 = true;
    this.#markServices();
  }

  setLinks(links: readonly ServiceLink[]): void {
    this.#links = links;
    this.#areLinksStale = true;
  }

  /** Call it when a task of this node has got its local ports, has started, or has ended. */
  taskChanged(taskId: string): void {
    this.#staleMembers.add(taskId);
  }

  nodeChanged(nodeId: string): void {
    this.#staleNodes.add(nodeId);
    for (const { id } of this.index.membersOfNode.get(nodeId)) this.#staleMembers.add(id);
  }

  /** Where routes reach a task of this node, for each of their ports. */
  routedAddressesOf(taskId: string): { readonly port: number; readonly address: Address }[] {
    const member = this.index.members.get(taskId);
    const service = member && this.index.services.get(member.serviceId);
    if (member === undefined || service === undefined) return [];
    return (service.routedPorts ?? []).flatMap((port) => {
      const address = this.#addressOf(member, { protocol: "tcp", port }, ingressIdOf(service));
      return address === undefined ? [] : [{ port, address }];
    });
  }

  /** The addresses from which relays connect to the task, if it has routes. */
  relayHostsOf(taskId: string): ReadonlySet<string> {
    const service = this.index.services.get(this.index.members.get(taskId)?.serviceId ?? "");
    if (service?.routedPorts === undefined) return new Set();
    const ingressIds = new Set([ingressIdOf(service), ...this.index.ingressIds]);
    const ofNodes = [...this.index.membersOfService.get("")].flatMap(({ addresses }) => addresses);
    return new Set(
      ofNodes.flatMap(({ networkId, address }) => (ingressIds.has(networkId) ? address : [])),
    );
  }

  /** The changes since the last call. The first call returns the complete state. */
  take(): RelayStateChanges {
    if (this.#areLinksStale) this.#resolveLinks();
    this.#replan();
    const isPublished = (publishedPort: number): boolean =>
      this.index.servicesOfPort.has(portKey({ protocol: "tcp", publishedPort }));
    this.#listeners.set("routes", this.#sites.listeners(isPublished));
    for (const id of this.#staleMembers) this.#targets.set(id, this.#targetsOf(id));
    for (const id of this.#staleNodes) this.#peers.set(id, this.#peerOf(id));
    this.#staleMembers.clear();
    this.#staleNodes.clear();
    return {
      listeners: this.#listeners.take(),
      targets: this.#targets.take(),
      peers: this.#peers.take(),
      published: this.#published.take(),
      sites: this.#sites.take(),
    };
  }

  #setMember(id: string, member: NetworkMember | undefined): void {
    const { index } = this;
    const before = index.members.get(id);
    const { nodeId, serviceId } = member ?? before ?? {};
    if (nodeId === undefined || serviceId === undefined) return;
    const networkIds = [before, member].flatMap((each) => each?.relayNetworkIds ?? []);
    const hadRelayed = networkIds.map((networkId) => index.hasRelayedMember(networkId));
    index.setMember(id, member);
    this.#staleMembers.add(id);
    this.#staleNodes.add(nodeId);
    if (networkIds.length > 0) this.#staleServices.add(serviceId);
    for (const [at, networkId] of networkIds.entries()) {
      if (index.hasRelayedMember(networkId) !== hadRelayed[at]) {
        for (const other of index.servicesOfNetwork.get(networkId)) {
          this.#staleServices.add(other.id);
        }
      }
    }
    // The own addresses decide which tasks this node reaches directly.
    if (id === this.#options.nodeId && !isDeepStrictEqual(before?.addresses, member?.addresses)) {
      for (const planned of this.#plans.keys()) this.#markMembers(planned);
    }
  }

  #setService(id: string, service: NetworkService | undefined): void {
    this.index.setService(id, service);
    this.#staleServices.add(id);
    this.#areLinksStale = true;
  }

  #setIngress(id: string, network: Network | undefined): void {
    if (network === undefined && !this.index.ingressIds.delete(id)) return;
    if (network !== undefined) this.index.ingressIds.add(id);
    if (network?.ipv6Subnet === undefined) this.#ipv6IngressIds.delete(id);
    else this.#ipv6IngressIds.add(id);
    this.#markServices();
  }

  #markServices(): void {
    for (const id of this.index.services.keys()) this.#staleServices.add(id);
  }

  #markMembers(serviceId: string): void {
    for (const { id } of this.index.membersOfService.get(serviceId)) this.#staleMembers.add(id);
  }

  /**
   * Resolves each link to its service. A link to a name that no service has yet gets a pool without
   * targets.
   */
  #resolveLinks(): void {
    const linked = new Set<string>();
    const listeners = this.#links.flatMap(({ networkIds, name, port, localPort }) => {
      const serviceId = this.index.resolve(networkIds, name)?.id ?? "";
      linked.add(serviceId);
      return (["tcp", "udp"] as const).map((protocol) => ({
        id: idOf("link", { protocol, port: localPort }),
        protocol,
        host: LOOPBACK,
        port: localPort,
        pool: idOf(serviceId, { protocol, port }),
      }));
    });
    this.#listeners.set("links", listeners);
    for (const id of [...linked, ...this.#linked]) {
      if (linked.has(id) !== this.#linked.has(id)) this.#staleServices.add(id);
    }
    this.#linked = linked;
    this.#areLinksStale = false;
  }

  #replan(): void {
    const { index } = this;
    const { hasOverlay, host } = this.#options;
    const needsIpv6 = (ingressId: string): boolean =>
      this.#servesIpv6 && !this.#ipv6IngressIds.has(ingressId);
    const servesRoutes = !this.#sites.isEmpty;
    const changed: (readonly [string, ServicePlan | undefined])[] = [];
    for (const id of this.#staleServices) {
      const service = index.services.get(id);
      const isLinked = this.#linked.has(id);
      const planned =
        service &&
        planService(service, { index, hasOverlay, host, isLinked, servesRoutes, needsIpv6 });
      const plan = planned?.offered.length === 0 ? undefined : planned;
      if (!isDeepStrictEqual(plan, this.#plans.get(id))) changed.push([id, plan]);
    }
    this.#staleServices.clear();
    // First all removals, because a port may have moved from one service to another.
    for (const [id] of changed) this.#published.set(id, []);
    for (const [id, plan] of changed) {
      if (plan === undefined) this.#plans.delete(id);
      else this.#plans.set(id, plan);
      this.#published.set(id, plan?.listeners ?? []);
      this.#markMembers(id);
    }
  }

  #targetsOf(memberId: string): readonly Target[] {
    const member = this.index.members.get(memberId);
    const plan = member && this.#plans.get(member.serviceId);
    if (member === undefined || plan === undefined) return [];
    const { nodeId, lost, localTaskOf } = this.#options;
    const isOwn = member.nodeId === nodeId;
    const { hasEnded = false, pid } = (isOwn ? localTaskOf?.(memberId) : undefined) ?? {};
    // Another program may have its port by now.
    if (hasEnded) return [];
    return (isOwn ? plan.offered : plan.used).flatMap((port): Target[] => {
      const address = this.#addressOf(member, port, plan.ingressId);
      if (!listensOn(member, port) || (isOwn && address === undefined)) return [];
      const target = {
        id: idOf(member.id, port),
        protocol: port.protocol,
        pool: idOf(member.serviceId, port),
        ready: member.ready && !lost.has(member.nodeId),
        ...(pid !== undefined && { pid }),
      };
      return [address === undefined ? { ...target, peer: member.nodeId } : { ...target, address }];
    });
  }

  /**
   * The address at which this relay reaches a task. `undefined` if only the relay on the task's
   * node can.
   */
  #addressOf(member: NetworkMember, { port }: TargetPort, ingressId = ""): Address | undefined {
    const { nodeId, hasOverlay, localPortOf } = this.#options;
    if (member.relayNetworkIds !== undefined) {
      const localPort = member.nodeId === nodeId ? localPortOf(member.id, port) : undefined;
      return localPort === undefined ? undefined : { host: LOOPBACK, port: localPort };
    }
    const own = (hasOverlay ? this.index.members.get(nodeId)?.addresses : undefined) ?? [];
    const shared = member.addresses.filter((each) =>
      own.some(({ networkId }) => networkId === each.networkId),
    );
    // Published ports use the ingress network, which may be encrypted when the others are not.
    const isIngress = (id: string): boolean => id === ingressId || this.index.ingressIds.has(id);
    const best = shared.find(({ networkId }) => isIngress(networkId)) ?? shared[0];
    return best && { host: best.address, port };
  }

  #peerOf(nodeId: string): readonly Peer[] {
    // All members of a node have the same host and port.
    const [member] = this.index.membersOfNode.get(nodeId);
    if (member === undefined || nodeId === this.#options.nodeId) return [];
    const { host, relayPort: port } = member;
    const address = port === undefined ? undefined : { host, port };
    return [{ id: nodeId, address, lost: this.#options.lost.has(nodeId) }];
  }
}

/**
 * Whether a task listens on a port. A task without addresses has only the ports that its service
 * had when it started.
 */
function listensOn(
  { relayNetworkIds, targetPorts = [] }: NetworkMember,
  wanted: TargetPort,
): boolean {
  return (
    relayNetworkIds === undefined ||
    targetPorts.some(({ protocol, port }) => protocol === wanted.protocol && port === wanted.port)
  );
}
