import type { Dependency, NetworkMember, Node, Task, View } from "@waggle/swarm-state";
import { targetPortsOf } from "@waggle/swarm-state/internal";

const ENDED: readonly string[] = [
  "complete",
  "shutdown",
  "failed",
  "rejected",
  "remove",
  "orphaned",
];
const UNASSIGNED: readonly string[] = ["new", "pending"];

/** What a node is to get besides its tasks, found by looking at the whole state. */
export function naiveDependencies(view: View, nodeId: string): Dependency[] {
  const own = (view.get("node", nodeId)?.addresses ?? []).map(({ networkId }) => networkId);
  const isShared = ({ networkId }: { readonly networkId: string }) => own.includes(networkId);
  return [
    ...filesOf(view, nodeId),
    ...[...view.list("network")].filter(({ id }) => own.includes(id)),
    ...[...view.list("task")].flatMap((task) => memberOfTask(view, task)),
    ...[...view.list("node")].flatMap(memberOfNode),
    ...servicesOf(view, own),
  ]
    .map((item) =>
      item.kind === "member"
        ? { ...item, hostKey: keyOf(view, item), addresses: item.addresses.filter(isShared) }
        : item,
    )
    .filter((item) => item.kind !== "member" || item.addresses.length > 0);
}

function keyOf(view: View, { nodeId, addresses }: NetworkMember): string | undefined {
  return addresses.some(({ networkId }) => view.get("network", networkId)?.spec.encrypted === true)
    ? view.get("node", nodeId)?.description?.engine.wireGuardKey
    : undefined;
}

function filesOf(view: View, nodeId: string): Dependency[] {
  const users = [...view.list("task")].filter(
    ({ nodeId: id, status }) =>
      id === nodeId && !UNASSIGNED.includes(status.state) && !ENDED.includes(status.state),
  );
  const used = (kind: "secrets" | "configs") =>
    users.flatMap(({ spec }) => (spec.container[kind] ?? []).map(({ id }) => id));
  return [
    ...[...view.list("secret")].filter(({ id }) => used("secrets").includes(id)),
    ...[...view.list("config")].filter(({ id }) => used("configs").includes(id)),
  ];
}

function memberOfTask(view: View, task: Task): NetworkMember[] {
  const node = view.get("node", task.nodeId);
  if (node?.description === undefined || ENDED.includes(task.status.state)) return [];
  const isRunning = task.status.state === "running" && task.desiredState === "running";
  return [
    {
      kind: "member",
      id: task.id,
      nodeId: node.id,
      host: node.description.address.replace(/:\d+$/, ""),
      addresses: task.addresses ?? [],
      serviceId: task.serviceId,
      names: [`${task.service.name}.${task.slot}.${task.id}`],
      ready: isRunning && node.status.state !== "down",
      ...(!isRunning &&
        task.desiredState === "running" &&
        node.status.state !== "down" && { isStarting: true }),
    },
  ];
}

function memberOfNode({ id, addresses = [], description, status }: Node): NetworkMember[] {
  if (description === undefined) return [];
  const host = description.address.replace(/:\d+$/, "");
  const ready = status.state !== "down";
  return [{ kind: "member", id, nodeId: id, host, addresses, serviceId: "", names: [], ready }];
}

function servicesOf(view: View, own: readonly string[]): Dependency[] {
  const ingress = [...view.list("network")].find(({ spec }) => spec.ingress)?.id ?? "";
  return [...view.list("service")].flatMap(({ id, spec, endpoint }) => {
    const references = spec.task.networks ?? [];
    const virtual = endpoint?.virtualAddresses ?? [];
    const networks = own
      .filter((network) => [...references, ...virtual].some((each) => each.networkId === network))
      .map((networkId) => ({
        networkId,
        names:
          networkId === ingress
            ? []
            : [
                spec.name,
                ...references.flatMap((each) => (each.networkId === networkId ? each.aliases : [])),
              ],
        virtualAddress: virtual.find((each) => each.networkId === networkId)?.address,
      }));
    const ports = own.includes(ingress) ? (endpoint?.ports ?? []) : [];
    if (networks.length === 0) return [];
    const published = ports.filter(({ publishMode }) => publishMode === "ingress");
    const targetPorts = targetPortsOf(spec.task, spec.endpoint);
    const targets = targetPorts.length > 0 ? { targetPorts } : {};
    return [{ kind: "endpoint", id, networks, ports: published, ...targets }];
  });
}
