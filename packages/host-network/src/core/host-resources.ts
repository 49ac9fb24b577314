import type { Member, NetworkService, OverlayNetwork } from "../types.ts";
import { Balancer, type TargetOrders, targetOrdersOf } from "./balancer.ts";
import type { HostConfig } from "./config.ts";
import { isolatedMemberResources } from "./derive-isolation.ts";
import { frontendsOf, type ServiceContext, serviceResources } from "./derive-services.ts";
import { siblingResources } from "./derive-siblings.ts";
import { isShared, memberResources, networkResources } from "./derive.ts";
import { isEqual } from "./is-equal.ts";
import { type AffectedIds, type NetworkModel, nothingAffected } from "./model.ts";
import { ResourceSet } from "./resource-set.ts";
import type { Resource } from "./resource.ts";
import { ServiceBalancers } from "./service-balancers.ts";
import type { Steps } from "./steps.ts";

/**
 * Computes the resources of this host from the desired state, and updates only what a change
 * affects.
 *
 * The resources of members and load balancers are not stored. Instead, this class keeps the state
 * of its last update, from which it derives what a change removes.
 */
export class HostResources {
  readonly resources: ResourceSet = new ResourceSet(() => this.#derivedResources());
  readonly #model: NetworkModel;
  readonly #context: ServiceContext;
  readonly #networks = new Map<string, OverlayNetwork>();
  readonly #members = new Map<string, Member>();
  readonly #services = new Map<string, NetworkService>();
  readonly #lostHosts = new Set<string>();
  readonly #balancers = new Map<string | undefined, ServiceBalancers>();
  readonly #uncommitted = new Set<ServiceBalancers>();
  /** The indexes that targets had in an earlier process, or before their service changed. */
  #preferred: TargetOrders = new Map();

  constructor(config: HostConfig, model: NetworkModel, takenAt: ServiceContext["takenAt"]) {
    this.#model = model;
    this.#context = { config, networks: this.#networks, takenAt };
  }

  /** Updates the resources that a change of the model affects. */
  *update({ networks, members, services }: AffectedIds): Steps<void> {
    const model = this.#model;
    // Most changes only turn members ready or not ready, which concerns only the balancers.
    const isContextSame = networks.size + services.size === 0;
    const changed: string[] = [];
    for (const id of members) {
      const isSame =
        isContextSame && differsOnlyInReadiness(this.#members.get(id), model.members.get(id));
      if (!isSame) changed.push(id);
      yield;
    }
    // Everything old is removed first, because an address or port can pass to another owner.
    const replaced: Balancer[] = [];
    for (const id of services) replaced.push(...(yield* this.#removeBalancers(id)));
    yield* this.#updateTargets("remove", members);
    yield* this.#updateMembers("remove", changed);
    for (const id of members) copyItem(id, model.members, this.#members);
    for (const id of services) copyItem(id, model.services, this.#services);
    for (const id of networks) {
      copyItem(id, model.networks, this.#networks);
      const network = model.networks.get(id);
      const wanted = network === undefined ? [] : networkResources(network, this.#context.config);
      this.resources.replace(`network ${id}`, wanted);
      yield;
    }
    yield* this.#updateMembers("add", changed);
    yield* this.#updateTargets("add", members);
    yield* this.#commitTargets();
    for (const id of services) yield* this.#addService(id);
    for (const { id } of replaced) this.#preferred.delete(id);
  }

  /**
   * Marks a host as lost or reachable. Members on a lost host get no new connections, and their
   * existing ones are reset.
   */
  *setLost(host: string, isLost: boolean): Steps<void> {
    const members = this.#model.membersByHost.get(host);
    yield* this.#updateTargets("remove", members);
    yield* this.#updateMembers("remove", members);
    this.noteLost(host, isLost);
    yield* this.#updateMembers("add", members);
    yield* this.#updateTargets("add", members);
    yield* this.#commitTargets();
  }

  /** Like `setLost`, for a model that has no members yet. */
  noteLost(host: string, isLost: boolean): void {
    if (isLost) this.#lostHosts.add(host);
    else this.#lostHosts.delete(host);
  }

  /** Adopts the load balancer indexes that an earlier process assigned to members. */
  adopt(found: Iterable<Resource>): void {
    this.#preferred = targetOrdersOf(found);
  }

  isReady(member: Member): boolean {
    return member.ready && !this.#isLost(member);
  }

  /** Updates a service after a change outside of the model, e.g. of its reserved ports. */
  updateService(id: string): Steps<void> {
    return this.update({ ...nothingAffected(), services: new Set([id]) });
  }

  *#updateMembers(action: "add" | "remove", ids: Iterable<string>): Steps<void> {
    const { resources } = this;
    for (const id of ids) {
      const member = this.#members.get(id);
      if (member === undefined) continue;
      for (const resource of this.#resourcesOf(member)) {
        if (isShared(resource, member)) {
          resources[action === "add" ? "retain" : "release"](resource);
        } else resources[action === "add" ? "noteAdded" : "noteRemoved"](resource);
      }
      yield;
    }
  }

  *#updateTargets(action: "add" | "remove", ids: Iterable<string>): Steps<void> {
    for (const id of ids) {
      const member = this.#members.get(id);
      const balancers = this.#balancers.get(member?.serviceId);
      if (member === undefined || balancers === undefined || this.#isLost(member)) continue;
      balancers.update(action, member);
      this.#uncommitted.add(balancers);
      yield;
    }
  }

  *#commitTargets(): Steps<void> {
    for (const balancers of this.#uncommitted) yield* balancers.commit(this.#preferred);
    this.#uncommitted.clear();
  }

  *#removeBalancers(serviceId: string): Steps<readonly Balancer[]> {
    const { balancers = [] } = this.#balancers.get(serviceId) ?? {};
    for (const balancer of balancers) {
      this.#preferred.set(balancer.id, balancer.targets);
      for (const resource of balancer) {
        this.resources.noteRemoved(resource);
        yield;
      }
    }
    this.#balancers.delete(serviceId);
    return balancers;
  }

  *#addService(id: string): Steps<void> {
    const service = this.#services.get(id);
    const frontends = service === undefined ? [] : frontendsOf(service, this.#context);
    this.resources.replace(`service ${id}`, [
      ...frontends.flatMap(({ resources }) => resources),
      ...(service === undefined ? [] : serviceResources(service, this.#context)),
    ]);
    yield;
    if (frontends.length === 0) return;
    const balancers = new ServiceBalancers(
      frontends.map(({ balancer }) => new Balancer(balancer, this.resources)),
    );
    this.#balancers.set(id, balancers);
    yield* this.#updateTargets("add", this.#model.membersByService.get(id));
    yield* this.#commitTargets();
  }

  *#derivedResources(): Generator<Resource> {
    for (const member of this.#members.values()) {
      yield* this.#resourcesOf(member).filter((resource) => !isShared(resource, member));
    }
    for (const { balancers } of this.#balancers.values()) {
      for (const balancer of balancers) yield* balancer;
    }
  }

  #resourcesOf(member: Member): Resource[] {
    const { config } = this.#context;
    const own = memberResources(member, this.#networks, { config, isLost: this.#isLost(member) });
    const service = this.#services.get(member.serviceId ?? "");
    if (service !== undefined) own.push(...siblingResources(member, service, this.#networks));
    own.push(...isolatedMemberResources(member, service, this.#context));
    return own;
  }

  #isLost({ host }: Member): boolean {
    return host !== undefined && this.#lostHosts.has(host);
  }
}

/** Whether two versions of a member differ at most in whether they get connections. */
function differsOnlyInReadiness(before: Member | undefined, after: Member | undefined): boolean {
  if (before === undefined || after === undefined) return false;
  const same = { ready: false, standby: false };
  return isEqual({ ...before, ...same }, { ...after, ...same });
}

function copyItem<T>(id: string, from: ReadonlyMap<string, T>, to: Map<string, T>): void {
  const item = from.get(id);
  if (item === undefined) to.delete(id);
  else to.set(id, item);
}
