import { ComposeError, formatNotice } from "../errors.ts";
import { namedOf } from "../load/complete-service.ts";
import type { Project } from "../model/project.ts";
import { findProxy } from "./find-proxy.ts";
import { hasLabels, isExposed, parseLabels, readLabels } from "./labels.ts";
import type { Route } from "./outcome.ts";
import { createDocument, printOverride, routeNode } from "./override.ts";
import { type PasswordSecret, secretOf } from "./passwords.ts";
import { type Proxy, readProxy } from "./proxy.ts";
import { ownNetworks, removalsOf, reset } from "./removal.ts";
import { buildRoutes } from "./route-table.ts";
import { readRouters } from "./routers.ts";
import { note, type Remark, todo } from "./settings.ts";

/** The result of {@link translateTraefik}. */
export interface TraefikOverride {
  /** A Compose file to merge over the project. It has the remarks as comments. */
  readonly text: string;
  /** Those that need an edit come first. */
  readonly remarks: readonly Remark[];
}

/**
 * Writes the override file that replaces Traefik by `x-routes`. It reads the configuration files
 * that the project mounts in Traefik, and changes nothing.
 * @throws ComposeError `unsupported` if there is nothing to translate, or no safe way to do it;
 *   `variable` if a label needs a variable that is not set.
 */
export async function translateTraefik(project: Project): Promise<TraefikOverride> {
  const { container, doubts } = await findProxy(project);
  const written = Object.entries(project.model.services);
  if (!written.some(([key, service]) => key !== container?.key && hasLabels(service))) {
    throw new ComposeError(
      "unsupported",
      "no application in the project has labels of Traefik. Name the files that have them with -f, and their profiles with --profile.",
    );
  }
  const proxy = container && (await readProxy(project, container));
  const remarks = [...doubts, ...(proxy ? [...proxy.remarks, ...proxy.closedBy] : [])];
  const all = written.map((entry) => readLabels(project, entry, proxy, remarks));
  const labelled = all.filter((each) => each.isProxy || hasLabels(each.service));
  if (proxy === undefined && doubts.length === 0) {
    remarks.push(
      note(
        { name: "services", place: undefined },
        "Traefik is not in the project, so a protection in its own configuration, such as a middleware of an entry point, is not carried over",
      ),
    );
  }
  for (const [key, service] of Object.entries(project.inactiveServices ?? {})) {
    const about = { name: `services.${key}`, place: project.locate(["services", key]) };
    if (hasLabels(service)) remarks.push(note(about, "left out, as its profile is not active"));
  }
  const exposed = labelled
    .filter((each) => isExposed(each, proxy, remarks))
    .map((each) => parseLabels({ ...each, closedBy: doubts }, proxy, remarks));
  const routes = buildRoutes(readRouters(exposed, proxy, remarks), remarks);
  remarks.push(...routes.flatMap((route) => route.remarks), ...closuresOf(routes));
  if (routes.length === 0 && !remarks.some(({ needsEdit }) => needsEdit)) {
    remarks.push(todo({ name: "services", place: undefined }, "no label became a route"));
  }

  const document = createDocument();
  const secrets = secretsOf(routes, project, proxy);
  // A redirect of the proxy's labels needs any service to hold it.
  const holder =
    routes.find(({ service }) => service !== "")?.service ??
    labelled.find((each) => !each.isProxy)?.key;
  const services = all.flatMap(({ key, service }): [string, unknown][] => {
    if (key === proxy?.key) return [[key, reset()]];
    const own = routes.filter((route) => (route.service || holder) === key);
    if (own.length > 0 && service["x-routes"] !== undefined) {
      const message = `${key} has both x-routes and labels of Traefik. Remove one of them.`;
      throw new ComposeError("unsupported", message, project.locate(["services", key, "x-routes"]));
    }
    const nodes = own.map((route) => routeNode(document, route, secrets.get(route)?.key));
    const keys = {
      ...removalsOf(service, proxy ? [proxy.key] : []),
      "x-routes": nodes.length > 0 ? nodes : undefined,
    };
    return Object.values(keys).some((value) => value !== undefined) ? [[key, keys]] : [];
  });
  document.contents = document.createNode({
    services: namedOf(services),
    networks: namedOf(Object.entries(ownNetworks(project, labelled, remarks))),
    secrets: namedOf([...secrets.values()].map(({ key, source }) => [key, source])),
  });
  remarks.push(...[...secrets.values()].map(({ remark }) => remark));
  // A reason for closed routes stands once, with these routes.
  const reasons = new Set(routes.flatMap(({ closedBy }) => closedBy.map(formatNotice)));
  const distinct = [...new Map(remarks.map((remark) => [formatNotice(remark), remark]))].flatMap(
    ([text, remark]) => (reasons.has(text) ? [] : [remark]),
  );
  distinct.sort((a, b) => Number(b.needsEdit) - Number(a.needsEdit));
  return { text: printOverride(document, distinct, project.directory), remarks: distinct };
}

/** One remark for each reason, which names the routes that it closes. */
function closuresOf(routes: readonly Route[]): Remark[] {
  const closures = new Map<string, { reason: Remark; names: Set<string> }>();
  for (const { host, path, closedBy } of routes) {
    for (const reason of closedBy) {
      const names = closures.get(formatNotice(reason))?.names ?? new Set();
      closures.set(formatNotice(reason), { reason, names: names.add(host.text + path.text) });
    }
  }
  return [...closures.values()].map(({ reason, names }) => {
    const list = [...names].join(", ");
    const subject = names.size === 1 ? `route ${list} refuses` : `routes ${list} refuse`;
    return { ...reason, message: `${reason.message} The ${subject} all requests.` };
  });
}

function secretsOf(
  routes: readonly Route[],
  project: Project,
  proxy: Proxy | undefined,
): Map<Route, PasswordSecret> {
  return new Map(
    routes.flatMap((route) =>
      route.password ? [[route, secretOf(route.password, project, proxy)]] : [],
    ),
  );
}
