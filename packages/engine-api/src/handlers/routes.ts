import type { RouteCountsJson, RouteJson, RouteTrafficJson } from "@waggle/client";
import { endpoints } from "@waggle/client/internal/endpoints";
import type { RouteView } from "@waggle/swarm-manager";
import type { Node } from "@waggle/swarm-state";
import { hostnameOf, STACK_LABEL } from "@waggle/swarm-state/internal";
import { requireControl } from "../control/control.ts";
import { messageOf, unimplemented } from "../errors.ts";
import type { ExchangeFor } from "../http/endpoint-handler.ts";
import { json } from "../http/exchange.ts";
import { escapeControls } from "../json/escape-controls.ts";
import { USAGE_NODES_MAX } from "../limits.ts";
import type { Router } from "../server/router.ts";

/** The routes from host names to services. Not part of Docker's API. */
export function addRouteHandlers(router: Router): void {
  router.serve(endpoints.listRoutes, "read", async ({ ports }) =>
    json((await requireControl(ports).listRoutes()).map(writeRoute)),
  );
  router.serve(endpoints.getRouteTraffic, "read", async (exchange) =>
    json(await sumTraffic(exchange)),
  );
}

/**
 * Queries the nodes for their counters. The parameters `stack` and `service`, an id, select the
 * routes.
 */
async function sumTraffic({
  ports,
  query,
}: ExchangeFor<"getRouteTraffic">): Promise<RouteTrafficJson> {
  const control = requireControl(ports);
  const fetchTraffic = ports.routeTraffic?.bind(ports);
  if (fetchTraffic === undefined) {
    throw unimplemented("this node does not count the requests of routes");
  }
  const [stack, serviceId] = [query.get("stack"), query.get("service")];
  const routes = (await control.listRoutes())
    .filter(({ service }) => stack === null || service.spec.labels[STACK_LABEL] === stack)
    .filter(({ service }) => serviceId === null || service.id === serviceId)
    .map(({ route }) => ({ Host: route.host, Path: route.path }));
  const nodes = routes.length === 0 ? [] : await control.listNodes({});
  const counts = new Map(routes.map(({ Host, Path }) => [Host + Path, [] as RouteCountsJson[]]));
  const missing: RouteTrafficJson["Missing"][number][] = [];
  let asked = 0;
  const collect = async (node: Node): Promise<void> => {
    try {
      if (node.status.state === "down") throw new Error("it is down");
      if (++asked > USAGE_NODES_MAX) throw new Error(`only ${USAGE_NODES_MAX} nodes are asked`);
      for (const each of await fetchTraffic(node, routes)) {
        counts.get(each.Host + each.Path)?.push(each);
      }
    } catch (error) {
      missing.push({
        Hostname: escapeControls(hostnameOf(node) || node.id),
        Reason: messageOf(error),
      });
    }
  };
  await Promise.all(nodes.map(({ node }) => collect(node)));
  const sums = routes.map((route) => {
    const sum = (key: Exclude<keyof RouteCountsJson, keyof typeof route>): number =>
      counts.get(route.Host + route.Path)?.reduce((total, each) => total + each[key], 0) ?? 0;
    const errors = { ClientErrors: sum("ClientErrors"), ServerErrors: sum("ServerErrors") };
    return { ...route, Requests: sum("Requests"), ...errors };
  });
  return {
    At: ports.now(),
    Routes: missing.length === nodes.length ? [] : sums,
    Missing: missing.sort((a, b) => a.Hostname.localeCompare(b.Hostname)),
  };
}

function writeRoute({
  route,
  service,
  url,
  readyTasks,
  certificate,
  problems,
  isClosed,
}: RouteView): RouteJson {
  const { notAfterMs, problem } = certificate ?? {};
  return {
    Host: route.host,
    Path: route.path,
    URL: url,
    ServiceID: service.id,
    ServiceName: service.spec.name,
    Stack: service.spec.labels[STACK_LABEL],
    Port: route.port,
    Redirect: route.redirect,
    HasPassword: route.password !== undefined,
    Allow: route.allow,
    ReadyTasks: readyTasks,
    Certificate: certificate && {
      Source: certificate.source,
      NotAfter: notAfterMs === undefined ? undefined : new Date(notAfterMs).toISOString(),
      IsAwaited: certificate.isAwaited === true || undefined,
      Problem: problem && escapeControls(problem),
    },
    Problems: problems.map(escapeControls),
    IsClosed: isClosed,
  };
}
