import type { EndpointSpecJson, PortJson } from "@waggle/client";
import type { Port } from "../model/service.ts";
import { requireOneOf } from "./choice.ts";
import type { ServiceContext } from "./context.ts";
import type { Diagnostics } from "./diagnostics.ts";
import { joinedNetworksOf } from "./networks.ts";

/** Translates `ports` and `deploy.endpoint_mode`. */
export function endpointOf(context: ServiceContext): EndpointSpecJson {
  const { service, report } = context;
  const { ports = [], deploy } = service;
  const Mode = requireOneOf(
    deploy?.endpoint_mode,
    ["vip", "dnsrr"],
    report.at("deploy", "endpoint_mode"),
  );
  if (ports.length > 0 && ["host", "none"].includes(service.network_mode ?? "")) {
    report.at("ports").notice(`has no effect with \`network_mode: ${service.network_mode}\``);
    return { Mode };
  }
  if (ports.length > 0 && hasOnlyInternalNetworks(context)) {
    report
      .at("ports")
      .notice(
        "has no effect, as in Compose: all networks of the service are internal. Add another network only if clients outside the swarm should reach them",
      );
    return { Mode };
  }
  const rivals = new Set<string>();
  const Ports = ports.map((given, index) => {
    const at = report.at("ports", index);
    const port = portOf(context, given, at);
    if (Mode === "dnsrr" && port.PublishMode === "ingress") {
      at.refuse("with `endpoint_mode: dnsrr`, a port needs `mode: host`");
    }
    claim(context, port, at, rivals);
    return port;
  });
  return { Mode, Ports: Ports.sort((a, b) => (a.PublishedPort ?? 0) - (b.PublishedPort ?? 0)) };
}

/**
 * Whether all networks of the service are internal. A published port would expose it, and give it
 * outbound access. A file with `driver: overlay` is written for Docker Swarm, which publishes such
 * ports anyway.
 */
function hasOnlyInternalNetworks(context: ServiceContext): boolean {
  const { model } = context.project;
  const networks = Object.keys(joinedNetworksOf(context) ?? {}).map((key) => model.networks?.[key]);
  return (
    networks.length > 0 &&
    networks.every((network) => network?.internal === true && network.driver !== "overlay")
  );
}

function portOf(context: ServiceContext, port: Port, report: Diagnostics): PortJson {
  const { service, isProcess } = context;
  const { name: Name, target: TargetPort, published = "0", host_ip: HostIP } = port;
  const Protocol =
    requireOneOf(port.protocol?.toLowerCase(), ["tcp", "udp", "sctp"], report.at("protocol")) ??
    "tcp";
  const mode = requireOneOf(port.mode, ["ingress", "host"], report.at("mode"));
  const [, first = "", last] = /^(\d+)(-\d+)?$/.exec(published) ?? [];
  if (first === "" || Number(first) > 65_535) {
    report.refuse(`${published} is not a port. Write a number up to 65535`);
  }
  // The load balancers listen on all addresses, of IPv4 and IPv6, and reach only tasks in overlay
  // networks.
  const needsNode =
    HostIP !== undefined || Protocol === "sctp" || service.network_mode === "bridge";
  const PublishMode = needsNode || mode === "host" ? "host" : "ingress";
  const isNew = !context.folders.history
    .portsOf(context.name)
    .some((old) => (old.PublishedPort ?? 0) === Number(first) && old.PublishMode === PublishMode);
  if (isNew && last !== undefined) {
    report.notice(`of the range ${published}, the service gets port ${first}`);
  }
  if (isNew && needsNode && mode !== "host") {
    report.notice(
      `opens only on the nodes of the tasks${HostIP === undefined ? "" : `, at ${HostIP}`}, so each node runs at most one`,
    );
  }
  if (isProcess && HostIP !== undefined) {
    report
      .at("host_ip")
      .refuse(
        `not supported for \`image: process\`. Use a container image, or replace \`ports\` by \`network_mode: host\` and let the program listen on ${HostIP}`,
      );
  } else if (isProcess && PublishMode === "host") {
    report.refuse(
      "a process has no ports in mode `host`. Use mode `ingress`, or `network_mode: host`",
    );
  }
  return { Name, Protocol, TargetPort, PublishedPort: Number(first), PublishMode, HostIP };
}

/**
 * Claims a published port, and reports conflicts. Ports in mode `host` may repeat, since their
 * tasks can be on different nodes. Each conflicting service is named once per range.
 */
function claim(
  { publishers, key }: ServiceContext,
  port: PortJson,
  report: Diagnostics,
  rivals: Set<string>,
): void {
  if (port.PublishedPort === 0) return;
  const name = `${port.PublishedPort}/${port.Protocol}`;
  const isIngress = port.PublishMode === "ingress";
  const other = publishers.get(name);
  if (other === undefined) publishers.set(name, { key, isIngress });
  else if ((isIngress || other.isIngress) && !rivals.has(other.key)) {
    rivals.add(other.key);
    report.refuse(`${other.key} publishes ${name} already. Choose another port`);
  }
}
