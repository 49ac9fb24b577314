// Findings about the limits of a node or a network that are nearly reached.
import type { Network, NetworkAddress, Node, Service, View } from "@waggle/swarm-state";
import { holdsAddresses, NODE_VOLUMES_MAX } from "@waggle/swarm-state/internal";
import { capacityOf } from "../addressing/choose-address.ts";
import { ATTACHMENTS_PER_NODE_MAX } from "../control/limits.ts";
import { type ExplainContext, problem, type TopicFinding } from "./context.ts";
import type { Finding } from "./explanation.ts";
import { NODE_NETWORKS_MAX, NODE_TASKS_MAX } from "./limits.ts";

/** A limited resource is reported when this share of it is in use. */
const CAPACITY_WARNING_SHARE = 0.8;

/** The usage of a limited resource. */
export interface Usage {
  /** The resource, in the plural. It is also the topic of the alert. */
  readonly unit: string;
  readonly used: number;
  readonly limit: number;
  /** What happens at the limit. */
  readonly effect: string;
  readonly advice: string;
}

/** Reports the resources that are nearly used up. `owner` is the subject of the sentence. */
export function capacityFindings(owner: string, usages: readonly Usage[]): TopicFinding[] {
  return usages
    .filter(({ used, limit }) => used > 0 && used >= limit * CAPACITY_WARNING_SHARE)
    .map(({ unit, used, limit, effect, advice }) => {
      const text = `${owner} uses ${used} of its ${limit} ${unit}. When none are left, ${effect}.`;
      return {
        topic: unit.replaceAll(" ", "-"),
        finding: problem("capacity-low", text, { advice: [advice] }),
        causeCodes: used < limit ? ["low"] : ["low", "exhausted"],
      };
    });
}

/** Reports the limits that a node has nearly reached. */
export function nodeCapacityFindings(view: View, node: Node): TopicFinding[] {
  if (node.status.state === "down") return [];
  return capacityFindings("It", [
    {
      unit: "task records",
      used: view.countBy("task", "node", node.id),
      limit: NODE_TASKS_MAX,
      effect: "it rejects new tasks",
      advice: "Add a node, or remove completed jobs. Finished tasks count too.",
    },
    {
      unit: "overlay networks",
      used: node.addresses?.length ?? 0,
      limit: NODE_NETWORKS_MAX,
      effect: "it cannot start tasks in further networks",
      advice: "Move some stacks to other nodes.",
    },
    {
      unit: "addresses for standalone containers",
      used: node.attachments?.length ?? 0,
      limit: ATTACHMENTS_PER_NODE_MAX,
      effect: "no further container can join the swarm's networks",
      advice: "Remove unused containers on that machine.",
    },
    {
      unit: "volume records",
      used: node.description?.engine.volumes?.items.length ?? 0,
      limit: NODE_VOLUMES_MAX,
      effect: "the managers no longer see all of its volumes",
      advice: "Remove unused volumes. `swarm-node volume ls --all` lists them.",
    },
  ]);
}

/** Reports a network that is nearly full. Ingress networks have findings of their own. */
export async function networkCapacityFindings(
  context: ExplainContext,
  network: Network,
): Promise<TopicFinding[]> {
  const { id, spec, subnet } = network;
  if (spec.ingress) return [];
  const limit = capacityOf(network);
  // The indexes give an upper bound, except for standalone containers.
  const members = (["task", "node", "service"] as const).reduce(
    (sum, kind) => sum + context.view.countBy(kind, "network", id),
    0,
  );
  if (!spec.attachable && members < limit * CAPACITY_WARNING_SHARE) return [];
  return capacityFindings(`The network ${spec.name} (${subnet})`, [
    {
      unit: "addresses",
      used: await countAddresses(context, id),
      limit,
      effect: "its services cannot be scaled up or updated",
      advice: "Move its services to a new network with a larger subnet, or run fewer tasks in it.",
    },
  ]);
}

/** Reports the networks of these services that are nearly full. */
export async function explainNetworkCapacity(
  context: ExplainContext,
  services: readonly Service[],
): Promise<Finding[]> {
  const attachments = services.flatMap(({ spec }) => spec.task.networks ?? []);
  const found: TopicFinding[] = [];
  for (const id of new Set(attachments.map(({ networkId }) => networkId))) {
    const network = context.view.get("network", id);
    if (network !== undefined) found.push(...(await networkCapacityFindings(context, network)));
  }
  return found.map(({ finding }) => finding);
}

async function countAddresses({ view, pause }: ExplainContext, id: string): Promise<number> {
  const count = (addresses: readonly NetworkAddress[] = []): number =>
    addresses.filter(({ networkId }) => networkId === id).length;
  let used = 0;
  for (const kind of ["task", "node", "service"] as const) {
    for (const holder of view.listBy(kind, "network", id)) {
      if (holder.kind === "service") used += count(holder.endpoint?.virtualAddresses);
      else if (holder.kind === "node") used += count(holder.addresses) + count(holder.attachments);
      else if (holdsAddresses(holder)) used += count(holder.addresses);
      await pause();
    }
  }
  return used;
}
