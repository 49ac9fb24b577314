import { type NetworkMember, type NetworkService, portKey } from "@waggle/swarm-state";
import { Multimap } from "../../base/multimap.ts";

/** The members and services of this node's networks, with the look-ups that the relay needs. */
export class NetworkIndex {
  readonly members = new Map<string, NetworkMember>();
  readonly services = new Map<string, NetworkService>();
  readonly membersOfService = new Multimap<NetworkMember>();
  readonly membersOfNode = new Multimap<NetworkMember>();
  readonly servicesOfNetwork = new Multimap<NetworkService>();
  /** By `portKey`. */
  readonly servicesOfPort = new Multimap<NetworkService>();
  /** Ids of the ingress network and of the retired ones. */
  readonly ingressIds = new Set<string>();
  /** Members without addresses, by network id, and by network id and service id. */
  readonly #relayed = new Multimap<NetworkMember>();
  /** By network id and name in lower case. */
  readonly #named = new Multimap<NetworkService>();

  /** `undefined` removes the member. */
  setMember(id: string, member: NetworkMember | undefined): void {
    const before = this.members.get(id);
    if (before !== undefined) this.#indexMember(before, false);
    if (member === undefined) this.members.delete(id);
    else this.#indexMember(member, true);
  }

  /** `undefined` removes the service. */
  setService(id: string, service: NetworkService | undefined): void {
    const before = this.services.get(id);
    if (before !== undefined) this.#indexService(before, false);
    if (service === undefined) this.services.delete(id);
    else this.#indexService(service, true);
  }

  /** Whether a task or node is in the network without an address. */
  hasRelayedMember(networkId: string): boolean {
    return this.#relayed.has(networkId);
  }

  /** Whether a task of the service is in the network without an address. */
  hasRelayedTask(networkId: string, serviceId: string): boolean {
    return this.#relayed.has(`${networkId}/${serviceId}`);
  }

  /**
   * The service with this name in the first of the networks that has one. Of several, the one with
   * the lowest id.
   */
  resolve(networkIds: readonly string[], name: string): NetworkService | undefined {
    for (const networkId of networkIds) {
      const [first] = [...this.#named.get(`${networkId}/${name}`)].sort((a, b) =>
        a.id < b.id ? -1 : 1,
      );
      if (first !== undefined) return first;
    }
    return undefined;
  }

  /** All services of the networks, by each of their names in lower case. */
  servicesByName(networkIds: readonly string[]): ReadonlyMap<string, NetworkService> {
    const found = new Map<string, NetworkService>();
    for (const id of networkIds) {
      for (const { networks } of this.servicesOfNetwork.get(id)) {
        for (const name of networks.find(({ networkId }) => networkId === id)?.names ?? []) {
          const service = this.resolve(networkIds, name.toLowerCase());
          if (service !== undefined) found.set(name.toLowerCase(), service);
        }
      }
    }
    return found;
  }

  #indexMember(member: NetworkMember, isIn: boolean): void {
    if (isIn) this.members.set(member.id, member);
    this.membersOfService.set(member.serviceId, member, isIn);
    this.membersOfNode.set(member.nodeId, member, isIn);
    for (const networkId of member.relayNetworkIds ?? []) {
      this.#relayed.set(networkId, member, isIn);
      this.#relayed.set(`${networkId}/${member.serviceId}`, member, isIn);
    }
  }

  #indexService(service: NetworkService, isIn: boolean): void {
    if (isIn) this.services.set(service.id, service);
    for (const port of service.ports) this.servicesOfPort.set(portKey(port), service, isIn);
    for (const { networkId, names } of service.networks) {
      this.servicesOfNetwork.set(networkId, service, isIn);
      for (const name of names) {
        this.#named.set(`${networkId}/${name.toLowerCase()}`, service, isIn);
      }
    }
  }
}
