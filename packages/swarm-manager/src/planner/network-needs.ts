import type { Network, NetworkSpec, NodeDescription } from "@waggle/swarm-state";
import { offersOverlay } from "@waggle/swarm-state/internal";

const IPV4_ADDRESS: Capability = {
  isOffered: ({ networks = [] }) => !networks.includes("overlay-over-ipv6"),
  name: "IPv4 address, which the other nodes use for the service's networks: advertise one",
};

const IPV6_ADDRESS: Capability = {
  isOffered: ({ networks = [] }) => !networks.includes("overlay"),
  name: "IPv6 address, which the other nodes use for the service's networks: advertise one",
};

/** Whether the swarm's setting has encrypted the network, and not an option of its user. */
export function isEncryptedBySwarm({ encrypted, driver }: NetworkSpec): boolean {
  return encrypted === true && !("encrypted" in driver.options);
}

/** Whether the network is encrypted, or is being encrypted. */
export function usesWireGuard(network: Network | undefined): boolean {
  return network?.spec.encrypted === true || network?.encryptionStage !== undefined;
}

/** What a node needs for this network, besides support for networks in general. */
export function networkNeeds(network: Network): Capability[] {
  const { spec, ipv6Subnet, overIpv6 = false } = network;
  const needs = [overIpv6 ? IPV6_ADDRESS : IPV4_ADDRESS];
  if (usesWireGuard(network)) {
    const isBySwarm = !("encrypted" in spec.driver.options);
    needs.push({
      // The tunnels of a node that has only a relay use TLS, which meets the swarm's setting.
      isOffered: (engine) =>
        engine.wireGuardKey !== undefined || (isBySwarm && !offersOverlay(engine)),
      name: `WireGuard, which the encrypted network ${spec.name} needs: install wireguard-tools (and wireguard-go, if the kernel has no WireGuard), then restart the node`,
    });
  }
  if (ipv6Subnet !== undefined) {
    needs.push({
      isOffered: ({ networks = [] }) => networks.includes("ipv6"),
      name: `IPv6, which network ${spec.name} has: run the node on a kernel with IPv6`,
    });
  }
  return needs;
}

/**
 * Whether a node with this description has all of {@link networkNeeds}. A removed network has none.
 */
export function canJoin(
  description: NodeDescription | undefined,
  network: Network | undefined,
): boolean {
  if (network === undefined) return true;
  return networkNeeds(network).every((need) => description && need.isOffered(description.engine));
}

/** A feature of the node's software that a task needs. */
export interface Capability {
  readonly isOffered: (engine: NodeDescription["engine"]) => boolean;
  /** For messages of the form `2 nodes have no NAME`. */
  readonly name: string;
}
