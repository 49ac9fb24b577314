import type { Node, RoutePorts, View } from "@waggle/swarm-state";
import {
  conditionsOf,
  portKey,
  routePortsOf,
  SERVE_ROUTES_LABEL,
} from "@waggle/swarm-state/internal";
import { hostOf } from "../../addressing/host-port.ts";
import { type ExplainContext, problem } from "../../explain/context.ts";
import type { Finding } from "../../explain/explanation.ts";
import { addCount } from "../../internal/maps.ts";
import { NAMED_NODES_MAX } from "../../rules/limits.ts";
import { releasedRoutePorts } from "../../rules/released-ports.ts";
import { pluralize, namedNode, nodeNames } from "../../rules/format.ts";

type Scheme = keyof RoutePorts;

/** A port that a node has not opened. */
interface ClosedPort {
  readonly id: string;
  readonly port: number;
  readonly address: string;
  readonly reason: string;
}

const SCHEMES = ["http", "https"] as const;

/** How the nodes that are up serve routes. */
export interface ServingNodes {
  /** The most common HTTP and HTTPS ports. Each is absent if no node has such a port. */
  readonly ports: Partial<RoutePorts>;
  /** What keeps nodes from serving a route without TLS, or with it. */
  findings(tls: boolean): readonly Finding[];
  /** Whether no node serves routes, or one of them cannot open this port for them. */
  isClosed(scheme: Scheme, port: number): boolean;
}

export async function scanServingNodes({ view, pause }: ExplainContext): Promise<ServingNodes> {
  const counts = { http: new Map<number, number>(), https: new Map<number, number>() };
  const closed: Record<Scheme, ClosedPort[]> = { http: [], https: [] };
  const open = new Set<string>();
  let isServed = false;
  for (const node of [...view.list("node")]) {
    await pause();
    if (node.status.state === "down" || node.description === undefined) continue;
    const ports = routePortsOf(node);
    if (ports === undefined) continue;
    isServed = true;
    for (const scheme of SCHEMES) {
      if (ports[scheme] !== 0) addCount(counts[scheme], ports[scheme], 1);
      const reason = whyClosed(view, node, ports[scheme]);
      const address = `${hostOf(node.description.address)} ${ports[scheme]}`;
      if (reason === undefined) open.add(address);
      else closed[scheme].push({ id: node.id, port: ports[scheme], address, reason });
    }
  }
  // Nodes can share a machine, as in the demo. One of them then has the port.
  const closedFor = (scheme: Scheme) => closed[scheme].filter(({ address }) => !open.has(address));
  const released = [...view.list("stack")].flatMap((stack) => releasedRoutePorts(view, stack));
  const [http, https] = SCHEMES.map((scheme) => {
    const conflicts = closedFor(scheme).filter(({ port }) => !released.includes(port));
    return closedFindings(view, scheme, conflicts);
  });
  const always = [...(isServed ? [] : [unservedFinding()]), ...(http ?? [])];
  return {
    ports: Object.fromEntries(
      SCHEMES.flatMap((scheme) => {
        const [first] = [...counts[scheme]].sort((a, b) => b[1] - a[1] || a[0] - b[0]);
        return first === undefined ? [] : [[scheme, first[0]]];
      }),
    ),
    isClosed: (scheme, port) => !isServed || closedFor(scheme).some((each) => each.port === port),
    findings: (tls) => (tls ? [...always, ...(https ?? [])] : always),
  };
}

/**
 * Explains why a node has not opened a port. A node leaves a port in mode `ingress` to its service.
 * In mode `host`, the first to open it has it.
 */
function whyClosed(view: View, node: Node, port: number): string | undefined {
  const key = portKey({ protocol: "tcp", publishedPort: port });
  const [service] = view.listBy("service", "port", key);
  const published = service?.endpoint?.ports.find((each) => portKey(each) === key);
  const { message } =
    conditionsOf(node).find(({ kind, subject }) => kind === "port" && subject === `${port}/tcp`) ??
    {};
  return service !== undefined && (published?.publishMode === "ingress" || message !== undefined)
    ? `service ${service.spec.name} publishes port ${port}: publish another one, or give it a route instead`
    : message;
}

function closedFindings(view: View, scheme: Scheme, closed: readonly ClosedPort[]): Finding[] {
  const ids = closed.map(({ id }) => id);
  if (ids.length === 0) return [];
  const text = `The port for ${scheme.toUpperCase()} routes is not open on ${pluralize(ids.length, "node")} (${nodeNames(view, ids)}).`;
  return [
    problem("port-not-open", text, {
      details: closed
        .slice(0, NAMED_NODES_MAX)
        .map(({ id, reason }) => `${namedNode(view, id).name}: ${reason}`),
      advice: [
        `Use another port: restart the node with \`--${scheme}-port PORT\` added to its options.`,
        `Turn routes off there: \`swarm-node node update --label-add ${SERVE_ROUTES_LABEL}=false NODE\`.`,
      ],
      related: ids.map((id) => namedNode(view, id)),
    }),
  ];
}

function unservedFinding(): Finding {
  const advice = [
    `Let a node serve them: \`swarm-node node update --label-rm ${SERVE_ROUTES_LABEL} NODE\`.`,
  ];
  return problem("route-not-served", "No node serves routes.", { advice });
}
