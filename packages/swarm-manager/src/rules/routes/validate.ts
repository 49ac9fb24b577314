import type { ServiceSpec, View } from "@waggle/swarm-state";
import { routePortsOf } from "@waggle/swarm-state/internal";
import { precondition } from "../../errors.ts";
import {
  addedRoutes,
  otherRoutedServices,
  resolveRoutes,
  type RouteOwner,
  validateRoutesFree,
} from "../endpoints/routes.ts";
import { validateRouteSecrets } from "./secrets.ts";

/**
 * Checks what a spec changes for routes. Call it in the transaction that writes the service.
 * @throws ControlError
 */
export function validateRoutes(view: View, spec: ServiceSpec, owner: RouteOwner): void {
  const routes = resolveRoutes(view, spec);
  validateRoutesFree(view, routes, owner);
  for (const route of addedRoutes(view, routes, owner.serviceId)) validateRouteSecrets(view, route);
  validateRoutePortsKept(view, spec, owner);
}

/**
 * Rejects published ports that routes need. Published ports take priority over routes, so
 * publishing port 80 or 443 would break the routes of all other services.
 */
function validateRoutePortsKept(view: View, spec: ServiceSpec, owner: RouteOwner): void {
  const before = publishedBy(view.get("service", owner.serviceId)?.spec);
  const added = publishedBy(spec).filter((port) => !before.includes(port));
  const [routed] = added.length === 0 ? [] : otherRoutedServices(view, "*", owner);
  if (routed === undefined) return;
  for (const node of view.list("node")) {
    const ports = routePortsOf(node);
    const port = added.find((each) => each === ports?.http || each === ports?.https);
    if (port !== undefined) {
      throw precondition(
        `port ${port} serves routes, such as those of service ${routed.spec.name}: give this service a route, publish another port, or remove all routes first`,
      );
    }
  }
}

function publishedBy(spec: ServiceSpec | undefined): readonly number[] {
  return (spec?.endpoint?.ports ?? [])
    .filter((port) => port.publishMode === "ingress" && port.protocol === "tcp")
    .map(({ publishedPort }) => publishedPort)
    .filter((port) => port !== 0);
}
