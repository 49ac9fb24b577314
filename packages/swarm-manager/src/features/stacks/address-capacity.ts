// Whether the networks of a stack have an address for each of its services, tasks and nodes.

import type {
  Network,
  NetworkSpec,
  RevisionSpec,
  ServiceSpec,
  Transaction,
  View,
} from "@waggle/swarm-state";
import { holdsAddresses } from "@waggle/swarm-state/internal";
import { capacityOf } from "../../addressing/choose-address.ts";
import { writeNewNetwork } from "../../control/methods/network.ts";
import { precondition } from "../../errors.ts";
import { usesIngress } from "../../rules/endpoints/allocate.ts";
import { findIngress, GROW_INGRESS } from "../../rules/endpoints/ingress.ts";

/**
 * A new network has this many times the addresses that its stack needs: an update can double the
 * tasks, and stacks grow.
 */
const ADDRESS_HEADROOM_FACTOR = 3;

/** What services need in one network, between two updates. */
interface Demand {
  readonly serviceNames: ReadonlySet<string>;
  /** Virtual IPs and tasks. */
  readonly addresses: number;
  readonly nodes: number;
}

/**
 * Creates a network with enough addresses for the revision, for its updates, and for more services.
 * @throws like `writeNewNetwork`
 */
export function writeNetworkFor(
  tx: Transaction,
  id: string,
  spec: NetworkSpec,
  content: RevisionSpec,
): void {
  const { addresses, nodes } = demandOf(tx, content, spec);
  writeNewNetwork(tx, id, spec, (addresses + nodes) * ADDRESS_HEADROOM_FACTOR);
}

/** The existing networks that the services of the revision use. */
export function networksUsedBy(view: View, { services }: RevisionSpec): Network[] {
  const names = new Set(services.flatMap(({ networks }) => networks.map(({ name }) => name)));
  const ingress = services.some(({ spec }) => usesIngress(spec)) ? findIngress(view) : undefined;
  return [...[...names].map((name) => view.byName("network", name)), ingress].filter(
    (network) => network !== undefined,
  );
}

/**
 * Checks that the network has enough free addresses. A revision that needs no more addresses than
 * its services have is never refused.
 * @throws ControlError `failed-precondition` if tasks would wait for an address.
 */
export function requireFreeAddresses(view: View, network: Network, content: RevisionSpec): void {
  const { id, spec, subnet } = network;
  const demand = demandOf(view, content, spec);
  const holders = [
    ...[...view.listBy("service", "network", id)]
      .filter(({ endpoint }) => endpoint?.virtualAddresses.some((each) => each.networkId === id))
      .map((service) => service.spec.name),
    ...[...view.listBy("task", "network", id)]
      .filter(holdsAddresses)
      .map((task) => task.service.name),
  ];
  const own = holders.filter((name) => demand.serviceNames.has(name)).length;
  const nodes = Math.max(demand.nodes, view.countBy("node", "network", id));
  // An update needs a free address, since the next task gets one before the old task ends.
  const needed = holders.length - own + demand.addresses + nodes + 1;
  const capacity = capacityOf(network);
  if (needed <= capacity || demand.addresses <= own) return;
  throw precondition(
    `network ${spec.name} (${subnet}) has ${capacity} addresses, but its services, tasks and nodes would need ${needed}. Nothing was changed. ${adviceFor(spec, content)}`,
  );
}

function adviceFor({ name, ingress, addressing }: NetworkSpec, { networks }: RevisionSpec): string {
  if (ingress) return GROW_INGRESS;
  if (!networks.some((own) => own.name === name)) return "Use a network with a larger subnet.";
  return addressing === undefined
    ? "Give the network a new `name`: its services then move to a new network of the right size, if the swarm's address pool has enough free addresses."
    : "Give the network a larger subnet. If it exists already, it needs a new `name`, and a subnet that does not overlap the current one.";
}

function demandOf(view: View, { services }: RevisionSpec, network: NetworkSpec): Demand {
  const specs = services
    .filter(({ spec, networks }) =>
      network.ingress ? usesIngress(spec) : networks.some(({ name }) => name === network.name),
    )
    .map(({ spec }) => spec);
  const allNodes = view.countBy("node", "mode", "overlay");
  let addresses = 0;
  let spread = 0;
  for (const spec of specs) {
    // Constraints may leave a single node.
    const isUnconstrained = spec.task.placement.constraints.length === 0;
    const tasks = concurrentTasks(spec, isUnconstrained ? allNodes : 1);
    addresses += tasks + (spec.endpoint?.mode === "dnsrr" ? 0 : 1);
    spread = isUnconstrained ? spread + tasks : Math.max(spread, 1);
  }
  const nodes = network.ingress ? allNodes : Math.min(allNodes, spread);
  return { serviceNames: new Set(specs.map(({ name }) => name)), addresses, nodes };
}

function concurrentTasks({ mode }: ServiceSpec, nodes: number): number {
  if (mode.type === "replicated") return mode.replicas;
  return mode.type === "replicated-job"
    ? Math.min(mode.maxConcurrent, mode.totalCompletions)
    : nodes;
}
