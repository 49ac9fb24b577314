import type { Network, NetworkAddress, Node, View } from "@waggle/swarm-state";
import { holdsAddresses } from "@waggle/swarm-state/internal";
import { ingressNetworks } from "../rules/endpoints/ingress.ts";
import { AddressAllocator } from "./address-allocator.ts";
import { canJoin } from "./network-needs.ts";
import { createPlanBuilder, type PlanBuilder } from "./plan-builder.ts";
import type { ChangedIds, Planner } from "./planner.ts";
import { hasOverlay, isInNetwork } from "./task-networks.ts";

/** Delay before a node gets another chance for an address in a network that was full. */
const NODE_ADDRESS_RETRY_MS = 10_000;

/**
 * Assigns addresses to nodes in the networks that they need: those of their tasks and attachments,
 * and the ingress networks while a service has a route or a published port. Frees addresses that
 * are no longer needed.
 *
 * The scheduler assigns the addresses of tasks, together with the first address of their node in a
 * network.
 */
export function createNodeAddressPlanner(): Planner {
  const name = "node-addresses";
  /**
   * The used ingress networks at the last call. While they stay the same, only changed nodes can
   * join or leave them.
   */
  let last: readonly Network[] = [];
  const affectedNodes = (view: View, changed: ChangedIds, ingress: readonly Network[]): Node[] => {
    const ids = changedNodeIds(view, changed);
    // After a first batch, all nodes follow anyway.
    if (changed.portion?.isFirst !== true) {
      for (const { id } of nodesToReconnect(view, last, ingress)) ids.add(id);
    }
    return [...ids].flatMap((id) => view.get("node", id) ?? []);
  };
  return {
    name,
    portionsOf: ["node"],
    plan(view, nowMs, changed) {
      const out = createPlanBuilder(name, nowMs);
      const allocator = new AddressAllocator(view, nowMs);
      const ingress = usedIngressNetworks(view);
      const nodes = changed ? affectedNodes(view, changed, ingress) : view.list("node");
      last = ingress;
      for (const node of nodes) {
        const networkIds = networksNeededBy(view, node, ingress);
        updateAddresses(out, allocator, { node, networkIds });
      }
      return out.build();
    },
  };
}

/** The ingress networks that nodes must be in. None if no service uses any of them. */
function usedIngressNetworks(view: View): readonly Network[] {
  const networks = ingressNetworks(view);
  const hasService = ({ id }: Network): boolean => view.countBy("service", "network", id) > 0;
  if (!networks.some(hasService)) return [];
  return networks.filter(
    (network) => network.isRetired !== true || hasService(network) || hasTask(view, network),
  );
}

function hasTask(view: View, { id }: Network): boolean {
  for (const task of view.listBy("task", "network", id)) if (holdsAddresses(task)) return true;
  return false;
}

/** Ids of the nodes that changed, and of those where a task with addresses ended. */
function changedNodeIds(view: View, changed: ChangedIds): Set<string> {
  const ids = new Set(changed.nodes);
  for (const id of changed.tasks) {
    const task = view.get("task", id);
    if (task?.addresses !== undefined && !holdsAddresses(task)) ids.add(task.nodeId);
  }
  return ids;
}

/** The nodes that have to join or leave an ingress network, because the used ones have changed. */
function* nodesToReconnect(
  view: View,
  before: readonly Network[],
  now: readonly Network[],
): Generator<Node> {
  for (const { id } of before) {
    if (!now.some((each) => each.id === id)) yield* view.listBy("node", "network", id);
  }
  for (const network of now) {
    if (before.some(({ id }) => id === network.id)) continue;
    for (const node of view.list("node")) if (mustJoinIngress(node, network)) yield node;
  }
}

/** Whether the node lacks an address that it needs in this ingress network. */
export function mustJoinIngress(node: Node, network: Network): boolean {
  return !isInNetwork(node, network.id) && belongsToIngress(node, network);
}

/** Whether the node needs an ingress address. A node that is temporarily down keeps its address. */
function belongsToIngress(node: Node, network: Network): boolean {
  if (!hasOverlay(node) || !canJoin(node.description, network)) return false;
  return isInNetwork(node, network.id) || node.status.state === "ready";
}

function networksNeededBy(
  view: View,
  node: Node,
  ingress: readonly Network[],
): ReadonlySet<string> {
  const ids = new Set(node.attachments?.map(({ networkId }) => networkId));
  for (const network of ingress) if (belongsToIngress(node, network)) ids.add(network.id);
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
