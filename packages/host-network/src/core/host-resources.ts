import type { Member } from "../types.ts";
import type { HostConfig } from "./config.ts";
import { siblingResources } from "./derive-siblings.ts";
import { memberResources, networkResources, serviceResources } from "./derive.ts";
import { addressesIn, publishedAddresses, servingMembers } from "./directory.ts";
import type { AffectedIds, NetworkModel } from "./model.ts";
import { ResourceSet } from "./resource-set.ts";
import type { Resource, ServiceContext } from "./resource.ts";
import type { Steps } from "./steps.ts";

/**
 * Computes the resources of this host from the desired state, and updates only what a change
 * affects.
 */
export class HostResources {
  readonly resources: ResourceSet = new ResourceSet();
  readonly #config: HostConfig;
  readonly #model: NetworkModel;
  readonly #lostHosts = new Set<string>();
  readonly #takenAt: ServiceContext["takenAt"];
  #adopted: Arrangements = new Map();

  constructor(config: HostConfig, model: NetworkModel, takenAt: ServiceContext["takenAt"]) {
    this.#config = config;
    this.#model = model;
    this.#takenAt = takenAt;
  }

  /** Updates the resources that a change of the model affects. */
  *update({ networks, members, services }: AffectedIds): Steps<void> {
    const model = this.#model;
    for (const id of networks) {
      const network = model.networks.get(id);
      const wanted = network === undefined ? [] : networkResources(network, this.#config);
      this.resources.replace(`network ${id}`, wanted);
      yield;
    }
    for (const id of members) {
      const member = model.members.get(id);
      const wanted =
        member === undefined
          ? []
          : memberResources(member, model.networks, {
              config: this.#config,
              isLost: this.#isLost(member),
            });
      this.resources.replace(`member ${id}`, wanted);
      yield;
    }
    for (const id of services) {
      this.updateService(id);
      yield;
    }
  }

  /**
   * Marks a host as lost or reachable. Members on a lost host get no new connections, and their
   * existing ones are reset.
   */
  setLost(host: string, isLost: boolean): Steps<void> {
    this.noteLost(host, isLost);
    return this.update(this.#model.affectedByHost(host));
  }

  /** Like `setLost`, for a model that has no members yet. */
  noteLost(host: string, isLost: boolean): void {
    if (isLost) this.#lostHosts.add(host);
    else this.#lostHosts.delete(host);
  }

  /** Adopts the load balancer indexes that an earlier process assigned to members. */
  adopt(found: Iterable<Resource>): void {
    this.#adopted = arrangementsOf(found);
  }

  isReady(member: Member): boolean {
    return member.ready && !this.#isLost(member);
  }

  /** Updates a service after a change outside of the model, e.g. of its reserved ports. */
  updateService(id: string): void {
    const service = this.#model.services.get(id);
    if (service === undefined) {
      this.resources.replace(`service ${id}`, []);
      return;
    }
    const previous = arrangementsOf(this.resources.of(`service ${id}`));
    const directory = { model: this.#model, isReady: (member: Member) => this.isReady(member) };
    const serving = servingMembers(directory, id);
    const ready = serving.filter(directory.isReady);
    // Fallback members get no external traffic: none through a published port, or a virtual IP of a
    // routing-only network.
    const addressesFor = (networkId: string, balancer: string): string[] => {
      if (!balancer.startsWith("vip-")) return publishedAddresses(this.#model, networkId, ready);
      const isInner = this.#model.networks.get(networkId)?.routingOnly !== true;
      return addressesIn(networkId, isInner ? serving : ready);
    };
    const wanted = serviceResources(service, {
      config: this.#config,
      networks: this.#model.networks,
      takenAt: this.#takenAt,
      targets: (networkId, balancer) =>
        arrange(
          previous.get(balancer) ?? this.#adopted.get(balancer) ?? [],
          new Set(addressesFor(networkId, balancer)),
        ),
    });
    this.resources.replace(`service ${id}`, [...wanted, ...siblingResources(service, directory)]);
  }

  #isLost({ host }: Member): boolean {
    return host !== undefined && this.#lostHosts.has(host);
  }
}

/**
 * Assigns the numbers from 0 to the items of `wanted`, without gaps. Items keep their number if
 * possible, so that adding or removing one changes one or two numbers, however many there are.
 */
function arrange(previous: readonly string[], wanted: ReadonlySet<string>): string[] {
  const kept = previous.slice(0, wanted.size).map((item) => (wanted.has(item) ? item : undefined));
  const placed = new Set(kept);
  const rest = [...wanted].filter((item) => !placed.has(item)).values();
  return Array.from(wanted, (_, index) => kept[index] ?? rest.next().value ?? "");
}

/** The addresses of members by load balancer, ordered by their indexes in it. */
type Arrangements = ReadonlyMap<string, readonly string[]>;

/** Reads the members' load balancer indexes from existing resources. */
function arrangementsOf(resources: Iterable<Resource>): Arrangements {
  const arrangements = new Map<string, string[]>();
  for (const resource of resources) {
    if (resource.kind !== "element") continue;
    const kind = /^(vip|tcp|udp)_targets$/.exec(resource.set)?.[1];
    if (kind === undefined) continue;
    const [end, index] = resource.key.split(" . ");
    const balancer = `${kind}-${end}`;
    const members = arrangements.get(balancer) ?? [];
    members[Number(index)] = resource.value.replace(/ \. .*/, "");
    arrangements.set(balancer, members);
  }
  return arrangements;
}
