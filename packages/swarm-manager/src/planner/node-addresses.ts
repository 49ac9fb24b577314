import type { Network, NetworkAddress, Node, View } from "@waggle/swarm-state";
import { holdsAddresses } from "@waggle/swarm-state/internal";
import { AddressAllocator } from "./address-allocator.ts";
import { NODE_ADDRESS_RETRY_MS } from "./limits.ts";
import { canJoin } from "./network-needs.ts";
import { createPlanBuilder, type PlanBuilder } from "./plan-builder.ts";
import type { ChangedIds, Planner } from "./planner.ts";
import { hasOverlay, isInNetwork } from "./task-networks.ts";

/**
 * Assigns addresses to nodes in the networks that they need: those of their tasks and attachments,
 * and the ingress network while a service publishes a port there. Frees addresses that are no
 * longer needed.
 *
 * The scheduler assigns the addresses of tasks, together with the first address of their node in a
 * network.
 */
export function createNodeAddressPlanner(): Planner {
  const name = "node-addresses";
  /**
   * The ingress network at the last call. While it stays the same, only changed nodes can join or
   * leave it.
   */
  let last: Ingress | undefined;
  return {
    name,
    portionsOf: ["node"],
    plan(view, nowMs, changed) {
      const out = createPlanBuilder(name, nowMs);
      const allocator = new AddressAllocator(view, nowMs);
      const ingress = findIngress(view);
      const isSame = ingress?.id === last?.id && ingress?.isUsed === last?.isUsed;
      last = ingress;
      // After a first batch, all nodes follow anyway.
      const changedIngress = isSame || changed?.portion?.isFirst === true ? undefined : ingress;
      const nodes =
        changed === undefined ? view.list("node") : affectedNodes(view, changed, changedIngress);
      for (const node of nodes) {
        const networkIds = networksNeededBy(view, node, ingress);
        updateAddresses(out, allocator, { node, networkIds });
      }
      return out.build();
    },
  };
}

interface Ingress {
  readonly id: string;
  readonly network: Network;
  /** Whether a service publishes a port through it. */
  readonly isUsed: boolean;
}

function findIngress(view: View): Ingress | undefined {
  const [network] = view.listBy("network", "mode", "ingress");
  if (network === undefined) return undefined;
  const [service] = view.listBy("service", "network", network.id);
  return { id: network.id, network, isUsed: service !== undefined };
}

/**
 * Nodes that changed, nodes where a task with addresses ended, and nodes that have to join or leave
 * the ingress network. Pass `ingress` only if it has changed.
 */
function affectedNodes(
  view: View,
  changed: ChangedIds,
  ingress: Ingress | undefined,
): readonly Node[] {
  const ids = new Set(changed.nodes);
  for (const id of changed.tasks) {
    const task = view.get("task", id);
    if (task?.addresses !== undefined && !holdsAddresses(task)) ids.add(task.nodeId);
  }
  const nodes = [...ids].map((id) => view.get("node", id)).filter((node) => node !== undefined);
  if (ingress === undefined) return nodes;
  const others = ingress.isUsed ? view.list("node") : view.listBy("node", "network", ingress.id);
  for (const node of others) {
    if (!ids.has(node.id) && isInNetwork(node, ingress.id) !== belongsToIngress(node, ingress)) {
      nodes.push(node);
    }
  }
  return nodes;
}

/** Whether the node needs an ingress address. A node that is temporarily down keeps its address. */
function belongsToIngress(node: Node, { id, network, isUsed }: Ingress): boolean {
  if (!isUsed || !hasOverlay(node) || !canJoin(node.description, network)) return false;
  return isInNetwork(node, id) || node.status.state === "ready";
}

function networksNeededBy(
  view: View,
  node: Node,
  ingress: Ingress | undefined,
): ReadonlySet<string> {
  const ids = new Set(node.attachments?.map(({ networkId }) => networkId));
  if (ingress !== undefined && belongsToIngress(node, ingress)) ids.add(ingress.id);
  // Stop early if all current addresses are needed: a node is always in the networks of its tasks.
  if ((node.addresses ?? []).every(({ networkId }) => ids.has(networkId))) return ids;
  for (const task of view.tasksOfNode(node.id)) {
    if (holdsAddresses(task)) for (const { networkId } of task.addresses ?? []) ids.add(networkId);
  }
  return ids;
}

function updateAddresses(
  out: PlanBuilder,
  allocator: AddressAllocator,
  { node, networkIds }: { readonly node: Node; readonly networkIds: ReadonlySet<string> },
): void {
  const before = node.addresses ?? [];
  const kept = before.filter(({ networkId }) => networkIds.has(networkId));
  const joined: NetworkAddress[] = [];
  for (const id of networkIds) {
    if (isInNetwork(node, id)) continue;
    const address = allocator.takeOne(id, node.id);
    if (address !== undefined) joined.push(address);
    else {
      out.addReason(node.id, allocator.explain([id]));
      out.wakeAt(out.nowMs + NODE_ADDRESS_RETRY_MS, node);
    }
  }
  if (kept.length === before.length && joined.length === 0) return;
  const addresses = [...kept, ...joined];
  out.update(node.id, { ...node, addresses: addresses.length > 0 ? addresses : undefined });
}
