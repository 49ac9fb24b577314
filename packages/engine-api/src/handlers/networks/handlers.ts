import type { NetworkJson } from "@waggle/client";
import { endpoints } from "@waggle/client/internal/endpoints";
import type { Network, Task } from "@waggle/swarm-state";
import { requireControl } from "../../control/control.ts";
import { forwardToEngine } from "../../engine/forward.ts";
import {
  ENGINE_NETWORK_PREFIX,
  findNodeNetwork,
  listNodeNetworks,
} from "../../engine/node-networks.ts";
import { EngineApiError } from "../../errors.ts";
import { parseJson, readBytes } from "../../http/body.ts";
import { empty, type Exchange, json, listOf, type Reply } from "../../http/exchange.ts";
import { booleanParameter } from "../../http/query.ts";
import { spelledAs } from "../../json/codec.ts";
import { readWithWarnings } from "../../json/ignored-fields.ts";
import { asEngineNetwork, lookUpNetwork, listNetworkCandidates } from "../../lookups/networks.ts";
import { writeNetworkMembers, writeNetworkServices } from "../../objects/network-members.ts";
import { networkSpec } from "../../objects/network-spec.ts";
import { writeEngineNetwork, writeNetwork } from "../../objects/network.ts";
import type { EnginePorts } from "../../ports.ts";
import type { Router } from "../../server/router.ts";
import { matchesNetwork, networkSelection, parseNetworkFilters } from "./filters.ts";
import { pruneNetworks, listUsedNetworkIds } from "./prune.ts";

/** Networks of the swarm and of this node. */
export function addNetworkHandlers(router: Router): void {
  router.on("GET", "/networks", "read", list);
  router.on("GET", "/networks/", "read", list);
  router.on("POST", "/networks/create", "deploy", create);
  router.on("POST", "/networks/prune", "admin", pruneNetworks);
  router.on("GET", "/networks/*", "read", inspect);
  router.on("DELETE", "/networks/*", "deploy", remove);
  router.serve(endpoints.growIngress, "admin", async ({ ports, query }) => {
    const control = requireControl(ports);
    const { id, subnet } = await control.growIngress({ subnet: query.get("subnet") ?? "" });
    // The network exists, so this read must not fail the request.
    const warnings = await control.getNetworkWarnings(id).catch(() => []);
    return json({ Id: id, Subnet: subnet, Warnings: [...warnings] });
  });
}

async function list({ ports, query, request }: Exchange): Promise<Reply> {
  const control = ports.control();
  const filters = parseNetworkFilters(query);
  const ofNode = await listNodeNetworks(ports, request.url ?? "");
  const used = control && filters.has("dangling") ? await listUsedNetworkIds(control) : undefined;
  const known = (await control?.listNetworks(networkSelection(filters))) ?? networksOfWorker(ports);
  const ofSwarm = known.filter((network) =>
    matchesNetwork(network, filters, ({ id }) => used?.has(id) ?? true),
  );
  return listOf([...ofSwarm, ...ofNode], (each) => ("Id" in each ? each : writeNetwork(each)));
}

/** As in Docker, a worker knows only the networks that it is connected to. */
function networksOfWorker(ports: EnginePorts): readonly Network[] {
  return ports.attachments?.()?.networks() ?? [];
}

/**
 * Finds the network from the URL path in the swarm. Returns `undefined` for a network of this node.
 * A full id or name takes precedence.
 * @throws EngineApiError 404, 400
 */
async function findInSwarm({ ports, params, query }: Exchange): Promise<Network | undefined> {
  const wanted = params["*"] ?? "";
  const scope = query.get("scope") ?? "";
  const control = ports.control();
  const networks = control
    ? await listNetworkCandidates(control, [wanted])
    : networksOfWorker(ports);
  const named = networks.find(({ id, spec }) => id === wanted || spec.name === wanted);
  if (named !== undefined && scope !== "local") return named;
  if (scope !== "swarm" && (await findNodeNetwork(ports, wanted)) !== undefined) return undefined;
  return lookUpNetwork(networks, wanted);
}

async function inspect(exchange: Exchange): Promise<Reply> {
  const engineNetwork = asEngineNetwork(exchange.params["*"] ?? "");
  if (engineNetwork !== undefined && exchange.query.get("scope") === "swarm") {
    return json(writeEngineNetwork(engineNetwork));
  }
  const network = await findInSwarm(exchange);
  return network === undefined
    ? forwardToEngine(exchange)
    : json(await describe(network, exchange));
}

async function remove(exchange: Exchange): Promise<Reply> {
  const network = await findInSwarm(exchange);
  if (network === undefined) return forwardToEngine(exchange);
  const control = requireControl(exchange.ports);
  // The managers may not know yet that the last container was just removed.
  if (network.spec.attachable) await exchange.ports.attachments?.()?.synchronise();
  await control.removeNetwork({ id: network.id });
  return empty(204);
}

/** A network with its containers, nodes and services. */
async function describe(
  network: Network,
  { ports, query }: Pick<Exchange, "ports" | "query">,
): Promise<NetworkJson> {
  const control = ports.control();
  if (control === undefined) {
    const ofNode = await findNodeNetwork(ports, ENGINE_NETWORK_PREFIX + network.id);
    return { ...writeNetwork(network), Containers: ofNode?.Containers ?? {} };
  }
  const isVerbose = booleanParameter(query, "verbose");
  const [all, nodes, services] = await Promise.all([
    control.listTasks({ networkId: network.id }),
    control.listNodes({ networkId: network.id }),
    isVerbose ? control.listServices() : [],
  ]);
  const members = {
    tasks: all.filter(isRunning),
    nodes,
    services,
    nodeId: ports.swarm.status().nodeId,
  };
  return {
    ...writeNetwork(network),
    ...writeNetworkMembers(network, members),
    ...(isVerbose ? writeNetworkServices(network, members) : {}),
  };
}

function isRunning(task: Task): boolean {
  return task.desiredState === "running" && task.status.state === "running";
}

async function create(exchange: Exchange): Promise<Reply> {
  const { ports, request } = exchange;
  const bytes = await readBytes(request);
  const body = parseJson(request, bytes);
  if (!isForSwarm(body)) return forwardToEngine(exchange, bytes);
  const { value: spec, warnings: ignored } = readWithWarnings(networkSpec, body);
  if (asEngineNetwork(spec.name) !== undefined) {
    throw new EngineApiError(403, `${spec.name} is a pre-defined network and cannot be created`);
  }
  const control = requireControl(ports, 403);
  if (spec.name !== "" && (await findNodeNetwork(ports, spec.name))?.Name === spec.name) {
    throw new EngineApiError(409, `network with name ${spec.name} already exists`);
  }
  const { id } = await control.createNetwork({ spec });
  // The network exists, so this read must not fail the request.
  const warnings = await control.getNetworkWarnings(id).catch(() => []);
  return json({ Id: id, Warning: [...ignored, ...warnings].join(" ") }, 201);
}

/**
 * Whether a request to create a network concerns the swarm. Other networks exist only on this node.
 */
function isForSwarm(body: unknown): boolean {
  const { Driver, Scope, Ingress } = spelledAs(body, ["Driver", "Scope", "Ingress"]);
  return Driver === "overlay" || Scope === "swarm" || Ingress === true;
}
