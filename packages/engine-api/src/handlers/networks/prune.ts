import type { TextMap } from "@waggle/client";
import type { ControlApi } from "@waggle/swarm-manager";
import { listUnusedNodeNetworks, removeNodeNetwork } from "../../engine/node-networks.ts";
import { toApiError } from "../../errors.ts";
import { matchesLabels, parseFilters } from "../../filters.ts";
import { type Exchange, json, type Reply } from "../../http/exchange.ts";
import { parsePastTime } from "../../http/query.ts";

const filterKeys = ["until", "label", "label!"] as const;

/** Removes unused networks of the swarm and of this node. */
export async function pruneNetworks({ ports, query }: Exchange): Promise<Reply> {
  const filters = parseFilters(query, filterKeys);
  const times = (filters.get("until") ?? []).map((text) => parsePastTime(text, ports.now()));
  const untilMs = Math.min(...times);
  const isSelected = (labels: TextMap, createdAtMs: number): boolean =>
    (times.length === 0 || createdAtMs <= untilMs) &&
    matchesLabels(filters, "label", labels) &&
    (!filters.has("label!") || !matchesLabels(filters, "label!", labels));
  const removed: string[] = [];
  const control = ports.control();
  if (control !== undefined) {
    const used = await listUsedNetworkIds(control);
    for (const { id, spec, createdAtMs } of await control.listNetworks()) {
      if (spec.ingress || used.has(id) || !isSelected(spec.labels, createdAtMs)) continue;
      if (await removeSwarmNetwork(control, id)) removed.push(spec.name);
    }
  }
  for (const { Id, Name, Labels, Created } of await listUnusedNodeNetworks(ports)) {
    if (!isSelected(Labels ?? {}, Date.parse(Created))) continue;
    if (await removeNodeNetwork(ports, Id)) removed.push(Name);
  }
  return json({ NetworksDeleted: removed.length === 0 ? null : removed });
}

/** Returns false if the network is in use by now. */
async function removeSwarmNetwork(control: ControlApi, id: string): Promise<boolean> {
  try {
    await control.removeNetwork({ id });
    return true;
  } catch (error) {
    const { status } = toApiError(error);
    if (status === 400 || status === 404) return false;
    throw error;
  }
}

/** Ids of the networks in the specs of all services, and of those with attached containers. */
export async function listUsedNetworkIds(control: ControlApi): Promise<ReadonlySet<string>> {
  const [services, nodes] = await Promise.all([control.listServices(), control.listNodes()]);
  const users = [
    ...services.flatMap(({ service }) => service.spec.task.networks ?? []),
    ...nodes.flatMap(({ node }) => node.attachments ?? []),
  ];
  return new Set(users.map(({ networkId }) => networkId));
}
