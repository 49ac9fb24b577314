import type { RouteJson } from "@waggle/client";
import { renderRouteProblems } from "../../io/describe.ts";
import { renderTable, type TableOptions } from "../../io/table.ts";
import type { CliCommand } from "../context.ts";

const SOURCES = { own: "own", acme: "ACME", swarm: "swarm's authority", none: "none yet" } as const;

/** `route ls` */
export function addRouteCommands(program: CliCommand): void {
  program
    .subcommand("route", "show the routes from host names to services")
    .listCommand("list routes with their services, certificates and problems")
    .printAction(renderRoutes, (client) => client.routes.list());
}

function renderRoutes(routes: readonly RouteJson[], options?: TableOptions): string {
  const table = renderTable(
    ["NAME", "PATH", "SERVICE", "TO", "READY", "CERTIFICATE", "UNTIL"],
    routes.map(({ Host, Path, ServiceName, Port, Redirect, ReadyTasks, Certificate }) => [
      Host,
      Path,
      ServiceName,
      Redirect ?? `port ${Port}`,
      Redirect === undefined ? String(ReadyTasks) : "",
      Certificate === undefined ? "no TLS" : SOURCES[Certificate.Source],
      Certificate?.NotAfter?.slice(0, 10) ?? "",
    ]),
    options,
  );
  const problems = renderRouteProblems(routes);
  return problems === "" ? table : `${table}\n${problems}`;
}
