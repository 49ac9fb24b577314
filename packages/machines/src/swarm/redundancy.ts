import type { Client } from "@waggle/client";
import { ignoreNotFound, mapLimited, STACK_LABEL } from "@waggle/client/internal";
import { CONCURRENT_MACHINES_MAX } from "../limits.ts";

/** The label that `x-cluster` sets. */
const CLUSTER_LABEL = "waggle.cluster";

type SwarmClient = Pick<Client, "services" | "tasks" | "volumes">;

/**
 * Finds the sets of nodes that stand in for each other: a volume's node and that of its standby
 * copy, and the nodes of an application cluster.
 */
export async function findRedundantNodes(client: SwarmClient): Promise<Set<string>[]> {
  const groups = [...(await findByVolumes(client)), ...(await findByLabel(client))];
  return groups
    .map((ids) => new Set(ids.filter((id) => id !== undefined)))
    .filter(({ size }) => size > 1);
}

async function findByVolumes(client: SwarmClient): Promise<(string | undefined)[][]> {
  const volumes = await client.volumes.list();
  const nodeOf = new Map(volumes.map(({ Name, Node }) => [Name, Node?.ID]));
  const clusters = await mapLimited(volumes, CONCURRENT_MACHINES_MAX, async ({ Name }) => {
    const volume = await client.volumes.inspect(Name).catch(ignoreNotFound);
    return [Name, ...(volume?.ClusterVolumes ?? [])].map((name) => nodeOf.get(name));
  });
  return [...clusters, ...volumes.map(({ Node, Standby }) => [Node?.ID, Standby?.Copy?.Node.ID])];
}

async function findByLabel(client: SwarmClient): Promise<(string | undefined)[][]> {
  const clusters = new Map<string, string[]>();
  for (const { ID, Spec } of await client.services.list({ filters: { label: [CLUSTER_LABEL] } })) {
    const { [STACK_LABEL]: stack, [CLUSTER_LABEL]: name } = Spec.Labels;
    const key = JSON.stringify([stack, name]);
    if (name !== "false") clusters.getOrInsert(key, []).push(ID);
  }
  return mapLimited([...clusters.values()], CONCURRENT_MACHINES_MAX, async (service) => {
    const tasks = await client.tasks.list({ filters: { service, "desired-state": ["running"] } });
    return tasks.map(({ NodeID }) => NodeID);
  });
}
