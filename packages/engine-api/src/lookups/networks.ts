import type { ControlApi } from "@waggle/swarm-manager";
import type { ContainerSpec, Network, NetworkReference, ServiceSpec } from "@waggle/swarm-state";
import { requireControl } from "../control/control.ts";
import { findNodeNetwork } from "../engine/node-networks.ts";
import { EngineApiError, unimplemented } from "../errors.ts";
import { networksById } from "../objects/network.ts";
import type { EnginePorts } from "../ports.ts";
import { lookUp } from "./objects.ts";

/** Predefined networks of every Docker Engine. */
export type EngineNetwork = NonNullable<ContainerSpec["engineNetwork"]>;

const engineNetworks: readonly EngineNetwork[] = ["host", "bridge", "none"];

export function asEngineNetwork(name: string): EngineNetwork | undefined {
  return engineNetworks.find((known) => known === name);
}

/** All networks that {@link lookUpNetwork} could find for these texts. */
export async function listNetworkCandidates(
  control: Pick<ControlApi, "listNetworks">,
  texts: readonly string[],
): Promise<readonly Network[]> {
  const lists = await Promise.all([
    control.listNetworks({ idPrefixes: texts }),
    control.listNetworks({ namePrefixes: texts }),
  ]);
  return [...networksById(lists.flat()).values()];
}

/** Finds a network by id, name or id prefix. @throws EngineApiError 404, 400 */
export function lookUpNetwork(networks: readonly Network[], wanted: string): Network {
  const named = networks.map((network) => ({ id: network.id, name: network.spec.name, network }));
  return lookUp(named, "network", wanted).network;
}

/**
 * Replaces network names by ids, so that specs with the same meaning are equal.
 * @throws EngineApiError 404 for an unknown network, 403 for a network that exists only on this
 *   node, 400 for networks that cannot be combined.
 */
export async function resolveNetworks(ports: EnginePorts, spec: ServiceSpec): Promise<ServiceSpec> {
  const { networks: named = [] } = spec.task;
  if (named.length === 0) return spec;
  const names = named.map(({ networkId }) => networkId);
  const networks = await listNetworkCandidates(requireControl(ports), names);
  const resolved: NetworkReference[] = [];
  // One after the other, so that the first unknown name ends the search.
  for (const reference of named) {
    const networkId = await resolveTarget(ports, networks, reference.networkId);
    resolved.push({ ...reference, networkId });
  }
  return withTargets(spec, resolved);
}

/**
 * Replaces the networks of the spec. A predefined one becomes a setting of the container.
 * @throws EngineApiError 400 for networks that cannot be combined.
 */
export function withTargets(spec: ServiceSpec, resolved: readonly NetworkReference[]): ServiceSpec {
  const { networks: _named, container, ...task } = spec.task;
  const ofEngine = resolved.find(({ networkId }) => asEngineNetwork(networkId) !== undefined);
  if (ofEngine === undefined) {
    return { ...spec, task: { ...task, container, networks: uniqueNetworks(resolved) } };
  }
  const engineNetwork = asEngineNetwork(ofEngine.networkId);
  if (resolved.length > 1) {
    throw new EngineApiError(
      400,
      `network ${ofEngine.networkId} cannot be combined with other networks in one service`,
    );
  }
  refuseAliases(ofEngine, spec.name);
  if (ofEngine.driverOptions !== undefined) {
    throw unimplemented(
      `DriverOpts are not supported in network ${ofEngine.networkId}: use a network of the swarm`,
    );
  }
  return { ...spec, task: { ...task, container: { ...container, engineNetwork } } };
}

/** Returns the id of a swarm network, or the name of a predefined network. */
async function resolveTarget(
  ports: EnginePorts,
  networks: readonly Network[],
  wanted: string,
): Promise<string> {
  if (asEngineNetwork(wanted) !== undefined) return wanted;
  try {
    return lookUpNetwork(networks, wanted).id;
  } catch (error) {
    const ofNode = await findNodeNetwork(ports, wanted);
    if (ofNode === undefined) throw error;
    if (asEngineNetwork(ofNode.Name) !== undefined) return ofNode.Name;
    throw new EngineApiError(
      403,
      `The network ${ofNode.Name} cannot be used with services. Only networks scoped to the swarm can be used, such as` +
        " those created with the overlay driver.",
    );
  }
}

/** Merges references to the same network. */
function uniqueNetworks(references: readonly NetworkReference[]): readonly NetworkReference[] {
  const merged = new Map<string, NetworkReference>();
  for (const reference of references) {
    const known = merged.get(reference.networkId);
    const aliases = [...new Set([...(known?.aliases ?? []), ...reference.aliases])];
    merged.set(reference.networkId, { ...known, ...reference, aliases });
  }
  return [...merged.values()];
}

/**
 * Predefined networks have no DNS names for services. The service's own name is accepted, because
 * stacks always add it as an alias.
 */
function refuseAliases({ networkId, aliases }: NetworkReference, serviceName: string): void {
  const alias = aliases.find((name) => name !== serviceName && !serviceName.endsWith(`_${name}`));
  if (alias === undefined) return;
  throw new EngineApiError(
    400,
    `network ${networkId} has no names of services: remove the alias ${alias}`,
  );
}
