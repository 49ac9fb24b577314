import { isIPv6 } from "node:net";
import type { Client, NodeJson, PortJson, ServiceJson } from "@waggle/client";
import { oneLine } from "../cli/output.ts";
import { servicesOfStack } from "./stack-services.ts";

/** Ports on which programs usually speak HTTP. Others are printed without a scheme. */
const WEB_PORT = /^(?:80|[3459]000|8\d{3})$/;

/** One line for each published port of a stack. */
export async function describeAddresses(client: Client, name: string): Promise<string> {
  const services = await servicesOfStack(client, name);
  const managers = await client.nodes.list({ filters: { role: "manager" } });
  const leader = managers.find(({ ManagerStatus }) => ManagerStatus?.Leader === true);
  const lines: string[] = [];
  for (const service of services) {
    const shared = (service.Endpoint.Ports ?? [])
      .filter((port) => port.PublishMode !== "host")
      .map((port) => `${addressOf(leader, port)}, and on every other node`);
    for (const place of [...shared, ...(await hostPortsOf(client, service))])
      lines.push(`${service.Spec.Name} answers at ${oneLine(place)}\n`);
  }
  return lines.sort().join("");
}

/** Such ports are open only on the nodes of the tasks. One task stands for all. */
async function hostPortsOf(client: Client, { ID: id, Spec: spec }: ServiceJson): Promise<string[]> {
  const ports = spec.EndpointSpec?.Ports?.filter((port) => port.PublishMode === "host") ?? [];
  if (ports.length === 0) return [];
  const [task] = await client.tasks.list({ filters: { service: id, "desired-state": "running" } });
  if (task?.NodeID === undefined) return [];
  const node = await client.nodes.inspect(task.NodeID);
  return ports.map((port) => {
    const opened = task.Status.PortStatus?.Ports?.find(
      ({ TargetPort, Protocol }) => TargetPort === port.TargetPort && Protocol === port.Protocol,
    );
    const published = port.PublishedPort ?? opened?.PublishedPort;
    return `${addressOf(node, { ...port, PublishedPort: published })} on ${node.Description.Hostname}`;
  });
}

function addressOf(node: NodeJson | undefined, port: PortJson): string {
  const { PublishedPort: published = 0, TargetPort: target = 0, Protocol: protocol = "tcp" } = port;
  const host = port.HostIP ?? node?.Status.Addr ?? "localhost";
  const address = `${isIPv6(host) ? `[${host}]` : host}:${published}`;
  if (protocol !== "tcp") return `${address}/${protocol}`;
  if (target === 443 || target === 8443) return `https://${address}/`;
  return [published, target].some((number) => WEB_PORT.test(String(number)))
    ? `http://${address}/`
    : address;
}
