import { Option } from "commander";
import type { Client, RouteJson, SwarmSpecJson } from "@waggle/client";
import type { CliIo } from "../../io/cli-io.ts";
import { renderRouteProblems } from "../../io/describe.ts";
import { renderTable, type TableOptions } from "../../io/table.ts";
import type { CliCommand } from "../context.ts";
import { addFromTraefikCommand } from "./route-from-traefik.ts";

const SOURCES = { own: "own", acme: "ACME", swarm: "swarm's authority", none: "none yet" } as const;

type Proxies = NonNullable<SwarmSpecJson["TrustedProxies"]>;

/** `route ls | from-traefik | proxies` */
export function addRouteCommands(program: CliCommand, io: CliIo): void {
  const route = program.subcommand("route", "list HTTP routes, and manage trusted proxies");
  route
    .listCommand("list routes with their services, certificates and problems")
    .printAction(renderRoutes, (client) => client.routes.list());
  addFromTraefikCommand(route, io);
  const proxies = route.subcommand(
    "proxies",
    "manage the load balancers and proxies that are trusted to report client addresses",
  );
  proxies
    .subcommand("set", "replace the list of trusted proxies")
    .argument(
      "<subnet...>",
      "IPv4 or IPv6 addresses or subnets from which the proxies connect to the nodes",
    )
    .addOption(
      new Option(
        "--proxy-protocol <mode>",
        "whether their connections start with a PROXY protocol header (default: unchanged, initially off)",
      ).choices(["off", "optional", "required"]),
    )
    .clientAction(
      async (
        client,
        Subnets: string[],
        options: { readonly proxyProtocol?: Proxies["ProxyProtocol"] },
      ) => {
        await client.swarm.update((spec) => {
          const ProxyProtocol = options.proxyProtocol ?? spec.TrustedProxies?.ProxyProtocol;
          return { ...spec, TrustedProxies: { Subnets, ProxyProtocol } };
        });
        io.out(renderProxies(await readProxies(client)));
      },
    );
  proxies.subcommand("show", "show the trusted proxies").printAction(renderProxies, readProxies);
  proxies.subcommand("unset", "remove all trusted proxies").clientAction(async (client) => {
    await client.swarm.update((spec) => ({ ...spec, TrustedProxies: { Subnets: [] } }));
    io.out(renderProxies(await readProxies(client)));
  });
}

async function readProxies(client: Client): Promise<Proxies> {
  return (
    (await client.swarm.inspect()).Spec.TrustedProxies ?? { Subnets: [], ProxyProtocol: "off" }
  );
}

function renderProxies({ Subnets = [], ProxyProtocol }: Proxies): string {
  return `Trusted proxies:  ${Subnets.join(", ") || "none"}\nPROXY protocol:   ${ProxyProtocol}\n`;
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
