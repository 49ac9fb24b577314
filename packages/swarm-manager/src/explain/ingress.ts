import type { Network, Service, View } from "@waggle/swarm-state";
import { holdsAddresses } from "@waggle/swarm-state/internal";
import { usesIngress } from "../rules/endpoints/allocate.ts";
import {
  GROW_INGRESS,
  ingressNetworks,
  ingressShortage,
  isFilledTo,
} from "../rules/endpoints/ingress.ts";
import { problem } from "./context.ts";
import type { Finding } from "./explanation.ts";

/** Reports an ingress network that is nearly full, and retired ones that no node can join. */
export function ingressFindings(view: View): Finding[] {
  const shortage = ingressShortage(view);
  const retired = ingressNetworks(view)
    .filter((network) => network.isRetired === true && isFilledTo(view, network, 1))
    .flatMap((network) => retiredFindings(view, network));
  if (shortage === undefined) return retired;
  return [problem("ingress-full", shortage, { advice: [GROW_INGRESS] }), ...retired];
}

/** {@link ingressFindings}, if one of the services has a route or a published port. */
export function explainIngress(view: View, services: readonly Service[]): Finding[] {
  return services.some(({ spec }) => usesIngress(spec)) ? ingressFindings(view) : [];
}

function retiredFindings(view: View, { id, subnet }: Network): Finding[] {
  // Services free their addresses when they move, seconds after the retirement.
  if (view.countBy("service", "network", id) > 0) return [];
  const task = [...view.listBy("task", "network", id)].find(holdsAddresses);
  if (task === undefined) return [];
  const text = `The retired ingress network (${subnet}) is full, so the routes and published ports of new nodes cannot reach its tasks.`;
  const advice = [
    `Replace those tasks, for example with \`swarm-node service update --force ${task.service.name}\`.`,
  ];
  return [problem("ingress-full", text, { advice })];
}
