import { isIPv6 } from "node:net";
import type { Client, NodeJson, PortJson, ServiceJson } from "@waggle/client";
import { mapLimited, listStackServices, STACK_LABEL } from "@waggle/client/internal";
import type { Deployment } from "@waggle/deploy/internal";
import { isWebPort } from "@waggle/swarm-state/internal";
import type { CliIo } from "../io/cli-io.ts";
import { counted, renderLines } from "../io/output.ts";
import { REACH_CONCURRENCY } from "../limits.ts";
import type { ProbeTarget } from "../reach/nodes.ts";
import { numbersText, type PortRange, rangesOf } from "../reach/port-ranges.ts";
import type { AddressProber } from "./address-prober.ts";

/** What a command needs to read a stack after its deployment, and to print the result. */
export type StackIo = CliIo & Pick<Deployment, "emit"> & { readonly client: Client };

/** The result of probing a route, a published port or a port range from this machine. */
export interface AddressResult {
  /** The full name of the service. */
  readonly service: string;
  /** The URL of a route, or of a port that usually serves HTTP. */
  readonly url?: string | undefined;
  /** Such as `8080/tcp` or `2000-2004/udp`. Absent for a route. */
  readonly port?: string | undefined;
  /** Whether the address responded, with any status. */
  readonly answers: boolean;
  /** The HTTP status of a GET of `url`. Absent if no request was sent or answered. */
  readonly status?: number | undefined;
  /** A human-readable description of the problem. */
  readonly problem?: string | undefined;
}

export interface AddressReport {
  readonly addresses: readonly AddressResult[];
  /** The services and URLs that the swarm should serve, but does not. */
  readonly silent: readonly string[];
}

/** A probe result with the text that is printed after the service name. */
type DescribedAddress = Omit<AddressResult, "service"> & { readonly text: string };

export const NO_TASK = "the service has no running task";

/** The probe results for a stack's published ports. */
export interface Addresses extends AddressReport {
  /** One line for each port or range. */
  readonly text: string;
  /** The nodes that are not down, the leader first. */
  readonly nodes: readonly NodeJson[];
  /** The services that have no task, by id. That is intended for jobs, and at scale 0. */
  readonly idle: ReadonlyMap<string, { readonly isIntended: boolean }>;
}

/**
 * The verb that describes a result. It is "answers" only if the address responded to this machine.
 */
export function verbOf(result: Pick<AddressResult, "answers" | "status">): string {
  if (!result.answers) return "is published";
  return isServerError(result) ? `answers with status ${result.status}` : "answers";
}

export function isServerError({ status = 0 }: Pick<AddressResult, "status">): boolean {
  return status >= 500;
}

export async function describeAddresses(
  client: Client,
  name: string,
  prober: AddressProber,
): Promise<Addresses> {
  const services = await listStackServices(client, name);
  const nodes = (await client.nodes.list()).filter(({ Status }) => Status.State !== "down");
  nodes.sort((a, b) => Number(isLeader(b)) - Number(isLeader(a)));
  const filters = { label: `${STACK_LABEL}=${name}`, "desired-state": ["ready", "running"] };
  const busy = new Set((await client.tasks.list({ filters })).map(({ ServiceID }) => ServiceID));
  const idle = new Map<string, { isIntended: boolean }>();
  const silent: string[] = [];
  const describe = async (service: ServiceJson): Promise<DescribedAddress[]> => {
    const { ID: id, Spec: spec, Endpoint: endpoint } = service;
    const { Ports: ports = [] } = endpoint;
    if (!busy.has(id)) {
      const isIntended = service.JobStatus !== undefined || spec.Mode.Replicated?.Replicas === 0;
      idle.set(id, { isIntended });
      if (ports.length === 0) return [];
      if (!isIntended) silent.push(spec.Name);
      const text = "has no task that runs, so its ports do not answer";
      const problem = isIntended ? undefined : NO_TASK;
      return rangesOf(ports).map((range) => ({
        port: portText(range),
        answers: false,
        text,
        problem,
      }));
    }
    const ingress = ports.filter(({ PublishMode }) => PublishMode !== "host");
    const ranges = rangesOf(ingress).flatMap((range) => splitByNodes(nodes, range));
    const described = await Promise.all(
      ranges.map((range) => describeRange(spec.Name, nodes, range, prober)),
    );
    if (described.some(({ isOpen }) => !isOpen)) silent.push(spec.Name);
    const ofHost = await describeHostPorts(client, service, prober);
    return [...described, ...ofHost];
  };
  const lines = new Set<string>();
  const results = await mapLimited(services, REACH_CONCURRENCY, async (service) =>
    (await describe(service)).map(({ text, url, port, answers, status, problem }) => {
      lines.add(`${service.Spec.Name} ${text}`);
      return { service: service.Spec.Name, url, port, answers, status, problem };
    }),
  );
  const text = renderLines([...lines].sort());
  return { text, addresses: results.flat(), nodes, idle, silent: silent.sort() };
}

function isLeader({ ManagerStatus }: NodeJson): boolean {
  return ManagerStatus?.Leader === true;
}

/** Why a port is closed on a node. Another program may be using it. */
function whyClosed({ Status }: NodeJson, port: PortJson): string | undefined {
  const key = `${port.PublishedPort}/${port.Protocol ?? "tcp"}`;
  return Status.Conditions?.find(({ Kind, Subject }) => Kind === "port" && Subject === key)
    ?.Message;
}

/** Splits a range into parts whose ports are closed on the same nodes. */
function splitByNodes(nodes: readonly NodeJson[], range: PortRange): PortRange[] {
  const parts = new Map<string, PortRange>();
  for (const port of range) {
    const key = nodes.map((node) => whyClosed(node, port) === undefined).join();
    const part = parts.get(key);
    parts.set(key, part ? [...part, port] : [port]);
  }
  return [...parts.values()];
}

async function describeRange(
  service: string,
  nodes: readonly NodeJson[],
  range: PortRange,
  prober: AddressProber,
) {
  const [port] = range;
  const open = nodes.filter((node) => whyClosed(node, port) === undefined);
  // Nodes can share a machine, as in the demo. One of them then has the port.
  const addresses = new Set(open.map(({ Status }) => Status.Addr));
  const closed = nodes.filter(({ Status }) => !addresses.has(Status.Addr));
  const probeTargets = await prober.resolveTargets(open);
  const responding = await prober.tryPort(probeTargets, port);
  const [shown = probeTargets[0]] = responding;
  const [first] = closed;
  const result = await probeAddress(shown, { service, range }, responding, prober);
  const answers = `${verbOf(result)} at ${addressOf(shown, range)}`;
  const isAlike = responding.length === 0 || responding.length === open.length;
  const everywhere = `${isAlike ? "and" : "and is published"} on every other node`;
  if (first === undefined) return { ...result, text: `${answers}, ${everywhere}`, isOpen: true };
  const others = closed.length > 1 ? ` and ${counted(closed.length - 1, "other node")}` : "";
  const where = `on ${first.Description.Hostname}${others}: ${whyClosed(first, port)}`;
  const which = range.length > 1 ? `at the ports ${numbersText(range)} ` : "";
  const problem = result.problem ?? `it is not open ${where}`;
  return shown === undefined
    ? { ...result, problem, text: `does not answer ${which}${where}`, isOpen: false }
    : { ...result, problem, text: `${answers}, but not ${where}`, isOpen: true };
}

/**
 * Describes host-mode ports, which are open only on the tasks' nodes. One task represents all of
 * them.
 */
async function describeHostPorts(
  client: Client,
  { ID: id, Spec: spec }: ServiceJson,
  prober: AddressProber,
): Promise<DescribedAddress[]> {
  const ports = spec.EndpointSpec?.Ports?.filter((port) => port.PublishMode === "host") ?? [];
  if (ports.length === 0) return [];
  const [task] = await client.tasks.list({ filters: { service: id, "desired-state": "running" } });
  if (task?.NodeID === undefined) return [];
  const node = await client.nodes.inspect(task.NodeID);
  const probeTargets = await prober.resolveTargets([node]);
  const published = ports.map((port) => {
    const opened = task.Status.PortStatus?.Ports?.find(
      ({ TargetPort, Protocol }) => TargetPort === port.TargetPort && Protocol === port.Protocol,
    );
    return { ...port, PublishedPort: port.PublishedPort ?? opened?.PublishedPort };
  });
  const describe = async (range: PortRange): Promise<DescribedAddress> => {
    const responding = await prober.tryPort(probeTargets, range[0]);
    const result = await probeAddress(
      probeTargets[0],
      { service: spec.Name, range },
      responding,
      prober,
    );
    const where = `${addressOf(probeTargets[0], range)} on ${node.Description.Hostname}`;
    return { ...result, text: `${verbOf(result)} at ${where}` };
  };
  return Promise.all(rangesOf(published).map(describe));
}

async function probeAddress(
  probeTarget: ProbeTarget | undefined,
  { service, range }: { readonly service: string; readonly range: PortRange },
  responding: readonly ProbeTarget[],
  prober: AddressProber,
): Promise<Omit<AddressResult, "service">> {
  const address = addressOf(probeTarget, range);
  const url = probeTarget !== undefined && address.includes("://") ? address : undefined;
  const answers = responding.length > 0 && range.length === 1;
  const page =
    answers && url !== undefined ? await prober.requestPortPage(new URL(url), service) : {};
  return { url, port: portText(range), answers, ...page };
}

function portText(range: PortRange): string {
  return `${numbersText(range)}/${range[0].Protocol ?? "tcp"}`;
}

function addressOf(probeTarget: ProbeTarget | undefined, range: PortRange): string {
  const [port] = range;
  const { PublishedPort: published = 0, TargetPort: target = 0, Protocol: protocol = "tcp" } = port;
  const host = port.HostIP ?? probeTarget?.address ?? "localhost";
  const address = `${isIPv6(host) ? `[${host}]` : host}:${numbersText(range)}`;
  if (protocol !== "tcp" || range.length > 1) return `${address}/${protocol}`;
  if (target === 443 || target === 8443) return `https://${address}/`;
  return [published, target].some(isWebPort) ? `http://${address}/` : address;
}
