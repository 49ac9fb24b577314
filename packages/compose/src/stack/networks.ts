import type { NetworkSpecJson, TaskSpecJson } from "@waggle/client";
import type { ComposeModel, Network } from "../model/project.ts";
import type { Service } from "../model/service.ts";
import { NOT_FOR_PROCESSES } from "./check-keys.ts";
import type { ServiceContext } from "./context.ts";
import { NAME_LENGTH_MAX } from "./limits.ts";
import type { StackObject } from "./refusals.ts";
import type { Diagnostics } from "./diagnostics.ts";
import { sortedEntries, STACK_LABEL, validName } from "./text.ts";

const OPTIONS = new Set(["encrypted", "com.docker.network.driver.mtu"]);

const BRIDGE_OPTION = /^com\.docker\.network\.(?:bridge\.)?/;

/** The bridge options that restrict connections, as `NAME=VALUE`, with the advice for each. */
const TRAFFIC_OPTIONS: readonly (readonly [option: RegExp, advice: string])[] = [
  [/^host_binding_ipv4=/, "write the address in each port, such as 127.0.0.1:8080:80"],
  [/^enable_icc=(?:false|f|0)$/i, "give each service a network of its own"],
  [
    /^(?:enable_ip_masquerade=(?:false|f|0)|inhibit_ipv4=(?:true|t|1)|gateway_mode_ipv[46]=isolated)$/i,
    "write `internal: true` to keep the services from other networks",
  ],
  [
    /^gateway_mode_ipv[46]=(?!nat$)|^trusted_host_interfaces=/,
    "publish the ports that clients need",
  ],
  [/^host_ipv[46]=/, "choose the source address in the routes of the nodes"],
];

/** The networks that each Engine has. */
const BUILT_IN = new Set(["host", "bridge", "none"]);

/** The networks that the stack creates. Of several keys with one `name`, the last counts. */
export function networksOf(
  { name, networks }: ComposeModel,
  root: Diagnostics,
): (StackObject & { readonly spec: NetworkSpecJson })[] {
  const parts = sortedEntries(networks)
    .filter(([, network]) => network.external !== true)
    .map(([key, network]) => {
      const report = root.at("networks", key);
      const spec = networkOf(name, network, report);
      return { kind: "network", name: spec.Name, spec, report } as const;
    });
  return [...new Map(parts.map((part) => [part.name, part])).values()];
}

function networkOf(stack: string, network: Network, report: Diagnostics): NetworkSpecJson {
  const options = Object.entries(network.driver_opts ?? {});
  for (const [option, value] of options.filter(([name]) => !OPTIONS.has(name))) {
    const setting = `${option.replace(BRIDGE_OPTION, "")}=${value}`;
    const [, advice] = TRAFFIC_OPTIONS.find(([pattern]) => pattern.test(setting)) ?? [];
    const at = report.at("driver_opts", option);
    if (advice === undefined) at.notice("has no effect on an overlay network");
    else at.refuse(`not supported. Remove it, and ${advice}`);
  }
  if (network.enable_ipv4 === false) {
    report.at("enable_ipv4").refuse("every network has IPv4. Remove it");
  }
  const { config } = network.ipam;
  return {
    Name: nameOf(network),
    Driver: "overlay",
    Labels: { ...network.labels, [STACK_LABEL]: stack },
    Options: Object.fromEntries(options.filter(([name]) => OPTIONS.has(name))),
    Internal: network.internal,
    Attachable: network.attachable,
    EnableIPv6: network.enable_ipv6,
    IPAM: config && {
      Config: config.map((pool) => ({
        Subnet: pool.subnet,
        IPRange: pool.ip_range,
        Gateway: pool.gateway,
      })),
    },
  };
}

function nameOf({ name, external: isExternal }: Network): string {
  return isExternal === true ? name : validName(name, NAME_LENGTH_MAX);
}

/** With an empty `network_mode`, Compose uses the default network if another service has it. */
export function joinedNetworksOf({ project, service }: ServiceContext): Service["networks"] {
  const hasDefault =
    service.network_mode === undefined && project.model.networks?.["default"] !== undefined;
  return service.networks ?? (hasDefault ? { default: null } : undefined);
}

/** The networks of a service, with its names in each. */
export function attachmentsOf(context: ServiceContext): NonNullable<TaskSpecJson["Networks"]> {
  const { project, service, key, links, report, isProcess } = context;
  const { network_mode: mode, container_name: containerName } = service;
  for (const [index, link] of (service.external_links ?? []).entries()) {
    const [name, alias = name] = link.split(":");
    if (alias === name) continue;
    report
      .at("external_links", index)
      .refuse(
        `the alias ${alias} would not resolve. Remove it, and give ${name} that alias in a network that both share`,
      );
  }
  if (mode !== undefined) {
    if (!BUILT_IN.has(mode)) {
      report
        .at("network_mode")
        .refuse(
          `${mode} is not supported. Write host, bridge or none, or use \`networks\`, where services reach each other by their names instead of localhost. With host, all ports of the service are open on its node`,
        );
    } else if (isProcess && mode !== "host") report.at("network_mode").refuse(NOT_FOR_PROCESSES);
    return [{ Target: mode }];
  }
  const joined = joinedNetworksOf(context);
  if (joined === undefined) {
    report
      .at("network_mode")
      .notice("is empty, so the service is in no network. Remove it, or give it a value");
  }
  const names = [
    ...(containerName === undefined ? [] : [containerName]),
    ...(links.get(key) ?? []),
  ];
  return sortedEntries(joined).map(([networkKey, attachment]) => {
    const Target = nameOf(project.model.networks?.[networkKey] ?? { name: networkKey, ipam: {} });
    if (BUILT_IN.has(Target)) return { Target };
    const own = attachment?.use_service_name_alias === false ? [] : [key];
    const Aliases = [...new Set([...(attachment?.aliases ?? []), ...own, ...names])];
    for (const alias of Aliases.filter((name) => !/^[\w-]{1,63}(?:\.[\w-]{1,63})*$/.test(name))) {
      report
        .at("networks", networkKey)
        .refuse(
          `${alias} cannot be a name in DNS. Use at most 63 letters, digits, - and _ between its dots`,
        );
    }
    return { Target, Aliases, DriverOpts: attachment?.driver_opts };
  });
}

/** Maps a service key to the aliases that other services give it in `links`. */
export function linksOf({ services }: ComposeModel): Map<string, string[]> {
  const found = new Map<string, string[]>();
  for (const link of Object.values(services)
    .flatMap(({ links = [] }) => links)
    .sort()) {
    const [key = "", alias = key] = link.split(":");
    found.getOrInsert(key, []).push(alias);
  }
  return found;
}
