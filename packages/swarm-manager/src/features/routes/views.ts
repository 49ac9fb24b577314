import type { Service, View } from "@waggle/swarm-state";
import { readRouteLabels, routesOf } from "@waggle/swarm-state/internal";
import { type ExplainContext, info, problem } from "../../explain/context.ts";
import type { Finding } from "../../explain/explanation.ts";
import { type OwnCertificate, ownCertificateOf, routesOfHost } from "../../rules/routes/sites.ts";
import { pluralize } from "../../rules/format.ts";
import { describeCertificate, timeText } from "../https/describe.ts";
import type { RouteCertificate, RouteView } from "./api.ts";
import { explainFailingRoutes } from "./failing.ts";
import { type ServingNodes, scanServingNodes } from "./serving-nodes.ts";

/** An automatic route certificate is overdue when only this share of its lifetime is left. */
const OVERDUE_CERTIFICATE_SHARE = 0.1;

/**
 * How long before its expiry a user-supplied route certificate is reported as a problem: 14 days,
 * or a quarter of its lifetime.
 */
const OWN_CERTIFICATE_WARNING_MS = 1_209_600_000;

const STANDARD_PORTS = { http: 80, https: 443 };

/** The routes of these services that are in effect. */
export async function routeViews(
  context: ExplainContext,
  services: readonly Service[],
  nodes: ServingNodes,
): Promise<RouteView[]> {
  const { view } = context;
  const ready = new Map(services.map((service) => [service.id, readyTasksOf(view, service)]));
  const hosts = new Set(services.flatMap((service) => routesOf(service).map(({ host }) => host)));
  const views: RouteView[] = [];
  for (const host of [...hosts].sort()) {
    await context.pause();
    const held = routesOfHost(view, host).toSorted((a, b) =>
      a.route.path < b.route.path ? -1 : 1,
    );
    const own = ownCertificateOf(view, host);
    const certificate = own ? describeOwn(context, host, own) : describeAutomatic(context, host);
    for (const { route, service } of held) {
      const readyTasks = ready.get(service.id);
      if (readyTasks === undefined) continue;
      const scheme = route.tls ? "https" : "http";
      const port = nodes.ports[scheme] ?? STANDARD_PORTS[scheme];
      const origin = `${scheme}://${host}${port === STANDARD_PORTS[scheme] ? "" : `:${port}`}`;
      views.push({
        route,
        service,
        url: route.path === "/" ? origin : origin + route.path,
        readyTasks,
        isClosed: nodes.isClosed(scheme, port) || undefined,
        certificate: route.tls ? certificate : undefined,
        problems: nodes
          .findings(route.tls)
          .map(({ text, details }) => [text, ...details].join(" ")),
      });
    }
  }
  return views;
}

/** One finding for each route of these services, and what keeps nodes from serving them. */
export async function explainRoutes(
  context: ExplainContext,
  services: readonly Service[],
): Promise<readonly Finding[]> {
  const findings = services.flatMap(unreadLabels);
  const routed = services.filter((service) => routesOf(service).length > 0);
  if (routed.length === 0) return findings;
  findings.push(...(await explainFailingRoutes(context, routed)));
  const nodes = await scanServingNodes(context);
  const views = await routeViews(context, routed, nodes);
  const hasTls = views.some(({ route }) => route.tls);
  return [...findings, ...nodes.findings(hasTls), ...views.map(findingOf)];
}

/**
 * The finding of each route of the service, without details. It reads no node, so it does not know
 * their ports.
 */
export async function explainCertificates(
  context: ExplainContext,
  service: Service,
): Promise<(Finding & { readonly host: string })[]> {
  if (routesOf(service).length === 0) return [];
  const nodes = { ports: {}, findings: () => [], isClosed: () => false };
  const views = await routeViews(context, [service], nodes);
  return views.map((view) => ({ ...findingOf(view), details: [], host: view.route.host }));
}

function findingOf({ route, service, url, readyTasks, certificate }: RouteView): Finding {
  const { name } = service.spec;
  const text =
    route.redirect === undefined
      ? `${url} leads to port ${route.port} of ${name}, which has ${pluralize(readyTasks, "ready task")}.`
      : `${url} redirects to ${route.redirect}.`;
  const related = [{ kind: "service", id: service.id, name }] as const;
  return certificate?.problem === undefined
    ? info("route", text, { details: certificate ? [certificate.summary] : [], related })
    : problem("route", certificate.problem, { details: [text], related });
}

/**
 * Reports route labels that were never parsed. Managers before 0.4.0 stored such labels
 * like any other.
 */
function unreadLabels(service: Service): Finding[] {
  const { routes, problem: mistake } = readRouteLabels(service.spec.labels);
  if (routesOf(service).length > 0 || (routes.length === 0 && mistake === undefined)) return [];
  const text = `The routes of ${service.spec.name} are not in effect: a release without routes stored their labels.`;
  const advice = [
    `Apply them, and replace the tasks: \`swarm-node service update --force ${service.spec.name}\`.`,
  ];
  return [problem("route-not-served", text, { advice })];
}

function readyTasksOf(view: View, { id }: Service): number {
  let count = 0;
  for (const { desiredState, nodeId } of view.listBy("task", "running", id)) {
    if (desiredState === "running" && view.get("node", nodeId)?.status.state !== "down") count++;
  }
  return count;
}

function describeAutomatic({ view, nowMs }: ExplainContext, host: string): RouteCertificate {
  const { state, issued, problem: cause, summary } = describeCertificate(view, host, nowMs);
  // A renewal can also be late without an error, for example behind the rate limit of orders.
  const isOverdue =
    issued !== undefined &&
    issued.notAfterMs - nowMs <
      (issued.notAfterMs - issued.notBeforeMs) * OVERDUE_CERTIFICATE_SHARE;
  const overdue = isOverdue
    ? `${summary} Its renewal is overdue. Request it: \`swarm-node certificate renew ${host}\`.`
    : undefined;
  return {
    source: issued === undefined ? "none" : issued.directoryUrl === undefined ? "swarm" : "acme",
    notAfterMs: issued?.notAfterMs,
    summary,
    isAwaited: cause === undefined && (state === "pending" || state === "temporary"),
    problem: cause !== undefined || state === "expired" ? summary : overdue,
  };
}

function describeOwn(
  { nowMs }: ExplainContext,
  host: string,
  { secretName, notBeforeMs, notAfterMs, chainNotAfterMs = notAfterMs }: OwnCertificate,
): RouteCertificate {
  const has = `${host} has the certificate in secret ${secretName}`;
  const end = nowMs < notAfterMs ? "valid until" : "which expired at";
  const summary =
    nowMs < notBeforeMs
      ? `${has}, which is not valid before ${timeText(notBeforeMs)}.`
      : `${has}, ${end} ${timeText(notAfterMs)}.`;
  const renewMs = Math.min(OWN_CERTIFICATE_WARNING_MS, (notAfterMs - notBeforeMs) / 4);
  if (nowMs >= notBeforeMs && nowMs < notAfterMs - renewMs) {
    if (nowMs < chainNotAfterMs - renewMs) return { source: "own", notAfterMs, summary };
    const text = `${summary} A CA certificate in its chain is valid only until ${timeText(chainNotAfterMs)}: give the route a new chain.`;
    return { source: "own", notAfterMs, summary: text, problem: text };
  }
  const text = `${summary} The swarm does not renew it: give the route a new one.`;
  return { source: "own", notAfterMs, summary: text, problem: text };
}
