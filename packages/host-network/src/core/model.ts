import { MEMBERS_MAX, NETWORKS_MAX, SERVICES_MAX } from "../limits.ts";
import type {
  Changes,
  Member,
  NetworkChange,
  NetworkService,
  NetworkState,
  OverlayNetwork,
} from "../types.ts";
import { checkMember, checkNetwork, checkService, invalid } from "./check-values.ts";
import { type Claim, ClaimOwners, type Owner } from "./claims.ts";
import { checkClaims, claimsOfMember, claimsOfNetwork, claimsOfService } from "./claims.ts";
import { checkReferences } from "./check-references.ts";
import { isEqual } from "./is-equal.ts";
import { Multimap } from "./multimap.ts";
import type { Steps } from "./steps.ts";

/**
 * Ids of everything that a change affects, directly or through references. A change of a member
 * does not affect its service.
 */
export interface AffectedIds {
  readonly networks: Set<string>;
  readonly members: Set<string>;
  readonly services: Set<string>;
}

export function nothingAffected(): AffectedIds {
  return { networks: new Set(), members: new Set(), services: new Set() };
}

/** The desired state with its indexes. Changes are applied completely or not at all. */
export class NetworkModel {
  readonly networks: Map<string, OverlayNetwork> = new Map<string, OverlayNetwork>();
  readonly members: Map<string, Member> = new Map<string, Member>();
  readonly services: Map<string, NetworkService> = new Map<string, NetworkService>();
  /** Users of unique values; see `claims.ts`. */
  readonly claims: ClaimOwners = new ClaimOwners();
  readonly membersByNetwork: Multimap = new Multimap();
  readonly servicesByNetwork: Multimap = new Multimap();
  readonly membersByService: Multimap = new Multimap();
  readonly membersByHost: Multimap = new Multimap();
  readonly membersByGroup: Multimap = new Multimap();
  /** Services by {@link nameKey}. */
  readonly servicesByName: Multimap = new Multimap();

  /** Members of all networks by their names in lower case. */
  readonly #membersByName = new Multimap();
  readonly #mustBeSupported: (network: OverlayNetwork) => void;

  constructor(mustBeSupported: (network: OverlayNetwork) => void = () => undefined) {
    this.#mustBeSupported = mustBeSupported;
  }

  /**
   * @throws HostNetworkError `invalid-argument` or `unsupported` if `apply` would refuse the
   *   change.
   */
  *check(change: NetworkChange): Steps<void> {
    const { networks = {}, members = {}, services = {} } = change;
    yield* checkEach(networks.put, this.#mustBeSupported);
    yield* checkEach(networks.put, checkNetwork);
    yield* checkEach(members.put, checkMember);
    yield* checkEach(services.put, checkService);
    checkSize("networks", sizeAfter(this.networks, networks), NETWORKS_MAX);
    checkSize("members", sizeAfter(this.members, members), MEMBERS_MAX);
    checkSize("services", sizeAfter(this.services, services), SERVICES_MAX);
    yield* checkClaims(this, change);
    yield* checkReferences(this, change);
  }

  /**
   * Applies a change, and adds what it affects to `affected`. If `check` throws, nothing was
   * changed.
   */
  *apply(change: NetworkChange, affected: AffectedIds = nothingAffected()): Steps<AffectedIds> {
    const { networks = {}, members = {}, services = {} } = change;
    yield* this.check(change);
    yield* replace(this.networks, networks, (network, isThere) =>
      this.#indexNetwork(network, isThere, affected),
    );
    yield* replace(this.members, members, (member, isThere) =>
      this.#indexMember(member, isThere, affected),
    );
    yield* replace(this.services, services, (service, isThere) =>
      this.#indexService(service, isThere, affected),
    );
    return affected;
  }

  /** The change that turns this state into another one. */
  *changeTo(state: NetworkState): Steps<NetworkChange> {
    return {
      networks: yield* difference(this.networks, state.networks),
      members: yield* difference(this.members, state.members),
      services: yield* difference(this.services, state.services),
    };
  }

  /** The ids of the members that have a DNS name in a network. */
  membersNamed(networkId: string, name: string): Set<string> {
    const inNetwork = this.membersByNetwork.get(networkId);
    const named = [...this.#membersByName.get(name.toLowerCase())];
    return new Set(named.filter((id) => inNetwork.has(id)));
  }

  #indexNetwork(network: OverlayNetwork, isThere: boolean, affected: AffectedIds): void {
    this.#claim(claimsOfNetwork(network), { kind: "network", id: network.id }, isThere);
    affected.networks.add(network.id);
    for (const id of this.membersByNetwork.get(network.id)) affected.members.add(id);
    for (const id of this.servicesByNetwork.get(network.id)) affected.services.add(id);
  }

  #indexMember(member: Member, isThere: boolean, affected: AffectedIds): void {
    const { id, host, addresses, names, serviceId } = member;
    const update = isThere ? "add" : "delete";
    this.#claim(claimsOfMember(member), { kind: "member", id }, isThere);
    for (const { networkId } of addresses) this.membersByNetwork[update](networkId, id);
    for (const name of names) this.#membersByName[update](name.toLowerCase(), id);
    if (host !== undefined) this.membersByHost[update](host, id);
    if (member.groupId !== undefined) this.membersByGroup[update](member.groupId, id);
    if (serviceId !== undefined) this.membersByService[update](serviceId, id);
    affected.members.add(id);
  }

  #indexService(service: NetworkService, isThere: boolean, affected: AffectedIds): void {
    const { id, addresses, ports } = service;
    const update = isThere ? "add" : "delete";
    this.#claim(claimsOfService(service), { kind: "service", id }, isThere);
    for (const { networkId } of [...addresses, ...ports]) {
      this.servicesByNetwork[update](networkId, id);
    }
    for (const { networkId, names } of addresses) {
      for (const name of names) this.servicesByName[update](nameKey(networkId, name), id);
    }
    affected.services.add(id);
    if (service.siblingGroup === undefined && service.exemptFromIsolation !== true) return;
    for (const memberId of this.membersByService.get(id)) affected.members.add(memberId);
  }

  #claim(claims: readonly Claim[], owner: Owner, isThere: boolean): void {
    for (const claim of claims) {
      const holder = this.claims.get(claim);
      if (isThere) this.claims.set(claim, owner);
      // The same change may already have given it to another object.
      else if (holder?.kind === owner.kind && holder.id === owner.id) this.claims.delete(claim);
    }
  }
}

/** The index key of a DNS name in a network. Names are case-insensitive. */
export function nameKey(networkId: string, name: string): string {
  return `${networkId} ${name.toLowerCase()}`;
}

interface Item {
  readonly id: string;
}

function* checkEach<T>(items: readonly T[] = [], check: (item: T) => void): Steps<void> {
  for (const item of items) {
    check(item);
    yield;
  }
}

/** Replaces items without removing them in between, since DNS queries can arrive at any time. */
function* replace<T extends Item>(
  items: Map<string, T>,
  { put = [], remove = [] }: Changes<T>,
  index: (item: T, isThere: boolean) => void,
): Steps<void> {
  // If a change contains an item twice, the last version counts.
  // Items are copied, because the caller may change and pass them again.
  const last = new Map(put.map((item) => [item.id, { ...item }]));
  for (const id of new Set([...remove, ...last.keys()])) {
    const [before, after] = [items.get(id), last.get(id)];
    if (before !== undefined) index(before, false);
    if (after === undefined) items.delete(id);
    else items.set(id, after);
    if (after !== undefined) index(after, true);
    yield;
  }
}

function* difference<T extends Item>(
  items: ReadonlyMap<string, T>,
  wanted: readonly T[],
): Steps<Changes<T>> {
  const put: T[] = [];
  for (const item of wanted) {
    if (!isEqual(item, items.get(item.id))) put.push(item);
    yield;
  }
  const ids = new Set(wanted.map(({ id }) => id));
  return { put, remove: [...items.keys()].filter((id) => !ids.has(id)) };
}

function sizeAfter<T extends Item>(
  items: ReadonlyMap<string, T>,
  { put = [], remove = [] }: Changes<T>,
): number {
  const added = new Set(put.map(({ id }) => id).filter((id) => !items.has(id)));
  const putIds = new Set(put.map(({ id }) => id));
  const removed = new Set(remove.filter((id) => items.has(id) && !putIds.has(id)));
  return items.size + added.size - removed.size;
}

function checkSize(what: string, size: number, max: number): void {
  if (size > max) throw invalid(`a host can have at most ${max} ${what}, not ${size}`);
}
