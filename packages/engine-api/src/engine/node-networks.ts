import type { NetworkJson } from "@waggle/client";
import type { EnginePorts } from "../ports.ts";
import { queryEngine, queryEngineJson } from "./query-engine.ts";

/**
 * Label of the networks that agents create in the Docker Engine for swarm networks. The API lists
 * those as swarm networks.
 */
const NETWORK_LABEL = "waggle.network.id";

/** Start of the names of these networks. The id of the swarm's network follows. */
export const ENGINE_NETWORK_PREFIX = "waggle-";

const SHORT_ID_LENGTH = 12;

/** The used fields of a network of this node's Docker Engine. */
export interface NodeNetwork {
  readonly Name: string;
  readonly Id: string;
  readonly Created: string;
  readonly Labels?: Readonly<Record<string, string>> | null;
  readonly Containers?: NetworkJson["Containers"];
}

/**
 * Lists the networks that exist only on this node. `path` includes the filters. Empty if there is
 * no Engine or it does not respond.
 */
export async function listNodeNetworks(
  ports: EnginePorts,
  path: string,
): Promise<readonly NodeNetwork[]> {
  const networks = (await queryEngineJson<NodeNetwork[]>(ports, path)) ?? [];
  return networks.filter(({ Labels: labels }) => !Object.hasOwn(labels ?? {}, NETWORK_LABEL));
}

/**
 * The ids of the swarm's networks, by the ids that they have in the Docker Engine. Empty if it does
 * not respond.
 */
export async function listSwarmNetworkIds(
  ports: EnginePorts,
): Promise<ReadonlyMap<string, string | undefined>> {
  const filters = encodeURIComponent(JSON.stringify({ label: [NETWORK_LABEL] }));
  const networks =
    (await queryEngineJson<NodeNetwork[]>(ports, `/networks?filters=${filters}`)) ?? [];
  return new Map(networks.map((network) => [network.Id, swarmNetworkIdOf(network)]));
}

/** Networks of this node that users created and no container uses. */
export function listUnusedNodeNetworks(ports: EnginePorts): Promise<readonly NodeNetwork[]> {
  const filters = JSON.stringify({ dangling: { true: true }, type: { custom: true } });
  return listNodeNetworks(ports, `/networks?filters=${encodeURIComponent(filters)}`);
}

/** Finds a network of this node by id or name. */
export function findNodeNetwork(
  ports: EnginePorts,
  name: string,
): Promise<NodeNetwork | undefined> {
  return queryEngineJson(ports, `/networks/${encodeURIComponent(name)}`);
}

/**
 * Like {@link findNodeNetwork}, but an id must be at least as long as `docker network ls` shows it.
 * A name such as `db` may be a prefix of any id.
 */
export async function findNodeNetworkStrictly(
  ports: EnginePorts,
  name: string,
): Promise<NodeNetwork | undefined> {
  const found = await findNodeNetwork(ports, name);
  return found?.Name === name || name.length >= SHORT_ID_LENGTH ? found : undefined;
}

/** The id of the swarm's network that this network of the Engine stands for, if any. */
export function swarmNetworkIdOf({ Labels: labels }: NodeNetwork): string | undefined {
  return labels?.[NETWORK_LABEL];
}

/**
 * Removes a network of this node. Returns false if it could not be removed, e.g. because a
 * container uses it.
 */
export async function removeNodeNetwork(ports: EnginePorts, id: string): Promise<boolean> {
  return (await queryEngine(ports, { method: "DELETE", path: `/networks/${id}` })) !== undefined;
}
