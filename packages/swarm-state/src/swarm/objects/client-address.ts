import type { Task } from "./task.ts";

/**
 * Service label that preserves client IP addresses on the service's published ports. Its value is
 * `keep`. Nodes that support it list it in their `features`.
 */
export const CLIENT_ADDRESS_LABEL = "waggle.client-address";

/** The id of the ingress network, if the task gets connections there with the client's address. */
export function directNetworkOf({ service, spec, addresses }: Task): string | undefined {
  if (service.labels[CLIENT_ADDRESS_LABEL] !== "keep") return undefined;
  // The ingress network is the only one of the task's networks that its spec does not list.
  const isNamed = (id: string): boolean =>
    spec.networks?.some(({ networkId }) => networkId === id) === true;
  return addresses?.find(({ networkId }) => !isNamed(networkId))?.networkId;
}
