import { queryEngineJson } from "../../engine/query-engine.ts";
import { forwardToEngine, requireEngine } from "../../engine/forward.ts";
import {
  ENGINE_NETWORK_PREFIX,
  findNodeNetworkStrictly,
  swarmNetworkIdOf,
} from "../../engine/node-networks.ts";
import { proxyResponse, proxyModifiedRequest } from "../../engine/proxy.ts";
import { EngineApiError, toApiError, unimplemented } from "../../errors.ts";
import { parseJson, readBytes } from "../../http/body.ts";
import type { Exchange, Reply } from "../../http/exchange.ts";
import { spelledAs } from "../../json/codec.ts";
import { zeroAsAbsent, text, texts } from "../../json/values.ts";
import { CONTAINER_NETWORKS_MAX } from "../../limits.ts";
import type { EnginePorts, PreparedEndpoint, WantedEndpoint } from "../../ports.ts";
import type { Router } from "../../server/router.ts";

type Fields = Readonly<Record<string, unknown>>;

/** The fields of requests that are read or replaced here. */
const FIELD_NAMES = (
  "HostConfig NetworkMode Dns NetworkingConfig EndpointsConfig EndpointConfig Container Aliases" +
  " GwPriority MacAddress IPAMConfig IPv4Address IPv6Address LinkLocalIPs"
).split(" ");

/** Values of `NetworkMode` that name no swarm network. */
const ENGINE_MODES = /^(|default|bridge|host|none|container:.*)$/;

const HOSTNAME = /^(?=.{1,64}$)[\w-]{1,63}(\.[\w-]{1,63})*$/;

/**
 * Containers belong to the node's Docker Engine. Only requests that may name a swarm network are
 * handled here: the Engine knows these networks by other names.
 */
export function addAttachmentHandlers(router: Router): void {
  router.on("POST", "/containers/create", "admin", createContainer);
  router.on("POST", "/networks/:id/connect", "admin", connectContainer);
  router.on("POST", "/networks/:id/disconnect", "admin", disconnectContainer);
}

/**
 * Creates a container. For each swarm network, the Engine gets the name of its own network, and an
 * address from the managers. Other requests are forwarded unchanged.
 */
async function createContainer(exchange: Exchange): Promise<Reply> {
  const engine = requireEngine(exchange.ports);
  const bytes = await readBytes(exchange.request);
  const body = fieldsOf(parseJson(exchange.request, bytes));
  const wanted = endpointsOf(body);
  const prepared = new Map<string, PreparedEndpoint>();
  const send = async () => {
    for (const [name, settings] of wanted) {
      const endpoint = await prepare(exchange.ports, name, settings, body);
      if (endpoint !== undefined) prepared.set(name, endpoint);
    }
    if (prepared.size === 0) return undefined;
    return proxyModifiedRequest(engine, exchange, { body: withEndpoints(body, wanted, prepared) });
  };
  const answer = await send().finally(() =>
    Promise.all(Array.from(prepared.values(), (endpoint) => endpoint.finish())),
  );
  return answer === undefined
    ? forwardToEngine(exchange, bytes)
    : proxyResponse(answer, exchange.response);
}

/** `docker network connect`. */
async function connectContainer(exchange: Exchange): Promise<Reply> {
  const engine = requireEngine(exchange.ports);
  const bytes = await readBytes(exchange.request);
  const body = fieldsOf(parseJson(exchange.request, bytes));
  const settings = fieldsOf(body["EndpointConfig"]);
  const name = exchange.params["id"] ?? "";
  const endpoint = await prepare(exchange.ports, name, settings);
  if (endpoint === undefined) return forwardToEngine(exchange, bytes);
  const send = async () => {
    refuseTask(await inspect(exchange, body["Container"]), name);
    return proxyModifiedRequest(engine, exchange, {
      path: pathFor(exchange, endpoint.engineNetwork),
      body: { ...body, EndpointConfig: settingsFor(settings, endpoint) },
    });
  };
  const answer = await send().finally(() => endpoint.finish());
  if ((answer.statusCode ?? 0) >= 500) await undoConnect(exchange, body["Container"], endpoint);
  return proxyResponse(answer, exchange.response);
}

/** Inspects a container. The result has no fields if the Engine does not know it. */
async function inspect({ ports }: Exchange, container: unknown): Promise<Fields> {
  const path = `/containers/${encodeURIComponent(String(container))}/json`;
  return fieldsOf(await queryEngineJson(ports, path));
}

/**
 * Refuses to connect a task's container to another network. Its address there would count as free,
 * and be allocated twice.
 */
function refuseTask(container: Fields, network: string): void {
  const labels = fieldsOf(fieldsOf(container["Config"])["Labels"]);
  if (labels["com.docker.swarm.task.id"] === undefined) return;
  const service = String(labels["com.docker.swarm.service.name"]);
  throw unimplemented(
    `the container belongs to a service. Nothing changed. Use docker service update --network-add ${network} ${service}`,
  );
}

/**
 * Reverts a failed connect. If Engine 20.10 fails in the middle, the container keeps the network in
 * its settings, and cannot restart when that is gone. The Engine deletes such an entry of a running
 * container only if the network is gone, so call it after `finish`.
 */
async function undoConnect(
  exchange: Exchange,
  container: unknown,
  { engineNetwork, settings }: PreparedEndpoint,
): Promise<void> {
  const networks = fieldsOf((await inspect(exchange, container))["NetworkSettings"])["Networks"];
  const addressIn = (fields: unknown): unknown =>
    fieldsOf(fieldsOf(fields)["IPAMConfig"])["IPv4Address"];
  // A different address means that the container was connected before this request, so keep that
  // connection.
  if (addressIn(fieldsOf(networks)[engineNetwork]) !== addressIn(settings)) return;
  const answer = await proxyModifiedRequest(requireEngine(exchange.ports), exchange, {
    path: `/networks/${engineNetwork}/disconnect`,
    body: { Container: container, Force: true },
  });
  answer.resume();
}

/**
 * `docker start` and `docker restart`. The container's networks may have been pruned a moment ago.
 */
export async function startContainer(exchange: Exchange): Promise<Reply> {
  await exchange.ports.attachments?.()?.repair?.();
  return forwardToEngine(exchange);
}

/**
 * `docker network disconnect`. It needs no manager: the address is freed as soon as one responds.
 */
async function disconnectContainer(exchange: Exchange): Promise<Reply> {
  const { ports, request, response, params } = exchange;
  const engine = requireEngine(ports);
  const attachments = ports.attachments?.();
  const name = params["id"] ?? "";
  const network = attachments?.networks().find(({ id, spec }) => name === id || name === spec.name);
  if (network === undefined || (await findNodeNetworkStrictly(ports, name)) !== undefined) {
    return forwardToEngine(exchange);
  }
  const answer = await proxyModifiedRequest(engine, exchange, {
    path: pathFor(exchange, ENGINE_NETWORK_PREFIX + network.id),
    body: fieldsOf(parseJson(request, await readBytes(request))),
  });
  await attachments?.synchronise();
  return proxyResponse(answer, response);
}

/**
 * Prepares a container's endpoint in a swarm network. Returns `undefined` for other networks. As in
 * Docker, a node-local network of the same name takes precedence.
 */
async function prepare(
  ports: EnginePorts,
  name: string,
  settings: Fields,
  newContainer?: Fields,
): Promise<PreparedEndpoint | undefined> {
  const attachments = ports.attachments?.();
  if (attachments === undefined || ENGINE_MODES.test(name)) return undefined;
  const ofNode = await findNodeNetworkStrictly(ports, name);
  // Tools that copy a container use the Engine's name for the swarm's network.
  const network = ofNode === undefined ? name : swarmNetworkIdOf(ofNode);
  if (network === undefined) return undefined;
  const addresses = fieldsOf(settings["IPAMConfig"]);
  const wanted = {
    network,
    address: zeroAsAbsent(text).read(addresses["IPv4Address"], "IPv4Address"),
    aliases: [...texts.read(settings["Aliases"], "Aliases"), ...hostnamesOf(newContainer)],
    ...(newContainer && { dns: dnsOf(newContainer) }),
  };
  return attachments.prepare(wanted).catch((cause: unknown) => {
    const { status, message } = toApiError(cause);
    // After a 404, the docker command line would pull the image.
    const shown = status === 404 ? 503 : status;
    throw new EngineApiError(shown, `Could not attach to network ${name}: ${message}`, { cause });
  });
}

/** The host name of a container is one of its DNS names, if it can be one. */
function hostnamesOf({ Hostname: name }: Fields = {}): string[] {
  return typeof name === "string" && HOSTNAME.test(name) ? [name] : [];
}

function dnsOf(container: Fields): NonNullable<WantedEndpoint["dns"]> {
  const host = fieldsOf(container["HostConfig"]);
  const read = (field: string): readonly string[] => texts.read(host[field], `HostConfig.${field}`);
  return { servers: read("Dns"), search: read("DnsSearch"), options: read("DnsOptions") };
}

/**
 * The settings for each network of a new container, by the name that the user gave. That of
 * `NetworkMode` is first.
 */
function endpointsOf(body: Fields): ReadonlyMap<string, Fields> {
  const given = spelledAs(fieldsOf(body["NetworkingConfig"])["EndpointsConfig"], []);
  const mode = fieldsOf(body["HostConfig"])["NetworkMode"];
  const endpoints = new Map<string, Fields>();
  if (typeof mode === "string" && !ENGINE_MODES.test(mode)) endpoints.set(mode, {});
  for (const [name, settings] of Object.entries(given)) endpoints.set(name, fieldsOf(settings));
  if (endpoints.size <= CONTAINER_NETWORKS_MAX) return endpoints;
  throw new EngineApiError(
    400,
    `a new container can have at most ${CONTAINER_NETWORKS_MAX} networks`,
  );
}

function withEndpoints(
  body: Fields,
  wanted: ReadonlyMap<string, Fields>,
  prepared: ReadonlyMap<string, PreparedEndpoint>,
): object {
  const host = fieldsOf(body["HostConfig"]);
  const main = prepared.get(String(host["NetworkMode"]));
  if (main !== undefined) refuseMac(body);
  const endpoints = Array.from(wanted, ([name, settings]) => {
    const endpoint = prepared.get(name);
    return endpoint === undefined
      ? ([name, settings] as const)
      : ([endpoint.engineNetwork, settingsFor(settings, endpoint)] as const);
  });
  const [first] = prepared.values();
  const search = [...prepared.values()].flatMap(({ dnsSearch = [] }) => dnsSearch);
  return {
    ...body,
    ...(first?.labels && { Labels: { ...fieldsOf(body["Labels"]), ...first.labels } }),
    HostConfig: {
      ...host,
      NetworkMode: main?.engineNetwork ?? host["NetworkMode"],
      // The servers of one network resolve the names of all networks of the container.
      Dns: [...new Set([...(first?.dnsServers ?? []), ...dnsOf(body).servers])],
      ...(search.length > 0 && { DnsSearch: [...new Set(search)] }),
    },
    NetworkingConfig: { EndpointsConfig: Object.fromEntries(endpoints) },
  };
}

/**
 * Builds the endpoint settings without aliases, which the Engine would resolve to this node's
 * containers only.
 */
function settingsFor(given: Fields, { settings }: PreparedEndpoint): object {
  refuseMac(given);
  const { IPv6Address: ipv6, LinkLocalIPs: linkLocal } = fieldsOf(given["IPAMConfig"]);
  if (text.read(ipv6, "IPv6Address") !== "" || texts.read(linkLocal, "LinkLocalIPs").length > 0) {
    throw unimplemented(
      "in a network of the swarm, only the IPv4 address of a container can be chosen: leave out --ip6 and --link-local-ip",
    );
  }
  return { ...given, ...settings, Aliases: undefined, GwPriority: given["GwPriority"] };
}

function refuseMac({ MacAddress: mac }: Fields): void {
  if (text.read(mac, "MacAddress") === "") return;
  throw unimplemented(
    "in a network of the swarm, the MAC address follows from the IP address: leave out --mac-address",
  );
}

/** The path of the request with another network in it. */
function pathFor({ request }: Exchange, network: string): string | undefined {
  return request.url?.replace(/\/networks\/[^/]+\//, `/networks/${network}/`);
}

function fieldsOf(value: unknown): Fields {
  return spelledAs(value, FIELD_NAMES);
}
