import type { Client, RouteJson } from "@waggle/client";
import { type Environment, mapLimited } from "@waggle/client/internal";
import type { Finding } from "@waggle/node/internal";
import { REACH_CONCURRENCY, REACH_PORTS_MAX } from "../limits.ts";
import {
  type ConnectivityProblem,
  type ProbeTarget,
  resolveProbeTarget,
  tryPort,
} from "../reach/nodes.ts";
import { rangesOf } from "../reach/port-ranges.ts";
import { routePortsOf, probeRoute } from "../reach/routes.ts";

/**
 * Tries the published ports of each node, and each name of a route, as a client on this machine. It
 * finds only warnings, because clients elsewhere may get through.
 */
export async function checkFromOutside(client: Client, env: Environment): Promise<Finding[]> {
  const [paths, published] = await Promise.all([client.routes.list(), listPorts(client)]);
  const routes = [...new Map(paths.map((route) => [route.Host, route])).values()];
  if (routes.length === 0 && published.length === 0) return [];
  const nodes = (await client.nodes.list()).filter(({ Status }) => Status.State === "ready");
  const targets = await mapLimited(nodes, REACH_CONCURRENCY, (node) =>
    resolveProbeTarget(node, env),
  );
  const checkNode = async (target: ProbeTarget): Promise<Finding[]> => {
    const ofRoutes = new Set(routes.flatMap((route) => routePortsOf(target, route)));
    const own = published.filter(({ nodeId = target.node.ID }) => nodeId === target.node.ID);
    const ports = [...new Set([...ofRoutes, ...own.map(({ port }) => port)])].slice(
      0,
      REACH_PORTS_MAX,
    );
    const tried = await Promise.all(ports.map((port) => tryPort(target, port, ofRoutes.has(port))));
    const subject = `this machine -> ${target.name}`;
    const obstacles = tried.filter((obstacle) => obstacle !== undefined);
    if (ports.length === 0 || obstacles.length > 0) return warningsOf(subject, obstacles);
    return [{ level: "ok", check: "outside-port", subject, message: `TCP ${ports.join(", ")}` }];
  };
  const checkName = async (route: RouteJson): Promise<Finding[]> => {
    const { answers, obstacles } = await probeRoute(route, targets);
    const subject = `this machine -> ${route.Host}`;
    if (!answers || obstacles.length > 0) return warningsOf(subject, obstacles);
    const message =
      route.Certificate === undefined ? "name and port" : "name, port and certificate";
    return [{ level: "ok", check: "outside-name", subject, message }];
  };
  const [ofNodes, ofNames] = await Promise.all([
    mapLimited(targets, REACH_CONCURRENCY, checkNode),
    mapLimited(routes, REACH_CONCURRENCY, checkName),
  ]);
  const known = new Set(ofNodes.flat().map(({ message }) => message));
  return [...ofNodes.flat(), ...ofNames.flat().filter(({ message }) => !known.has(message))];
}

function warningsOf(subject: string, obstacles: readonly ConnectivityProblem[]): Finding[] {
  const distinct = new Map(obstacles.map((obstacle) => [obstacle.message, obstacle]));
  return Array.from(distinct.values(), (obstacle) => ({ level: "warning", subject, ...obstacle }));
}

/**
 * The TCP ports that running tasks serve on all addresses; of a range, the first. Only those in the
 * mode `host` have a `nodeId`.
 */
async function listPorts(client: Client): Promise<{ port: number; nodeId?: string | undefined }[]> {
  const services = (await client.services.list()).filter(({ Endpoint }) => Endpoint.Ports?.length);
  const found = await mapLimited(services, REACH_CONCURRENCY, async ({ ID: service, Endpoint }) => {
    const tasks = await client.tasks.list({ filters: { service, "desired-state": "running" } });
    const running = tasks.filter(({ Status }) => Status.State === "running");
    return rangesOf(Endpoint.Ports ?? []).flatMap(
      ([{ PublishedPort: port, Protocol = "tcp", PublishMode, HostIP }]) => {
        if (!port || Protocol !== "tcp" || HostIP !== undefined || running.length === 0) return [];
        return PublishMode === "host"
          ? running.map(({ NodeID }) => ({ port, nodeId: NodeID }))
          : [{ port }];
      },
    );
  });
  return found.flat();
}
