import { isDeepStrictEqual } from "node:util";
import type { Address, Changes, Listener, Peer, Target } from "@waggle/relay";
import { portKey } from "@waggle/swarm-state/internal";
import type { Network, NetworkService, RoutePorts, Site } from "@waggle/swarm-state";
import { LOOPBACK } from "../../base/addresses.ts";
import type { IndexedUpdate, MemberChange } from "../member-index.ts";
import { ChangeTracker } from "./change-tracker.ts";
import type { ServiceLink } from "./local-ports.ts";
import { NetworkIndex } from "./network-index.ts";
import { Peers } from "./peers.ts";
import { idOf, ingressIdOf, planService, type ServicePlan } from "./service-plan.ts";
import { type SiteChanges, Sites } from "./sites.ts";
import { Targets, type TargetsOptions } from "./targets.ts";

export interface RelayStateOptions extends TargetsOptions {
  /** The address on which published ports listen. */
  readonly host: string;
  readonly routePorts: RoutePorts;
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
  readonly #targets: Targets;
  readonly #peers: Peers;
  #links: readonly ServiceLink[] = [];
  /** Ids of the services to which links lead. */
  #linked: ReadonlySet<string> = new Set();
  readonly #staleServices = new Set<string>();
  #areLinksStale = false;
  #areRouteListenersStale = false;
  #servesIpv6 = false;
  /** Ids of the ingress networks that have IPv6. */
  readonly #ipv6IngressIds = new Set<string>();
  readonly #listeners = new ChangeTracker<Listener>();
  readonly #published = new ChangeTracker<Listener>();

  constructor(options: RelayStateOptions) {
    this.#options = options;
    this.#sites = new Sites(options);
    this.#targets = new Targets(options, this.index.tasksOfService);
    this.#peers = new Peers({ ...options, isLost: (nodeId) => this.#targets.isLost(nodeId) });
  }

  /** Call it for each update of the member index, before any other method. */
  update({ memberChanges, changed, sites = [], removed }: IndexedUpdate): void {
    for (const change of memberChanges) this.#memberChanged(change);
    this.#targets.membersChanged(memberChanges);
    const hadNoSites = this.#sites.isEmpty;
    for (const key of removed) {
      const [kind, id = ""] = key.split("/");
      if (kind === "endpoint") this.#setService(id, undefined);
      else if (kind === "site") this.#setSite(id, undefined);
      else if (kind === "network") this.#setIngress(id, undefined);
    }
    for (const site of sites) this.#setSite(site.id, site);
    if (this.#sites.isEmpty !== hadNoSites) this.#markServices();
    for (const item of changed) {
      if (item.kind === "endpoint") this.#setService(item.id, item);
      else if (item.kind === "network" && item.spec.ingress) this.#setIngress(item.id, item);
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
    this.#targets.ownTaskChanged(taskId);
  }

  /** Call it when gossip detects that a node failed or returned. */
  setLost(nodeId: string, isLost: boolean): void {
    this.#targets.setLost(nodeId, isLost);
    this.#peers.nodeChanged(nodeId);
  }

  /** Where routes reach a task of this node, for each of their ports. */
  routedAddressesOf(taskId: string): { readonly port: number; readonly address: Address }[] {
    const member = this.#options.members.get(taskId);
    const service = member && this.index.services.get(member.serviceId);
    if (member === undefined || service === undefined) return [];
    return (service.routedPorts ?? []).flatMap((port) => {
      const address = this.#targets.addressOf(member, port, ingressIdOf(service));
      return address === undefined ? [] : [{ port, address }];
    });
  }

  /** The addresses from which relays connect to the task, if it has routes. */
  relayHostsOf(taskId: string): ReadonlySet<string> {
    const { members } = this.#options;
    const service = this.index.services.get(members.get(taskId)?.serviceId ?? "");
    if (service?.routedPorts === undefined) return new Set();
    const ingressIds = new Set([ingressIdOf(service), ...this.index.ingressIds]);
    const ofNodes = [...members.nodeIds()].flatMap((id) => members.get(id)?.addresses ?? []);
    return new Set(
      ofNodes.flatMap(({ networkId, address }) => (ingressIds.has(networkId) ? address : [])),
    );
  }

  /** The changes since the last call. The first call returns the complete state. */
  take(): RelayStateChanges {
    if (this.#areLinksStale) this.#resolveLinks();
    if (this.#staleServices.size > 0) this.#replan();
    if (this.#areRouteListenersStale) this.#setRouteListeners();
    return {
      listeners: this.#listeners.take(),
      targets: this.#targets.take(),
      peers: this.#peers.take(),
      published: this.#published.take(),
      sites: this.#sites.take(),
    };
  }

  #memberChanged(change: MemberChange): void {
    const { index } = this;
    const { before, after } = change;
    const networkIds = [...(before?.relayNetworkIds ?? []), ...(after?.relayNetworkIds ?? [])];
    const serviceId = (after ?? before)?.serviceId ?? "";
    const hadMember = networkIds.map((id) => index.hasRelayedMember(id));
    const hadTask = networkIds.map((id) => index.hasRelayedTask(id, serviceId));
    index.memberChanged(change);
    this.#peers.memberChanged(change);
    // Only the first and the last member without an address change a plan.
    for (const [at, id] of networkIds.entries()) {
      if (index.hasRelayedTask(id, serviceId) !== hadTask[at]) this.#staleServices.add(serviceId);
      if (index.hasRelayedMember(id) === hadMember[at]) continue;
      for (const other of index.servicesOfNetwork.get(id)) this.#staleServices.add(other.id);
    }
  }

  #setSite(host: string, site: Site | undefined): void {
    this.#sites.set(host, site);
    this.#areRouteListenersStale = true;
  }

  #setService(id: string, service: NetworkService | undefined): void {
    this.index.setService(id, service);
    this.#staleServices.add(id);
    this.#areLinksStale = true;
    this.#areRouteListenersStale = true;
  }

  #setIngress(id: string, network: Network | undefined): void {
    if (network === undefined && !this.index.ingressIds.delete(id)) return;
    if (network !== undefined) this.index.ingressIds.add(id);
    if (network?.ipv6Subnet === undefined) this.#ipv6IngressIds.delete(id);
    else this.#ipv6IngressIds.add(id);
    this.#targets.setIngressIds(this.index.ingressIds);
    this.#markServices();
  }

  #markServices(): void {
    for (const id of this.index.services.keys()) this.#staleServices.add(id);
  }

  #setRouteListeners(): void {
    const isPublished = (publishedPort: number): boolean =>
      this.index.servicesOfPort.has(portKey({ protocol: "tcp", publishedPort }));
    this.#listeners.set("routes", this.#sites.listeners(isPublished));
    this.#areRouteListenersStale = false;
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
      if (!isDeepStrictEqual(plan, this.#targets.planOf(id))) changed.push([id, plan]);
    }
    this.#staleServices.clear();
    // First all removals, because a port may have moved from one service to another.
    for (const [id] of changed) this.#published.set(id, []);
    for (const [id, plan] of changed) {
      this.#targets.setPlan(id, plan);
      this.#published.set(id, plan?.listeners ?? []);
    }
  }
}
