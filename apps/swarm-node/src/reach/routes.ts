// Probes a route from the user's machine: its host name, port and certificate.
import { isIPv6 } from "node:net";
import type { RouteJson } from "@waggle/client";
import { REACH_NODES_MAX } from "../limits.ts";
import {
  lookUpHost,
  probeRelay,
  type ProbeFailure,
  isFailure,
  portOfUrl,
  type RelayProbeResult,
} from "./probes.ts";
import { closedPort, type ConnectivityProblem, type ProbeTarget, tryPort } from "./nodes.ts";

export interface RouteProbeResult {
  /** Whether the swarm has answered at the route's name. */
  readonly answers: boolean;
  /** The address at which it has answered. */
  readonly address?: string | undefined;
  readonly obstacles: readonly ConnectivityProblem[];
}

/** The error codes for connecting to an IPv6 address from a machine without IPv6. */
const NO_IPV6 = ["ENETUNREACH", "EHOSTUNREACH", "EADDRNOTAVAIL", "EAFNOSUPPORT"];

/**
 * The ports on which a node serves a route. Plain HTTP counts for all routes: it has the redirect,
 * and the challenges of ACME.
 */
export function routePortsOf(
  { node }: ProbeTarget,
  { URL: url, Certificate }: RouteJson,
): number[] {
  const ports = node.Description.WagglePorts;
  if (ports === undefined) return [portOfUrl(new URL(url))];
  if (ports.Routes === undefined) return [];
  const { HTTP, HTTPS } = ports.Routes;
  return (Certificate === undefined ? [HTTP] : [HTTPS, HTTP]).filter((port) => port > 0);
}

/**
 * Probes a route's DNS record, port and certificate.
 *
 * @param places - Some or all nodes.
 */
export async function probeRoute(
  route: RouteJson,
  places: readonly ProbeTarget[],
): Promise<RouteProbeResult> {
  const url = new URL(route.URL);
  const servers = places.filter((place) => routePortsOf(place, route).length > 0);
  const shown = [...new Set(servers.map(({ address }) => address))].slice(0, REACH_NODES_MAX);
  const fix = `point its DNS records to ${shown.join(" or ")}, or to a load balancer in front of the nodes`;
  const found = await resolveRouteHost(route.Host);
  if (typeof found === "string" || found.length === 0) {
    const message =
      found === "ENOTFOUND"
        ? `${route.Host} has no DNS record`
        : `this machine cannot look up the DNS record of ${route.Host} (${String(found)})`;
    const ofName =
      typeof found === "string" ? [{ check: "outside-name", message, fix } as const] : [];
    // Probe the ports anyway, so that the user learns of a closed port before fixing the DNS
    // record.
    return {
      answers: false,
      obstacles: [...ofName, ...(await tryRoutePorts(route, servers.slice(0, 1)))],
    };
  }
  const placeAt = (address: string): ProbeTarget | undefined =>
    servers.find((place) => [place.address, place.node.Status.Addr].includes(address));
  const addresses = found.slice(0, REACH_NODES_MAX);
  const { Source: source, IsAwaited: isAwaited, Problem: problem } = route.Certificate ?? {};
  const usesAcme =
    source === "acme" || isAwaited === true || (source !== "own" && problem !== undefined);
  const [results, closed] = await Promise.all([
    Promise.all(
      addresses.map(async (address) => ({ address, result: await probeRelay(address, url) })),
    ),
    tryRoutePorts(route, usesAcme ? addresses.flatMap((address) => placeAt(address) ?? []) : []),
  ]);
  const usable = results.filter(
    ({ address, result }) =>
      !(isIPv6(address) && isFailure(result) && NO_IPV6.includes(result.code)),
  );
  const judged = usable.length > 0 ? usable : results;
  const verdicts = judged.map(({ address, result }) =>
    diagnoseAddress(route, result, { address, place: placeAt(address), fix }),
  );
  const at = verdicts.findIndex(
    (each) => each === undefined || each.check === "outside-certificate",
  );
  return {
    answers: at >= 0,
    address: judged[at]?.address,
    obstacles: [...verdicts.filter((each) => each !== undefined), ...closed],
  };
}

/**
 * Resolves a host name. Returns no addresses for a wildcard, whose names are unknown. Browsers
 * resolve `localhost` names themselves.
 */
async function resolveRouteHost(host: string): Promise<string[] | string> {
  if (host.startsWith("*")) return [];
  return /(?:^|\.)localhost$/.test(host) ? ["127.0.0.1"] : lookUpHost(host);
}

async function tryRoutePorts(
  route: RouteJson,
  places: readonly ProbeTarget[],
): Promise<ConnectivityProblem[]> {
  const tries = places.flatMap((place) =>
    routePortsOf(place, route).map((port) => tryPort(place, port, true)),
  );
  return (await Promise.all(tries)).filter((obstacle) => obstacle !== undefined);
}

/** One address of a route's name. */
interface Target {
  readonly address: string;
  /** The node with this address, if known. The address may belong to a load balancer instead. */
  readonly place: ProbeTarget | undefined;
  /** The advice for a wrong DNS record. */
  readonly fix: string;
}

function diagnoseAddress(
  route: RouteJson,
  result: RelayProbeResult | ProbeFailure,
  { address, place, fix }: Target,
): ConnectivityProblem | undefined {
  const port = portOfUrl(new URL(route.URL));
  const leads = `the DNS record of ${route.Host} leads to ${address}`;
  if (!isFailure(result) && result.isRelay) return diagnoseCertificate(route, result.distrust);
  const message = isFailure(result)
    ? `${leads}, whose port ${port} gives no answer (${result.code})`
    : `${leads}, where another server answers`;
  if (place === undefined) return { check: "outside-name", message, fix };
  if (isFailure(result) && result.step === "port") {
    return closedPort({ ...place, address }, port, result, true);
  }
  return { check: "outside-port", message, fix: `swarm-node explain node ${place.name}` };
}

function diagnoseCertificate(
  { Host: host, Certificate: certificate }: RouteJson,
  distrust: string | undefined,
): ConnectivityProblem | undefined {
  if (distrust === undefined) return undefined;
  const message = `this machine does not accept the certificate of ${host} (${distrust})`;
  const isAsWanted = certificate?.Problem === undefined && certificate?.IsAwaited !== true;
  const advice =
    certificate?.Source === "swarm"
      ? "trust the swarm's own authority, which `swarm-node certificate root` prints"
      : "serve it with its whole chain, or trust its authority";
  const fix = isAsWanted
    ? `${advice}; this command reads NODE_EXTRA_CA_CERTS`
    : "see `swarm-node certificate ls`";
  return { check: "outside-certificate", message, fix };
}
