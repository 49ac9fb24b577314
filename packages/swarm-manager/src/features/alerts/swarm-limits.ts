// Findings about what expires or runs out in the swarm as a whole.
import type { View } from "@waggle/swarm-state";
import { clusterOf, DEFAULT_ADDRESS_POOL, routesOf } from "@waggle/swarm-state/internal";
import { parseSubnet } from "../../addressing/ipv4.ts";
import { countFreeSubnets } from "../../control/methods/network-subnet.ts";
import { capacityFindings, networkCapacityFindings, type Usage } from "../../explain/capacity.ts";
import type { ExplainContext, TopicFinding } from "../../explain/context.ts";
import type { Finding } from "../../explain/explanation.ts";
import { rootExpiryFindings } from "../../explain/root-expiry.ts";
import {
  CHOSEN_PORT_MAX,
  CHOSEN_PORT_MIN,
  ROUTES_MAX,
  SERVICES_MAX,
  STACKS_MAX,
} from "../../rules/limits.ts";
import { ARTIFACTS_MAX } from "../artifacts/limits.ts";
import { USERS_MAX } from "../users/limits.ts";

/** An address pool with this many free subnets gets no alert. It bounds the search for them. */
const AMPLE_FREE_SUBNETS = 256;

/** Reports expiring roots, and swarm-wide limits that are nearly reached. */
export async function swarmLimitFindings(context: ExplainContext): Promise<TopicFinding[]> {
  const usages = [...(await endpointUsages(context)), ...objectUsages(context.view)];
  return [
    ...rootExpiryFindings(context),
    ...(await poolFindings(context)),
    ...capacityFindings("The swarm", usages),
  ];
}

/** The findings of {@link swarmLimitFindings}, and those of all networks. */
export async function explainSwarmLimits(context: ExplainContext): Promise<Finding[]> {
  const found = await swarmLimitFindings(context);
  for (const network of context.view.list("network")) {
    found.push(...(await networkCapacityFindings(context, network)));
    await context.pause();
  }
  return found.map(({ finding }) => finding);
}

/** Subnets that overlap the machines' own networks count neither as used nor as free. */
async function poolFindings({ view, pause }: ExplainContext): Promise<TopicFinding[]> {
  const pool = clusterOf(view)?.addressPool ?? DEFAULT_ADDRESS_POOL;
  const ranges = pool.subnets.flatMap((text) => parseSubnet(text) ?? []);
  let addresses = 0;
  for (const network of view.list("network")) {
    const { first = 0, size = 0 } = parseSubnet(network.subnet) ?? {};
    for (const range of ranges) {
      const end = Math.min(first + size, range.first + range.size);
      addresses += Math.max(0, end - Math.max(first, range.first));
    }
    await pause();
  }
  const used = Math.ceil(addresses / 2 ** (32 - pool.networkBits));
  const enough = Math.min(used, AMPLE_FREE_SUBNETS);
  const free = countFreeSubnets(view, pool, enough);
  if (free >= enough) return [];
  return capacityFindings(`The address pool (${pool.subnets.join(", ")})`, [
    {
      unit: "subnets",
      used,
      limit: used + free,
      effect: "new networks and stacks are refused",
      advice: "Remove unused networks, or give new networks a subnet outside the pool.",
    },
  ]);
}

async function endpointUsages({ view, pause }: ExplainContext): Promise<Usage[]> {
  const portsByProtocol = new Map<string, Set<number>>();
  let routes = 0;
  for (const service of view.list("service")) {
    routes += routesOf(service).length;
    for (const { protocol, publishedPort: port } of service.endpoint?.ports ?? []) {
      if (port < CHOSEN_PORT_MIN || port > CHOSEN_PORT_MAX) continue;
      portsByProtocol.set(protocol, (portsByProtocol.get(protocol) ?? new Set<number>()).add(port));
    }
    await pause();
  }
  return [
    ...Array.from(portsByProtocol, ([protocol, ports]) => ({
      unit: `automatic ${protocol.toUpperCase()} ports`,
      used: ports.size,
      limit: CHOSEN_PORT_MAX - CHOSEN_PORT_MIN + 1,
      effect: "a service must name each port that it publishes",
      advice: `Publish ports outside ${CHOSEN_PORT_MIN}-${CHOSEN_PORT_MAX}, or remove unused services.`,
    })),
    {
      unit: "routes",
      used: routes,
      limit: ROUTES_MAX,
      effect: "new routes are refused",
      advice: "Remove unused routes, or replace several with a wildcard host name.",
    },
  ];
}

function objectUsages(view: View): Usage[] {
  return [
    {
      unit: "services",
      used: view.count("service"),
      limit: SERVICES_MAX,
      effect: "new services are refused",
      advice: "Remove unused services and stacks.",
    },
    {
      unit: "stacks",
      used: view.count("stack"),
      limit: STACKS_MAX,
      effect: "new stacks are refused",
      advice: "Remove unused ones: `swarm-node stack rm NAME`.",
    },
    {
      unit: "user accounts",
      used: view.count("user"),
      limit: USERS_MAX,
      effect: "new users are refused",
      advice: "Remove unused ones: `swarm-node user rm NAME`.",
    },
    {
      unit: "stored images and bundles",
      used: view.count("artifact"),
      limit: ARTIFACTS_MAX,
      effect: "deployments that upload one are refused",
      advice: "Remove unused stacks. Their images and bundles are deleted a day later.",
    },
  ];
}
