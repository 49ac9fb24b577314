import type { NetworkMember, NetworkService } from "@waggle/swarm-state";
import { portKey } from "@waggle/swarm-state/internal";
import { Counts } from "../../base/counts.ts";
import { Multimap } from "../../base/multimap.ts";
import type { MemberChange } from "../member-index.ts";

/** The services of this node's networks, with the look-ups that the relay needs. */
export class NetworkIndex {
  readonly services = new Map<string, NetworkService>();
  /** The ids of each service's tasks. */
  readonly tasksOfService = new Multimap<string>();
  readonly servicesOfNetwork = new Multimap<NetworkService>();
  /** By `portKey`. */
  readonly servicesOfPort = new Multimap<NetworkService>();
  /** Ids of the ingress network and of the retired ones. */
  readonly ingressIds = new Set<string>();
  /** Members without addresses, by network id, and by network id and service id. */
  readonly #relayed = new Counts();
  /** By network id and name in lower case. */
  readonly #named = new Multimap<NetworkService>();

  memberChanged({ before, after }: MemberChange): void {
    if (before !== undefined) this.#indexMember(before, false);
    if (after !== undefined) this.#indexMember(after, true);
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
    return this.#relayed.get(networkId) > 0;
  }

  /** Whether a task of the service is in the network without an address. */
  hasRelayedTask(networkId: string, serviceId: string): boolean {
    return this.#relayed.get(`${networkId}/${serviceId}`) > 0;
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

  #indexMember({ id, serviceId, relayNetworkIds = [] }: NetworkMember, isIn: boolean): void {
    if (serviceId !== "") this.tasksOfService.set(serviceId, id, isIn);
    for (const networkId of relayNetworkIds) {
      this.#relayed.add(networkId, isIn ? 1 : -1);
      this.#relayed.add(`${networkId}/${serviceId}`, isIn ? 1 : -1);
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
