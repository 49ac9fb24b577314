import type { RouteJson } from "@waggle/client";
import type { CliIo } from "../../io/cli-io.ts";
import { renderRouteProblems } from "../../io/describe.ts";
import { formatOption, type FormatOptions, print, renderTable } from "../../io/output.ts";
import type { CliCommand } from "../context.ts";

const SOURCES = { own: "own", acme: "ACME", swarm: "swarm's authority", none: "none yet" } as const;

/** `route ls` */
export function addRouteCommands(program: CliCommand, io: CliIo): void {
  program
    .command("route")
    .description("show the routes from host names to services")
    .command("ls")
    .alias("list")
    .description("list routes with their services, certificates and problems")
    .addOption(formatOption())
    .clientAction(async (client, options: FormatOptions) =>
      print(await client.routes.list(), renderRoutes, options, io),
    );
}

function renderRoutes(routes: readonly RouteJson[]): string {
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
  );
  const problems = renderRouteProblems(routes);
  return problems === "" ? table : `${table}\n${problems}`;
}
