import type { View } from "@waggle/swarm-state";
import { clusterOf } from "@waggle/swarm-state/internal";
import type { SimulatedHost, SimulatedSwarm } from "../../src/testing/index.ts";
import { hasEnded, isWanted } from "./facts.ts";

/**
 * Each host must balance over exactly the running tasks of its networks, and have all routes.
 * Independent of the dispatcher.
 */
export function findEndpointDifference(swarm: SimulatedSwarm, view: View): string | undefined {
  for (const host of swarm.hosts) {
    const [wanted, found] = [endpointsInState(swarm, view, host), endpointsOnHost(host)];
    const surplus = found.find((line) => !wanted.includes(line));
    if (surplus !== undefined) return `${host.name} has ${surplus}, which the state has not`;
    const missing = wanted.find((line) => !found.includes(line));
    if (missing !== undefined) return `${host.name} lacks ${missing}`;
    const gap = findEncryptionGap(swarm, view, host);
    if (gap !== undefined) return `${host.name} ${gap}`;
  }
  return undefined;
}

/**
 * A swarm that encrypts has no other network on any host. Each host has the current keys of its
 * peers.
 */
function findEncryptionGap(
  swarm: SimulatedSwarm,
  view: View,
  { tables, nodeId = "" }: SimulatedHost,
): string | undefined {
  const encryptsAll = clusterOf(view)?.spec.encryptNetworks === true;
  // A host keeps a network that it has left for its ended tasks. Without members, that sends and
  // accepts nothing.
  const used = [
    ...(view.get("node", nodeId)?.addresses ?? []),
    ...[...tables.members.values()].flatMap(({ addresses }) => addresses),
  ].map(({ networkId }) => networkId);
  const plain = [...tables.networks.values()].find(
    ({ id, encrypted }) => encrypted !== true && used.includes(id),
  );
  if (encryptsAll && plain !== undefined) return `has network ${plain.id} without encryption`;
  const isEncrypted = ({ networkId }: { readonly networkId: string }): boolean =>
    tables.networks.get(networkId)?.encrypted === true;
  for (const { id, host, hostKey, addresses, ready } of tables.members.values()) {
    const key = swarm.hosts.find(({ ip }) => ip === host)?.tables.wireGuardKey;
    if (ready && key !== undefined && hostKey !== key && addresses.some(isEncrypted)) {
      return `lacks the key for member ${id} on ${host}`;
    }
  }
  return undefined;
}

function endpointsInState(
  swarm: SimulatedSwarm,
  view: View,
  { nodeId = "" }: SimulatedHost,
): string[] {
  const node = view.get("node", nodeId);
  if (node === undefined) return [];
  const running = [...view.list("task")].filter((task) => isWanted(task) && !hasEnded(task));
  const needed = running.flatMap((task) => (task.nodeId === nodeId ? (task.addresses ?? []) : []));
  const ingress = [...view.list("network")].filter(({ spec }) => spec.ingress);
  const networks = new Set(
    [...needed, ...(node.addresses ?? [])]
      .map(({ networkId }) => networkId)
      .concat(ingress.map(({ id }) => id)),
  );
  const ofTasks = running.flatMap(({ id, nodeId: at, addresses = [] }) => {
    const ip = swarm.hosts.find((host) => host.nodeId === at)?.ip;
    return addresses
      .filter(({ networkId }) => networks.has(networkId))
      .map(({ address }) => `task ${id} at ${address} on ${ip}`);
  });
  const ofServices = [...view.list("service")].flatMap(({ id, endpoint }) =>
    (endpoint?.virtualAddresses ?? [])
      .filter(({ networkId }) => networks.has(networkId))
      .map(({ address }) => `service ${id} at ${address}`),
  );
  const ofRoutes = [...view.list("service")].flatMap(({ id, spec }) => {
    const host = spec.labels["waggle.route.host"];
    const isExpected = [...view.tasksOfService(id)].some(
      (task) => isWanted(task) || (task.stopCause === "volume" && !hasEnded(task)),
    );
    return host === undefined ? [] : routeLine(host, isExpected);
  });
  const entry = entryLine(
    clusterOf(view)?.spec.trustedProxies?.subnets,
    node.spec.availability === "drain",
  );
  return [...ofTasks, ...ofServices, ...ofRoutes, ...(ofRoutes.length > 0 ? [entry] : [])];
}

function entryLine(subnets: readonly string[] = [], isDraining = false): string {
  return `the trusted proxies [${subnets.join()}] and a health check that ${isDraining ? "fails" : "passes"}`;
}

function routeLine(host: string, expectsTask: boolean): string {
  return `the route ${host} that ${expectsTask ? "holds" : "does not hold"} requests`;
}

function endpointsOnHost({ ip, tables }: SimulatedHost): string[] {
  const isHere = ({ networkId }: { readonly networkId: string }): boolean =>
    tables.networks.has(networkId);
  const ofTasks = [...tables.members.values()].flatMap(
    ({ id, host = ip, addresses, ready, serviceId }) =>
      ready && serviceId !== undefined && !tables.lostHosts.has(host)
        ? addresses.filter(isHere).map(({ address }) => `task ${id} at ${address} on ${host}`)
        : [],
  );
  const ofServices = [...tables.services.values()].flatMap(({ id, addresses }) =>
    addresses
      .filter(isHere)
      .flatMap(({ virtualIp }) =>
        virtualIp === undefined ? [] : [`service ${id} at ${virtualIp}`],
      ),
  );
  const ofRoutes = Array.from(tables.routes.values(), ({ host, holdMs }) =>
    routeLine(host, holdMs !== 0),
  );
  const standby = [...tables.members.values()].filter((member) => member.standby === true);
  return [
    ...ofTasks,
    ...ofServices,
    ...ofRoutes,
    ...(ofRoutes.length > 0 ? [entryLine(tables.proxies?.subnets, tables.isDraining)] : []),
    ...standby.map(({ id }) => `starting task ${id}`),
  ];
}
