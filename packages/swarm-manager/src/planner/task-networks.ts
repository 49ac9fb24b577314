import type { Node, Service, TaskSpec } from "@waggle/swarm-state";
import { offersOverlay } from "@waggle/swarm-state/internal";

/**
 * Ids of a task's networks: those of its spec, and the ingress network if its service publishes
 * ports there.
 */
export function networksOf(spec: TaskSpec, service: Service | undefined): readonly string[] {
  const ids = new Set(spec.networks?.map(({ networkId }) => networkId));
  const ingressId = service && ingressIdOf(service);
  if (ingressId !== undefined) ids.add(ingressId);
  return [...ids];
}

/**
 * Returns the id of the ingress network, which is the only one where a service has an address
 * although its spec does not name the network.
 */
function ingressIdOf({ spec, endpoint }: Service): string | undefined {
  return endpoint?.virtualAddresses.find(({ networkId }) => !namesNetwork(spec.task, networkId))
    ?.networkId;
}

/** Whether the spec lists the network. No spec lists an ingress network. */
export function namesNetwork({ networks = [] }: TaskSpec, id: string): boolean {
  return networks.some(({ networkId }) => networkId === id);
}

/** Whether the node supports overlay networks. */
export function hasOverlay({ description }: Node): boolean {
  return description !== undefined && offersOverlay(description.engine);
}

export function isInNetwork(
  { addresses = [] }: Pick<Node, "addresses">,
  networkId: string,
): boolean {
  return addresses.some((address) => address.networkId === networkId);
}
