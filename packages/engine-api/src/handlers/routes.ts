import type { RouteJson } from "@waggle/client";
import type { RouteView } from "@waggle/swarm-manager";
import { STACK_LABEL } from "@waggle/swarm-state";
import { requireControl } from "../control/control.ts";
import { json } from "../http/exchange.ts";
import { visibleText } from "../json/visible-text.ts";
import type { Router } from "../server/router.ts";

/** The routes from host names to services. Not part of Docker's API. */
export function addRouteHandlers(router: Router): void {
  router.on("GET", "/routes", "read", async ({ ports }) =>
    json((await requireControl(ports).listRoutes()).map(writeRoute)),
  );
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
    ReadyTasks: readyTasks,
    Certificate: certificate && {
      Source: certificate.source,
      NotAfter: notAfterMs === undefined ? undefined : new Date(notAfterMs).toISOString(),
      IsAwaited: certificate.isAwaited === true || undefined,
      Problem: problem && visibleText(problem),
    },
    Problems: problems.map(visibleText),
    IsClosed: isClosed,
  };
}
