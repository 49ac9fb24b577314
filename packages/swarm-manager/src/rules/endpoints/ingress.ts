// The ingress network, the retired ones that it has replaced, and how full they are.
import type { Network, View } from "@waggle/swarm-state";
import { holdsAddresses } from "@waggle/swarm-state/internal";
import { capacityOf } from "../../addressing/choose-address.ts";

/** Users get a warning when at least this fraction of the ingress network's addresses is in use. */
const INGRESS_WARNING_SHARE = 0.8;

/** Advice for an ingress network that is full, or nearly so. */
export const GROW_INGRESS =
  "An administrator can enlarge it without restarting a task: `swarm-node network grow-ingress`.";

/** The ingress network and the retired ones. */
export function ingressNetworks(view: View): Network[] {
  return [...view.listBy("network", "mode", "ingress")];
}

/** The ingress network in which new services get their addresses. */
export function findIngress(view: View): Network | undefined {
  return ingressNetworks(view).find(({ isRetired }) => isRetired !== true);
}

/** Whether services, nodes and tasks hold at least this share of the network's addresses. */
export function isFilledTo(view: View, network: Network, share: number): boolean {
  const { id } = network;
  const others = view.countBy("service", "network", id) + view.countBy("node", "network", id);
  const tasksMin = capacityOf(network) * share - others;
  // The index has ended tasks too. Its count spares reading the tasks of most networks.
  if (view.countBy("task", "network", id) < tasksMin) return false;
  return [...view.listBy("task", "network", id)].filter(holdsAddresses).length >= tasksMin;
}

/** Says that the ingress network is nearly full. Undefined if it is not. */
export function ingressShortage(view: View): string | undefined {
  const network = findIngress(view);
  if (network === undefined || !isFilledTo(view, network, INGRESS_WARNING_SHARE)) return undefined;
  const used = `at least ${INGRESS_WARNING_SHARE * 100}% of its ${capacityOf(network)} addresses`;
  return `The ingress network (${network.subnet}) uses ${used}. When it is full, services with routes or published ports cannot be added, scaled up or updated.`;
}
