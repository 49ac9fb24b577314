import { isIPv6 } from "node:net";
import type { Client, NodeJson, PortJson, ServiceJson } from "@waggle/client";
import { servicesOfStack } from "@waggle/client/internal";
import { STACK_LABEL } from "@waggle/swarm-state";
import { counted, oneLine } from "../io/output.ts";

/** Ports on which programs usually speak HTTP. Others are printed without a scheme. */
const WEB_PORT = /^(?:80|[3459]000|8\d{3})$/;

/** What the published ports of a stack do. */
export interface Addresses {
  /** One line for each port. */
  readonly text: string;
  /** The services that have no task, by id. That is intended for jobs, and at scale 0. */
  readonly idle: ReadonlyMap<string, { readonly isIntended: boolean }>;
  /** The names of the services that should answer, but do not. */
  readonly silent: readonly string[];
}

export async function describeAddresses(client: Client, name: string): Promise<Addresses> {
  const services = await servicesOfStack(client, name);
  const nodes = (await client.nodes.list()).filter(({ Status }) => Status.State !== "down");
  const filters = { label: `${STACK_LABEL}=${name}`, "desired-state": ["ready", "running"] };
  const busy = new Set((await client.tasks.list({ filters })).map(({ ServiceID }) => ServiceID));
  const idle = new Map<string, { isIntended: boolean }>();
  const lines: string[] = [];
  const silent: string[] = [];
  for (const service of services) {
    const { ID: id, Spec: spec, Endpoint: endpoint } = service;
    const { Ports: ports = [] } = endpoint;
    if (!busy.has(id)) {
      const isIntended = service.JobStatus !== undefined || spec.Mode.Replicated?.Replicas === 0;
      idle.set(id, { isIntended });
      if (ports.length === 0) continue;
      lines.push(`${spec.Name} has no task that runs, so its ports do not answer`);
      if (!isIntended) silent.push(spec.Name);
      continue;
    }
    for (const port of ports.filter(({ PublishMode }) => PublishMode !== "host")) {
      const { text, isOpen } = describePort(nodes, port);
      lines.push(`${spec.Name} ${text}`);
      if (!isOpen) silent.push(spec.Name);
    }
    for (const place of await hostPortsOf(client, service))
      lines.push(`${spec.Name} answers at ${place}`);
  }
  const text = lines
    .map((line) => `${oneLine(line)}\n`)
    .sort()
    .join("");
  return { text, idle, silent };
}

/** Another program may have the port on some nodes. */
function describePort(nodes: readonly NodeJson[], port: PortJson) {
  const key = `${port.PublishedPort}/${port.Protocol ?? "tcp"}`;
  const whyClosed = ({ Status }: NodeJson): string | undefined =>
    Status.Conditions?.find(({ Kind, Subject }) => Kind === "port" && Subject === key)?.Message;
  const open = nodes.filter((node) => whyClosed(node) === undefined);
  // Nodes can share a machine, as in the demo. One of them then has the port.
  const addresses = new Set(open.map(({ Status }) => Status.Addr));
  const closed = nodes.filter(({ Status }) => !addresses.has(Status.Addr));
  const shown = open.find(({ ManagerStatus }) => ManagerStatus?.Leader === true) ?? open[0];
  const [first] = closed;
  const answers = `answers at ${addressOf(shown, port)}`;
  if (first === undefined) return { text: `${answers}, and on every other node`, isOpen: true };
  const others = closed.length > 1 ? ` and ${counted(closed.length - 1, "other node")}` : "";
  const where = `on ${first.Description.Hostname}${others}: ${whyClosed(first)}`;
  return shown === undefined
    ? { text: `does not answer ${where}`, isOpen: false }
    : { text: `${answers}, but not ${where}`, isOpen: true };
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
