import type {
  Config,
  Network,
  NetworkAddress,
  Node,
  ObjectDraft,
  PortConfig,
  Secret,
  Service,
  Task,
  TaskState,
} from "@waggle/swarm-state";
import { idOf, node, serviceSpec, task } from "./samples.ts";

/** The third number of the addresses in each network; `ingress` is the ingress network. */
const NETWORKS = ["ingress", "front", "back"] as const;
export type NetworkName = (typeof NETWORKS)[number];

export function network(name: NetworkName): ObjectDraft<Network> {
  const at = NETWORKS.indexOf(name);
  return {
    kind: "network",
    id: idOf(name),
    spec: {
      name,
      labels: {},
      driver: { name: "overlay", options: {} },
      internal: false,
      attachable: false,
      ingress: name === "ingress",
    },
    vxlanId: 4097 + at,
    subnet: `10.0.${at}.0/24`,
    engineRange: `10.0.${at}.248/29`,
  };
}

/** The address with this last number in each of the networks. */
export function addresses(last: number, ...names: readonly NetworkName[]): NetworkAddress[] {
  return names.map((name) => ({
    networkId: idOf(name),
    address: `10.0.${NETWORKS.indexOf(name)}.${last}`,
  }));
}

/** A node at host `10.1.0.LAST`, with addresses that end with the same number. */
export function networkNode(
  id: string,
  last: number,
  ...names: readonly NetworkName[]
): ObjectDraft<Node> {
  const draft = node(id);
  return {
    ...draft,
    description: draft.description && { ...draft.description, address: `10.1.0.${last}:4000` },
    addresses: addresses(last, ...names),
  };
}

export interface ServiceSample {
  readonly last: number;
  /** Networks of the spec, with the service's aliases in each. */
  readonly networks?: Readonly<Partial<Record<NetworkName, readonly string[]>>>;
  readonly ports?: readonly PortConfig[];
}

/**
 * A service with a virtual address in each network, and in the ingress network if it publishes
 * ports there.
 */
export function service(
  name: string,
  { last, networks = {}, ports = [] }: ServiceSample,
): ObjectDraft<Service> {
  const names = Object.keys(networks) as NetworkName[];
  const published = ports.some((port) => port.publishMode === "ingress");
  const spec = serviceSpec(name, { endpoint: { mode: "vip", ports } });
  const references = names.map((each) => ({
    networkId: idOf(each),
    aliases: networks[each] ?? [],
  }));
  return {
    kind: "service",
    id: idOf(name),
    spec: { ...spec, task: { ...spec.task, networks: references } },
    specVersion: 1,
    previousSpec: undefined,
    previousSpecVersion: undefined,
    updateStatus: undefined,
    endpoint: {
      virtualAddresses: addresses(last, ...(published ? ["ingress" as const] : []), ...names),
      ports,
    },
  };
}

export function port(publishedPort: number, publishMode: PortConfig["publishMode"]): PortConfig {
  return { name: "", protocol: "tcp", targetPort: 80, publishedPort, publishMode };
}

export interface NetworkTaskSample {
  readonly last: number;
  readonly networks: readonly NetworkName[];
  readonly state?: TaskState;
}

/** A task of service `web` with an address in each network. */
export function networkTask(
  id: string,
  nodeId: string,
  { last, networks, state = "running" }: NetworkTaskSample,
): ObjectDraft<Task> {
  return {
    ...task(id, nodeId, state),
    serviceId: idOf("web"),
    addresses: addresses(last, ...networks),
  };
}

export function file<K extends "secret" | "config">(
  kind: K,
  id: string,
  data = "ZGF0YQ==",
): ObjectDraft<Extract<Secret | Config, { kind: K }>> {
  const draft = { kind, id: idOf(id), spec: { name: id, labels: {}, data } };
  return draft as unknown as ObjectDraft<Extract<Secret | Config, { kind: K }>>;
}

/** The task with references to these secrets and configs. */
export function using(
  draft: ObjectDraft<Task>,
  files: { readonly secrets?: readonly string[]; readonly configs?: readonly string[] },
): ObjectDraft<Task> {
  const references = (ids: readonly string[] = []) =>
    ids.map((id) => ({
      id: idOf(id),
      name: id,
      file: { name: id, uid: "0", gid: "0", mode: 0o444 },
    }));
  const container = {
    ...draft.spec.container,
    secrets: references(files.secrets),
    configs: references(files.configs),
  };
  return { ...draft, spec: { ...draft.spec, container } };
}
