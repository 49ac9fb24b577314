import type { NetworkAddress } from "./network-address.ts";
import type { Task } from "./task.ts";

/**
 * Service label that preserves client IP addresses on the service's published ports. Its value is
 * `keep`. Nodes that support it list it in their `features`.
 */
export const CLIENT_ADDRESS_LABEL = "waggle.client-address";

/** The id of the ingress network, if the task gets connections there with the client's address. */
export function directNetworkOf(task: Task): string | undefined {
  if (task.service.labels[CLIENT_ADDRESS_LABEL] !== "keep") return undefined;
  return ingressAddressOf(task)?.networkId;
}

/** The task's address in the ingress network, which is the only one that its spec does not list. */
export function ingressAddressOf({
  spec,
  addresses,
}: Pick<Task, "spec" | "addresses">): NetworkAddress | undefined {
  const isNamed = (id: string): boolean =>
    spec.networks?.some(({ networkId }) => networkId === id) === true;
  return addresses?.find(({ networkId }) => !isNamed(networkId));
}
