import type { FullControlApi } from "@waggle/swarm-manager";
import { toApiError } from "../errors.ts";
import { type Filters, matchesLabels, parseFilters } from "../filters.ts";
import { type Exchange, json, type Reply } from "../http/exchange.ts";
import { parsePastTime } from "../http/query.ts";
import type { EnginePorts } from "../ports.ts";
import { controlOf } from "./control.ts";
import { listUnusedNodeNetworks, removeNodeNetwork } from "./node-networks.ts";

const filterKeys = ["until", "label", "label!"] as const;

/** A network that was unused when it was listed. */
interface UnusedNetwork {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly createdAtMs: number;
  /** Removes it. Returns false if it is in use by now. */
  readonly remove: () => Promise<boolean>;
}

/** Removes unused networks of the swarm and of this node. */
export async function pruneNetworks({ ports, query }: Exchange): Promise<Reply> {
  const filters = parseFilters(query, filterKeys);
  const times = (filters.get("until") ?? []).map((text) => parsePastTime(text, ports.now()));
  const untilMs = Math.min(...times);
  const unused = [...(await unusedOfSwarm(controlOf(ports))), ...(await unusedOfNode(ports))];
  const removed: string[] = [];
  for (const network of unused) {
    if (network.createdAtMs > untilMs || !isSelected(network, filters)) continue;
    if (await network.remove()) removed.push(network.name);
  }
  return json({ NetworksDeleted: removed.length === 0 ? null : removed });
}

function isSelected({ labels }: UnusedNetwork, filters: Filters): boolean {
  return (
    matchesLabels(filters, "label", labels) &&
    (!filters.has("label!") || !matchesLabels(filters, "label!", labels))
  );
}

async function unusedOfSwarm(
  control: FullControlApi | undefined,
): Promise<readonly UnusedNetwork[]> {
  if (control === undefined) return [];
  const used = await usedNetworks(control);
  return (await control.listNetworks())
    .filter(({ id, spec }) => !spec.ingress && !used.has(id))
    .map(({ id, spec, createdAtMs }) => ({
      name: spec.name,
      labels: spec.labels,
      createdAtMs,
      remove: () => removeOfSwarm(control, id),
    }));
}

async function removeOfSwarm(control: FullControlApi, id: string): Promise<boolean> {
  try {
    await control.removeNetwork({ id });
    return true;
  } catch (error) {
    const { status } = toApiError(error);
    if (status === 400 || status === 404) return false;
    throw error;
  }
}

async function unusedOfNode(ports: EnginePorts): Promise<readonly UnusedNetwork[]> {
  return (await listUnusedNodeNetworks(ports)).map((network) => ({
    name: network.Name,
    labels: network.Labels ?? {},
    createdAtMs: Date.parse(network.Created),
    remove: () => removeNodeNetwork(ports, network.Id),
  }));
}

/** Ids of the networks in the specs of all services, and of those with attached containers. */
export async function usedNetworks(control: FullControlApi): Promise<ReadonlySet<string>> {
  const [services, nodes] = await Promise.all([control.listServices(), control.listNodes()]);
  const users = [
    ...services.flatMap(({ service }) => service.spec.task.networks ?? []),
    ...nodes.flatMap(({ node }) => node.attachments ?? []),
  ];
  return new Set(users.map(({ networkId }) => networkId));
}
